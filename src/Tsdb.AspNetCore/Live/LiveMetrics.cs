using System.Diagnostics.Metrics;

namespace Tsdb.AspNetCore.Live;

/// <summary>Live query metrics. Safe for concurrent use.</summary>
internal sealed class LiveMetrics : IDisposable
{
    private readonly Meter _meter = new("Tsdb.Stream");
    private long _evaluations;
    private long _skippedSteps;

    /// <summary>Creates the instruments.</summary>
    public LiveMetrics(Func<int> watchers, Func<int> queries)
    {
        _meter.CreateObservableGauge("stream_watchers", watchers, "{watcher}", "Open event streams, WebSockets and long polls.");
        _meter.CreateObservableGauge("stream_queries", queries, "{query}", "Distinct live queries.");
        _meter.CreateObservableCounter("stream_evaluations", () => Volatile.Read(ref _evaluations), "{step}", "Live query steps evaluated.");
        _meter.CreateObservableCounter(
            "stream_skipped_steps", () => Volatile.Read(ref _skippedSteps), "{step}", "Steps skipped because a watcher or its query was too slow.");
    }

    /// <summary>Counts an evaluation.</summary>
    public void Evaluated() => Interlocked.Increment(ref _evaluations);

    /// <summary>Counts steps that a watcher missed.</summary>
    public void Skipped(long steps) => Interlocked.Add(ref _skippedSteps, steps);

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
