using Tsdb.Model.Time;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Samples;

/// <summary>The sample index range [first, end) of each step's window.</summary>
/// <remarks>Computed once for all series with equal timestamp columns, such as series scraped together.</remarks>
internal sealed class WindowBounds
{
    /// <summary>The memory of a step's bounds.</summary>
    public const int BytesPerWindow = (2 * sizeof(int)) + (2 * sizeof(long));

    private readonly WindowGrid _windows;
    private readonly long[] _endsNs;
    private readonly long[] _startsNs;
    private readonly int[] _first;
    private readonly int[] _end;
    private readonly ulong[] _presence;
    private readonly RecurringTimestamps _timestamps;

    /// <summary>Prepares bounds for the windows of a grid, which the caller accounts for.</summary>
    public WindowBounds(QueryBudget budget, WindowGrid windows)
    {
        _timestamps = new RecurringTimestamps(budget);
        _windows = windows;
        _first = new int[windows.Count];
        _end = new int[windows.Count];
        _presence = new ulong[PresenceBitmap.WordCount(windows.Count)];
        _endsNs = new long[windows.Count];
        _startsNs = new long[windows.Count];
        for (int step = 0; step < windows.Count; step++)
        {
            _endsNs[step] = windows.EndNs(step);
            _startsNs[step] = windows.StartNs(step);
        }
    }

    /// <summary>Index of the first sample of each step's window.</summary>
    public ReadOnlySpan<int> First => _first;

    /// <summary>Index after the last sample of each step's window; equal to the first when the window is empty.</summary>
    public ReadOnlySpan<int> End => _end;

    /// <summary>The steps whose windows have samples, as words of a <see cref="PresenceBitmap"/>.</summary>
    public ReadOnlySpan<ulong> Presence => _presence;

    /// <summary>The steps outside which all windows are empty.</summary>
    public StepRange Steps { get; private set; }

    /// <summary>The exclusive start of each step's window.</summary>
    public ReadOnlySpan<long> StartsNs => _startsNs;

    /// <summary>The inclusive end of each step's window.</summary>
    public ReadOnlySpan<long> EndsNs => _endsNs;

    /// <summary>The sum of the sample counts of all windows.</summary>
    public long SampleCount { get; private set; }

    /// <summary>Changes whenever the bounds are recomputed. Series with the same version have equal timestamps.</summary>
    public int Version { get; private set; }

    /// <summary>Computes the bounds for the buffer's samples, unless those of the previous series can be reused.</summary>
    public void Update(SampleBuffer samples) => Update(samples.Key, samples.TimestampsNs);

    /// <summary>Computes the bounds for ascending timestamps, unless those of the previous series can be reused.</summary>
    /// <param name="key">The columns they come from.</param>
    /// <param name="timestampsNs">Their timestamps.</param>
    public void Update(TimestampColumnKey key, ReadOnlySpan<long> timestampsNs)
    {
        if (_timestamps.Recur(key, timestampsNs))
        {
            return;
        }

        Version++;
        StepRange steps = Steps = StepsOver(timestampsNs);
        CountUpTo(steps.Of<long>(_startsNs), timestampsNs, steps.Of(_first.AsSpan()));
        CountUpTo(steps.Of<long>(_endsNs), timestampsNs, steps.Of(_end.AsSpan()));
        if (steps.Count < _first.Length)
        {
            EmptyOtherWindows(timestampsNs.Length);
        }

        if (_windows.Edges != RangeEdges.Plain)
        {
            WidenToEdges(timestampsNs);
        }

        long sampleCount = 0;
        ulong bits = 0;
        for (int step = Steps.First; step < Steps.End; step++)
        {
            int count = _end[step] - _first[step];
            sampleCount += count;
            bits = (step % 64 == 0 ? 0 : bits) | ((count > 0 ? 1UL : 0) << step);
            _presence[step >>> 6] = bits;
        }

        SampleCount = sampleCount;
    }

    private static int CountBefore(ReadOnlySpan<long> boundsNs, long timestampNs)
    {
        (int low, int high) = boundsNs[0] >= timestampNs ? (0, 0) : (boundsNs[^1] < timestampNs ? boundsNs.Length : 1, boundsNs.Length);
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = boundsNs[middle] < timestampNs ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    // A window with samples on only one side is empty, also if its edges are widened.
    private StepRange StepsOver(ReadOnlySpan<long> timestampsNs) => timestampsNs.IsEmpty || _endsNs.Length == 0
        ? default
        : new StepRange(CountBefore(_endsNs, timestampsNs[0]), CountBefore(_startsNs, timestampsNs[^1]));

    // The indexes keep ascending, as sliding evaluation requires.
    private void EmptyOtherWindows(int sampleCount)
    {
        _presence.AsSpan().Clear();
        foreach (int[] indexes in (ReadOnlySpan<int[]>)[_first, _end])
        {
            indexes.AsSpan(0, Steps.First).Clear();
            indexes.AsSpan(Steps.End).Fill(sampleCount);
        }
    }

    // Counts the timestamps at or before each bound. Samples are usually evenly spaced, so the search starts by advancing the previous stride.
    private static void CountUpTo(ReadOnlySpan<long> boundsNs, ReadOnlySpan<long> timestampsNs, Span<int> counts)
    {
        int count = 0;
        int stride = 0;
        for (int step = 0; step < boundsNs.Length; step++)
        {
            long boundNs = boundsNs[step];
            int next = count + Math.Min(stride, timestampsNs.Length - count);
            while (next > count && timestampsNs[next - 1] > boundNs)
            {
                next--;
            }

            while (next < timestampsNs.Length && timestampsNs[next] <= boundNs)
            {
                next++;
            }

            stride = next - count;
            counts[step] = count = next;
        }
    }

    // Extends each window to the last sample before it and, if the right edge is smoothed, the first sample after it.
    private void WidenToEdges(ReadOnlySpan<long> timestampsNs)
    {
        bool isSmoothed = _windows.Edges == RangeEdges.Smoothed;
        for (int step = Steps.First; step < Steps.End; step++)
        {
            int first = _first[step];
            int end = _end[step];
            long startNs = _startsNs[step];
            long endNs = _endsNs[step];
            if (first > 0 && timestampsNs[first - 1] > Timestamps.AddSaturating(startNs, -_windows.ReachNs))
            {
                first--;
            }

            bool endsAtEdge = end > 0 && timestampsNs[end - 1] == endNs;
            if (isSmoothed && !endsAtEdge && end < timestampsNs.Length
                && timestampsNs[end] <= Timestamps.AddSaturating(endNs, _windows.ReachNs))
            {
                end++;
            }

            // A window with samples on only one side is empty.
            bool isOneSided = first >= end || timestampsNs[end - 1] <= startNs || timestampsNs[first] > endNs;
            _first[step] = first;
            _end[step] = isOneSided ? first : end;
        }
    }
}
