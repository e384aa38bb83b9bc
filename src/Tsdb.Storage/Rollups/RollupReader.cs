using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Rollups;

/// <summary>Reads the stored rollups of one series, column by column. Not thread-safe. Dispose it to return the buffers.</summary>
/// <param name="wanted">The columns to read; others are 0.</param>
internal sealed class RollupReader(RollupColumns wanted) : IDisposable
{
    private readonly MergedColumnReader _reader = new();
    private readonly List<ChunkSlice> _chunks = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];

    /// <summary>Adds the rollups of a range of intervals.</summary>
    /// <param name="rows">The series' rows in each block, oldest writes first.</param>
    /// <param name="lengthNs">The rollup interval.</param>
    /// <param name="starts">The range of interval start times.</param>
    /// <param name="into">Receives the rollups.</param>
    /// <exception cref="CorruptionException">The data is corrupt.</exception>
    public void Read(IReadOnlyList<RollupRows> rows, long lengthNs, TimeRange starts, RollupBuffer into)
    {
        if (rows.Count == 0)
        {
            return;
        }

        int first = into.Count;
        Read(rows, RollupColumn.Count, starts, (timestampsNs, counts) =>
        {
            for (int i = 0; i < counts.Length; i++)
            {
                into.Add(new Rollup(timestampsNs[i], lengthNs) { [RollupColumn.Count] = counts[i] });
            }
        });
        for (int i = 0; i < RollupColumns.Count; i++)
        {
            var column = (RollupColumn)i;
            if (column == RollupColumn.Count || !wanted.Has(column))
            {
                continue;
            }

            int next = first;
            Read(rows, column, starts, (timestampsNs, values) => next = Fill(column, timestampsNs, values, into.Items[next..]) + next);
            if (next != into.Count)
            {
                throw Corruption(rows[0].Block, column);
            }
        }

        int Fill(RollupColumn column, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Span<Rollup> rollups)
        {
            for (int i = 0; i < values.Length; i++)
            {
                if (i >= rollups.Length || rollups[i].StartNs != timestampsNs[i])
                {
                    throw Corruption(rows[0].Block, column);
                }

                rollups[i][column] = values[i];
            }

            return values.Length;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reader.Dispose();

    private void Read(IReadOnlyList<RollupRows> rows, RollupColumn column, TimeRange starts, ColumnHandler handler)
    {
        _chunks.Clear();
        for (int rank = 0; rank < rows.Count; rank++)
        {
            int first = _chunks.Count;
            rows[rank].Block.CollectChunks(rows[rank].First + (uint)column, starts, rank, _chunks);
            if (rows[rank].Hidden is { } hidden)
            {
                MaskedChunks.Hide(hidden, starts, _chunks, first, static _ => true);
            }
        }

        _reader.Reset(_chunks, starts);
        while (_reader.MoveNext())
        {
            ref readonly ColumnRun run = ref _reader.Current;
            if (_values.Length < run.Count)
            {
                _timestampsNs = new long[run.Count];
                _values = new double[run.Count];
            }

            _reader.Read(_timestampsNs, _values);
            handler(_timestampsNs.AsSpan(0, run.Count), _values.AsSpan(0, run.Count));
        }
    }

    private static CorruptionException Corruption(Block block, RollupColumn column) =>
        new(block.Meta.Id.ToString(), 0, $"the timestamps of rollup column {column} differ from those of the other columns");

    private delegate void ColumnHandler(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values);
}
