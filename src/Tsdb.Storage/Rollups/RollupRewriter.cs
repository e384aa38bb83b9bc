using Tsdb.Model.Rollups;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Rewriting;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Rollups;

/// <summary>Rolls up the samples of one series after another. Used by one thread. Dispose it to return the buffers.</summary>
/// <param name="lengthNs">The rollup interval.</param>
internal sealed class RollupRewriter(long lengthNs) : IDisposable
{
    private readonly MergedColumnReader _reader = new();
    private readonly List<Rollup> _rollups = [];
    private byte[] _labels = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];

    /// <summary>Writes a series' rollups to a sink, each column as a separate series.</summary>
    /// <param name="canonicalLabels">The series.</param>
    /// <param name="chunks">Its chunks of floats, in any order.</param>
    /// <param name="range">The range to roll up, aligned to the interval.</param>
    /// <param name="sink">Receives the columns.</param>
    public void Write(ReadOnlySpan<byte> canonicalLabels, List<ChunkSlice> chunks, TimeRange range, IColumnSink sink)
    {
        RollUp(chunks, range);
        for (int i = 0; i < RollupColumns.Count; i++)
        {
            var column = (RollupColumn)i;
            sink.BeginSeries(Join(canonicalLabels, RollupLabel.Of(column)));
            for (int from = 0; from < _rollups.Count; from += ColumnCutter.MaxSamples)
            {
                int count = Math.Min(ColumnCutter.MaxSamples, _rollups.Count - from);
                Copy(column, from, count);
                sink.Add(_timestampsNs.AsSpan(0, count), _values.AsSpan(0, count));
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reader.Dispose();

    private void RollUp(List<ChunkSlice> chunks, TimeRange range)
    {
        _rollups.Clear();
        var rollup = default(Rollup);
        _reader.Reset(chunks, range);
        while (_reader.MoveNext())
        {
            int count = _reader.Current.Count;
            Reserve(count);
            _reader.Read(_timestampsNs, _values);
            for (int i = 0; i < count; i++)
            {
                if (_timestampsNs[i] > rollup.EndNs || rollup.LengthNs == 0)
                {
                    Finish(rollup);
                    rollup = new Rollup(Rollup.StartOf(_timestampsNs[i], lengthNs), lengthNs);
                }

                rollup.Add(_timestampsNs[i], _values[i]);
            }
        }

        Finish(rollup);
    }

    private void Finish(Rollup rollup)
    {
        if (rollup[RollupColumn.Count] > 0)
        {
            rollup[RollupColumn.SumRest] = Shorten(rollup[RollupColumn.SumRest]);
            _rollups.Add(rollup);
        }
    }

    // The compensation term is below the sum's last digit, so 16 mantissa bits suffice and take a third of the space.
    private static double Shorten(double rest) => BitConverter.UInt64BitsToDouble(BitConverter.DoubleToUInt64Bits(rest) & ~((1UL << 36) - 1));

    private void Copy(RollupColumn column, int from, int count)
    {
        Reserve(count);
        for (int i = 0; i < count; i++)
        {
            _timestampsNs[i] = _rollups[from + i].StartNs;
            _values[i] = _rollups[from + i][column];
        }
    }

    private void Reserve(int count)
    {
        if (_values.Length < count)
        {
            _timestampsNs = new long[count];
            _values = new double[count];
        }
    }

    private ReadOnlySpan<byte> Join(ReadOnlySpan<byte> labels, ReadOnlySpan<byte> label)
    {
        int length = labels.Length + label.Length;
        if (_labels.Length < length)
        {
            _labels = new byte[length * 2];
        }

        labels.CopyTo(_labels);
        label.CopyTo(_labels.AsSpan(labels.Length));
        return _labels.AsSpan(0, length);
    }
}
