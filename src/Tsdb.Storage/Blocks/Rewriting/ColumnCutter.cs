using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Blocks.Rewriting;

/// <summary>Merges the chunks of one series and splits the samples into long columns. Not thread-safe. Dispose it to return the buffers.</summary>
/// <remarks>
/// Columns end at multiples of 1 day times a power of 2: the longest such span that holds at most <see cref="MaxSamples"/> at the series' typical step. This
/// alignment lets short-lived series share timestamp columns with long-lived ones.
/// </remarks>
internal sealed class ColumnCutter : IDisposable
{
    /// <summary>The maximum number of samples per column. A query decodes only the segments that it needs.</summary>
    public const int MaxSamples = 8192;

    private const int SampledSteps = 15;
    private const long DayNs = 86_400 * Timestamps.NsPerSecond;
    private const int MaxDays = 1 << 9;

    private readonly MergedColumnReader _reader = new();
    private long[] _timestampsNs = new long[2 * MaxSamples];
    private double[] _values = new double[2 * MaxSamples];
    private int _count;

    /// <summary>Writes a series' samples to a sink.</summary>
    /// <param name="chunks">The series' chunks of floats, in any order.</param>
    /// <param name="range">The time range to write.</param>
    /// <param name="sink">Receives the columns.</param>
    public void Write(List<ChunkSlice> chunks, TimeRange range, IColumnSink sink)
    {
        _count = 0;
        _reader.Reset(chunks, range);
        while (_reader.MoveNext())
        {
            int runCount = _reader.Current.Count;
            Reserve(_count + runCount);
            _reader.Read(_timestampsNs.AsSpan(_count, runCount), _values.AsSpan(_count, runCount));
            _count += runCount;
            Emit(sink, keep: MaxSamples);
        }

        Emit(sink, keep: 0);
    }

    /// <summary>Returns the length of the first column of 1 to <see cref="MaxSamples"/> ascending timestamps.</summary>
    public static int Length(ReadOnlySpan<long> timestampsNs)
    {
        long spanNs = SpanOf(MedianStep(timestampsNs));
        long endNs = EndOfSpan(timestampsNs[0], spanNs);
        return timestampsNs[^1] <= endNs ? timestampsNs.Length : ChunkLayer.LowerBound(timestampsNs, endNs + 1);
    }

    /// <inheritdoc/>
    public void Dispose() => _reader.Dispose();

    /// <summary>Emits columns while more than <paramref name="keep"/> samples are buffered. This lookahead ensures that a column's end is final.</summary>
    private void Emit(IColumnSink sink, int keep)
    {
        int emitted = 0;
        while (_count - emitted > keep)
        {
            ReadOnlySpan<long> timestampsNs = _timestampsNs.AsSpan(emitted, Math.Min(MaxSamples, _count - emitted));
            int length = Length(timestampsNs);
            sink.Add(timestampsNs[..length], _values.AsSpan(emitted, length));
            emitted += length;
        }

        _timestampsNs.AsSpan(emitted, _count - emitted).CopyTo(_timestampsNs);
        _values.AsSpan(emitted, _count - emitted).CopyTo(_values);
        _count -= emitted;
    }

    private static long MedianStep(ReadOnlySpan<long> timestampsNs)
    {
        int count = Math.Min(timestampsNs.Length - 1, SampledSteps);
        if (count == 0)
        {
            return DayNs;
        }

        Span<long> steps = stackalloc long[count];
        for (int i = 0; i < count; i++)
        {
            long step = timestampsNs[i + 1] - timestampsNs[i];
            steps[i] = step > 0 ? step : long.MaxValue; // overflow: the samples are centuries apart
        }

        steps.Sort();
        return steps[count / 2];
    }

    private static long SpanOf(long stepNs)
    {
        long spanNs = DayNs * MaxDays;
        while (spanNs / MaxSamples > stepNs)
        {
            spanNs /= 2;
        }

        return Math.Max(spanNs, 1);
    }

    private static long EndOfSpan(long timestampNs, long spanNs)
    {
        long rest = timestampNs % spanNs;
        return Timestamps.AddSaturating(timestampNs, spanNs - 1 - (rest < 0 ? rest + spanNs : rest));
    }

    private void Reserve(int count)
    {
        if (count > _values.Length)
        {
            Array.Resize(ref _timestampsNs, Math.Max(count, _values.Length * 2));
            Array.Resize(ref _values, _timestampsNs.Length);
        }
    }
}
