using System.Collections.Concurrent;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Rules.Evaluation;

/// <summary>The series of one rule: caches their handles, and marks those that vanish as stale. One evaluation uses it at a time.</summary>
/// <param name="name">The name of the rule.</param>
/// <param name="outputs">The outputs of all rules.</param>
internal sealed class RuleOutput(string name, RuleOutputs outputs)
{
    // A template can produce a label of any length.
    private const int MaxSeriesBytes = 64 << 10;
    private const int MaxSmallResult = 100;

    private readonly ConcurrentDictionary<LabelSet, OutputSeries> _series = new(concurrencyLevel: 1, capacity: 1); // rules of the same name read it
    private readonly List<OutputSeries> _current = [];
    private IAppender? _appender;
    private long _epoch;
    private long _round;
    private bool _isRegistered;

    /// <summary>The number of series that have a value in this evaluation.</summary>
    public int Count => _current.Count;

    private SeriesPriority Priority => Count <= MaxSmallResult ? SeriesPriority.SmallResult : SeriesPriority.LargeResult;

    /// <summary>Starts an evaluation, in which no series has a value yet.</summary>
    public void Begin()
    {
        _round++;
        _current.Clear();
    }

    /// <summary>Finds or adds a series. The result stays valid for as long as every written evaluation gives it a value.</summary>
    public OutputSeries Find(LabelSet labels) => _series.GetOrAdd(labels, static labels => new OutputSeries(labels));

    /// <summary>Gives a series its value. Returns false if it already has one.</summary>
    public bool TrySet(OutputSeries series, double value, NativeHistogram? histogram = null)
    {
        if (series.Round == _round)
        {
            return false;
        }

        (series.Round, series.Value, series.Histogram) = (_round, value, histogram);
        _current.Add(series);
        return true;
    }

    /// <summary>Forgets the series that were never written, so that a rule that keeps failing does not accumulate them.</summary>
    public void DropUnwritten()
    {
        foreach (OutputSeries series in _current.Where(series => series.WrittenMs == OutputSeries.Never))
        {
            Forget(series);
        }

        Begin();
    }

    /// <summary>Takes the values of this evaluation as written by an earlier process, so that the next one marks the series that are gone.</summary>
    public void AssumeWritten(long timeMs)
    {
        Register();
        _current.ForEach(series => series.WrittenMs = timeMs);
    }

    /// <summary>Takes over a series that an earlier process wrote, so that the next evaluation marks it as stale.</summary>
    public void Retire(LabelSet labels, long writtenMs) => _series[labels] = new OutputSeries(labels) { WrittenMs = writtenMs };

    /// <summary>Writes the values of this evaluation, and staleness markers for the other series. Later queries see them.</summary>
    /// <returns>The reason if a series was rejected; otherwise null.</returns>
    public async ValueTask<string?> WriteAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        if (_current.Count > 0)
        {
            Register();
            run.Environment.Host.AdmitWrite(Count, Priority);
        }

        run.Batch.ClearSamples();
        ReviewHandles(run.Appender);
        string? rejection = null;
        foreach (OutputSeries series in _current)
        {
            if (!run.WritesValues || Add(series, series.Value, series.Histogram, run, ref rejection))
            {
                series.WrittenMs = run.SampleMs;
            }
        }

        // They are removed first, so that of two rules that drop a series at once, at least one marks it.
        OutputSeries[] vanished = _series.Count == _current.Count ? [] : [.. _series.Values.Where(series => series.Round != _round)];
        Array.ForEach(vanished, Forget);
        try
        {
            foreach (OutputSeries series in vanished.Where(series => series.WrittenMs != OutputSeries.Never && !IsHeldByOther(series.Labels)))
            {
                Add(series, StalenessMarker.Value, null, run, ref rejection);
            }

            return await run.AppendAsync(cancellationToken).ConfigureAwait(false) ?? rejection;
        }
        catch
        {
            Array.ForEach(vanished, series => _series[series.Labels] = series);
            throw;
        }
    }

    /// <summary>Gives up a series that has no value in the next evaluation, without a marker.</summary>
    public void Forget(OutputSeries series) => _series.TryRemove(series.Labels, out _);

    /// <summary>Returns true if the last evaluation of another rule gave a series a value. Only the last rule to drop a series marks it.</summary>
    public bool IsHeldByOther(LabelSet labels)
    {
        foreach (RuleOutput output in outputs.Named(name))
        {
            if (output != this && output._series.TryGetValue(labels, out OutputSeries? series) && series.WrittenMs != OutputSeries.Never)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Stops protecting its series from the staleness markers of other rules.</summary>
    public void Release()
    {
        outputs.Remove(name, this);
        _isRegistered = false;
    }

    private bool Add(OutputSeries series, double value, NativeHistogram? histogram, EvaluationRun run, ref string? rejection)
    {
        if (series.Handle is not { } handle)
        {
            string? reason = "its labels are longer than 64 KiB";
            if (series.Labels.Canonical.Length > MaxSeriesBytes || !run.Appender.TryAdmit(series.Labels.Canonical, Priority, out handle, out reason))
            {
                rejection ??= $"a series was not stored: {reason}";
                return false;
            }

            series.Handle = handle;
        }

        if (histogram is null && StalenessMarker.Is(value))
        {
            run.Batch.AddIfAbsent(handle, run.SampleMs * Timestamps.NsPerMillisecond, value);
        }
        else if (histogram is null)
        {
            run.Batch.Add(handle, run.SampleMs * Timestamps.NsPerMillisecond, value);
        }
        else
        {
            run.Batch.AddHistogram(handle, run.SampleMs * Timestamps.NsPerMillisecond, histogram);
        }

        return true;
    }

    private void Register()
    {
        if (!_isRegistered)
        {
            outputs.Add(name, this);
            _isRegistered = true;
        }
    }

    private void ReviewHandles(IAppender appender)
    {
        (HandleTrust trust, long epoch) = appender.ReviewHandles(appender == _appender ? _epoch : 0);
        trust = appender == _appender ? trust : HandleTrust.None;
        (_appender, _epoch) = (appender, epoch);
        foreach (OutputSeries series in trust == HandleTrust.Full ? [] : _series.Values)
        {
            if (trust == HandleTrust.None || (series.Handle is SeriesHandle handle && !appender.AreKnown([handle])))
            {
                series.Handle = null;
            }
        }
    }
}
