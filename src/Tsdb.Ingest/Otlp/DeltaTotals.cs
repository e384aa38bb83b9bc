using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Adds deltas up. The total is the last sample of the series and kept nowhere else: so it survives restarts of either side, and is wherever the series is.
/// Not thread-safe; reused from request to request.
/// </summary>
/// <remarks>
/// A delta is known by its end: where its series has a sample at that time, it was counted. Requests with deltas are read one after the other, as each
/// needs what the one before has written.
/// </remarks>
/// <param name="stored">Where the totals are read.</param>
/// <param name="sink">Takes the new ones.</param>
/// <param name="gate">Held from the first delta of a request until its samples are with the engine; shared by all requests.</param>
internal sealed class DeltaTotals(StoredTotals stored, SampleSink sink, Lock gate)
{
    private readonly Dictionary<SeriesHandle, RunningTotals<double>> _numbers = [];
    private readonly Dictionary<SeriesHandle, RunningTotals<IntegerHistogram>> _histograms = [];
    private readonly Dictionary<SeriesHandle, LabelSet> _labels = [];

    /// <summary>Learns the labels of a series that will get deltas.</summary>
    public void Meet(SeriesHandle series, ReadOnlySpan<byte> canonicalLabels)
    {
        if (!gate.IsHeldByCurrentThread)
        {
            gate.Enter();
        }

        _labels[series] = LabelSet.FromTrusted(canonicalLabels);
    }

    /// <summary>Adds a delta to the total of a series that was met.</summary>
    public void Add(SeriesHandle series, long startMs, long timeMs, double delta)
    {
        if (StalenessMarker.Is(delta))
        {
            sink.Batch.Add(series, timeMs * Timestamps.NsPerMillisecond, delta);
            return;
        }

        if (!_numbers.TryGetValue(series, out RunningTotals<double>? totals))
        {
            totals = new RunningTotals<double>(stored.Numbers(_labels[series], timeMs), static (total, more) => total + more);
            _numbers.Add(series, totals);
        }

        if (totals.IsEmpty && TakesZero(startMs, timeMs))
        {
            Add(series, 0, startMs + 1, 0);
        }

        foreach ((long time, double total) in totals.Add(timeMs, delta))
        {
            sink.Batch.Add(series, time * Timestamps.NsPerMillisecond, total);
        }
    }

    /// <summary>Adds a delta to the total of a series that was met.</summary>
    public void Add(SeriesHandle series, long startMs, long timeMs, IntegerHistogram delta)
    {
        if (delta.IsStalenessMarker)
        {
            sink.Add(series, timeMs, delta);
            return;
        }

        if (!_histograms.TryGetValue(series, out RunningTotals<IntegerHistogram>? totals))
        {
            totals = new RunningTotals<IntegerHistogram>(stored.Histograms(_labels[series], timeMs), HistogramSum.Add);
            _histograms.Add(series, totals);
        }

        if (totals.IsEmpty && TakesZero(startMs, timeMs))
        {
            Add(series, 0, startMs + 1, StartTimes.ZeroOf(delta));
        }

        foreach ((long time, IntegerHistogram total) in totals.Add(timeMs, delta))
        {
            sink.Add(series, time, total);
        }
    }

    /// <summary>Ends a request whose samples are with the engine, or will never be.</summary>
    public void End()
    {
        _numbers.Clear();
        _histograms.Clear();
        _labels.Clear();
        if (gate.IsHeldByCurrentThread)
        {
            gate.Exit();
        }
    }

    // The zero comes a millisecond after the start. At the start itself the delta before ends, which may still come and would then pass for counted.
    private bool TakesZero(long startMs, long timeMs) => startMs > 0 && sink.TakesStart(startMs + 1, timeMs);
}
