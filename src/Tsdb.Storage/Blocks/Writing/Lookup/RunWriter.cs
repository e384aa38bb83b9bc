using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>
/// Writes runs of series to scratch files, sorted so that they can be merged: rows, and which rows have each pair and each virtual shard. Used by one
/// thread.
/// </summary>
/// <param name="files">The output files.</param>
internal sealed class RunWriter(RunFiles files)
{
    private readonly RowWriter _rows = new(files.Rows);
    private readonly RunListWriter _pairs = new(files.Pairs);
    private readonly RunListWriter _shards = new(files.Shards);
    private readonly RowGroups _groups = new();
    private int[] _order = []; // pair numbers of the run, sorted by name and value
    private uint[] _positions = []; // the inverse of _order: each pair's sort position
    private uint[] _row = [];

    /// <summary>Writes a run.</summary>
    public void Write(SeriesRun run)
    {
        SortPairs(run.Pairs);
        WriteRows(run);
        WritePairs(run);
        WriteShards(run);
        files.EndRun(run.Count, run.Pairs.Count);
    }

    private void SortPairs(DistinctTexts pairs)
    {
        if (_order.Length < pairs.Count)
        {
            _order = new int[pairs.Count + (pairs.Count / 4)];
            _positions = new uint[_order.Length];
        }

        Span<int> order = _order.AsSpan(0, pairs.Count);
        for (int i = 0; i < order.Length; i++)
        {
            order[i] = i;
        }

        order.Sort((left, right) => CanonicalLabels.Compare(pairs[left], pairs[right]));
        for (int position = 0; position < order.Length; position++)
        {
            _positions[order[position]] = (uint)position;
        }
    }

    private void WriteRows(SeriesRun run)
    {
        _rows.Restart();
        _groups.Reset(run.Pairs.Count);
        for (int row = 0; row < run.Count; row++)
        {
            ReadOnlySpan<uint> positions = PositionsOf(run.LabelsOf(row));
            _rows.Write(positions);
            foreach (uint position in positions)
            {
                _groups.Count(position);
            }
        }

        _groups.EndCounting();
        for (int row = 0; row < run.Count; row++)
        {
            foreach (uint label in run.LabelsOf(row))
            {
                _groups.Add(_positions[label], (uint)row);
            }
        }
    }

    private ReadOnlySpan<uint> PositionsOf(ReadOnlySpan<uint> labels)
    {
        if (_row.Length < labels.Length)
        {
            _row = new uint[labels.Length * 2];
        }

        for (int i = 0; i < labels.Length; i++)
        {
            _row[i] = _positions[labels[i]];
        }

        return _row.AsSpan(0, labels.Length);
    }

    private void WritePairs(SeriesRun run)
    {
        _pairs.BeginRun();
        for (int position = 0; position < run.Pairs.Count; position++)
        {
            _pairs.Add(run.Pairs[_order[position]], _groups.RowsOf(position), (uint)files.SeriesCount);
        }
    }

    private void WriteShards(SeriesRun run)
    {
        _groups.Reset(VirtualShard.Count);
        foreach (ushort shard in run.VirtualShards)
        {
            _groups.Count(shard);
        }

        _groups.EndCounting();
        for (int row = 0; row < run.Count; row++)
        {
            _groups.Add(run.VirtualShards[row], (uint)row);
        }

        _shards.BeginRun();
        Span<byte> key = stackalloc byte[ShardKey.LengthBytes];
        for (ushort shard = 0; shard < VirtualShard.Count; shard++)
        {
            ReadOnlySpan<uint> rows = _groups.RowsOf(shard);
            if (!rows.IsEmpty)
            {
                ShardKey.Write(key, shard);
                _shards.Add(key, rows, (uint)files.SeriesCount);
            }
        }
    }
}
