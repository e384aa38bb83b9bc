using Tsdb.Cluster.Following;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Cluster.Reading;

/// <summary>Replaces consecutive floats of one window by a summary, as <see cref="SeriesSelection.SummaryStepNs"/> allows. Not thread-safe.</summary>
/// <param name="stepNs">The length of the windows.</param>
/// <param name="onlyIntegers">True to summarize only small integers.</param>
internal sealed class WindowSummarizer(long stepNs, bool onlyIntegers)
{
    private const int MaxCount = 1 << 21;
    private const int MinCount = 4; // fewer samples take less space than their summary

    private readonly List<PageItem> _samples = []; // those of the open summary, while they are too few
    private SampleSummary _open = new();
    private long _windowEndNs; // inclusive

    /// <summary>Adds a run by its statistics; returns false if its samples must be added one by one.</summary>
    public bool TryAdd(in ColumnRun run, List<PageItem> into)
    {
        if (run is not { Count: >= MinCount and <= MaxCount, Statistics: { } known } || (onlyIntegers && !run.AreSmallIntegers)
            || !IsPlain(known.Min) || !IsPlain(known.Max) || run.MaxTimeNs > WindowEndOf(run.MinTimeNs))
        {
            return false;
        }

        Add(new TimeRange(run.MinTimeNs, run.MaxTimeNs), run.Count, known, into);
        return true;
    }

    /// <summary>Adds the next sample of a series.</summary>
    public void Add(long timeNs, double value, List<PageItem> into)
    {
        if (!IsPlain(value))
        {
            Flush(into);
            into.Add(new PageItem(timeNs, value));
            return;
        }

        Add(new TimeRange(timeNs, timeNs), 1, new RunStatistics(value, value, value), into);
        if (_open.Count < MinCount)
        {
            _samples.Add(new PageItem(timeNs, value));
        }
    }

    /// <summary>Ends the open summary. Call at the end of each series.</summary>
    public void Flush(List<PageItem> into)
    {
        if (_open.Count < MinCount)
        {
            into.AddRange(_samples);
            _open.Count = 0;
        }
        else
        {
            into.Add(new PageItem { Summary = _open });
            _open = new SampleSummary();
        }

        _samples.Clear();
    }

    private bool IsPlain(double value) => onlyIntegers
        ? Math.Abs(value) <= ColumnRun.LargestSmallInteger && double.IsInteger(value) && (value != 0 || double.IsPositive(value))
        : Math.Abs(value) < OpaqueValue.WideInteger;

    private long WindowEndOf(long timeNs)
    {
        long rest = timeNs % stepNs;
        return Timestamps.AddSaturating(timeNs, stepNs - 1 - (rest < 0 ? rest + stepNs : rest));
    }

    private void Add(TimeRange times, int count, RunStatistics values, List<PageItem> into)
    {
        if (_open.Count == 0 || times.MinTimeNs > _windowEndNs || _open.Count + count > MaxCount)
        {
            Flush(into);
            _windowEndNs = WindowEndOf(times.MinTimeNs);
            (_open.MinTimeNs, _open.Min, _open.Max, _open.Sum, _open.AreSmallIntegers) = (times.MinTimeNs, values.Min, values.Max, 0, onlyIntegers);
        }

        _open.Count += count;
        _open.MaxTimeNs = times.MaxTimeNs;
        _open.Min = values.Min < _open.Min ? values.Min : _open.Min;
        _open.Max = values.Max > _open.Max ? values.Max : _open.Max;
        _open.Sum += values.Sum;
    }
}
