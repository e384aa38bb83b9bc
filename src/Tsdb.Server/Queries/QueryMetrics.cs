using System.Diagnostics.Metrics;
using Tsdb.Query;

namespace Tsdb.Server.Queries;

/// <summary>Query metrics. Safe for concurrent use.</summary>
internal sealed class QueryMetrics : IDisposable
{
    /// <summary>The meter exported at <c>/metrics</c>.</summary>
    public const string MeterName = "Tsdb.Query";

    private readonly Meter _meter;
    private readonly UpDownCounter<int> _waiting;
    private readonly UpDownCounter<int> _running;
    private readonly UpDownCounter<int> _answering;
    private readonly Counter<long> _ended;
    private readonly Counter<long> _slow;
    private readonly Counter<long> _samplesRead;
    private readonly Histogram<double> _waitSeconds;

    /// <summary>Creates the instruments.</summary>
    /// <param name="memory">The memory budget of all queries.</param>
    /// <param name="meterName">Overridden for warm-up queries, which are not exported.</param>
    public QueryMetrics(QueryMemory memory, string meterName = MeterName)
    {
        _meter = new Meter(meterName);
        _waiting = _meter.CreateUpDownCounter<int>("query_waiting", "{query}", "Queries that wait for their turn.");
        _running = _meter.CreateUpDownCounter<int>("query_running", "{query}", "Queries that are evaluated.");
        _answering = _meter.CreateUpDownCounter<int>("query_answering", "{query}", "Queries whose answer is being sent.");
        _ended = _meter.CreateCounter<long>("query_ended", "{query}", "Queries that have ended, by outcome: ok, or the error type of the API.");
        _slow = _meter.CreateCounter<long>("query_slow", "{query}", "Queries that took longer than the setting Query:SlowLogThreshold.");
        _samplesRead = _meter.CreateCounter<long>("query_samples_read", "{sample}", "Samples that expressions have read.");
        _waitSeconds = _meter.CreateHistogram<double>("query_wait", "s", "Time from a query's arrival to its turn.");
        _meter.CreateObservableGauge("query_memory", () => memory.HeldBytes, "By", "Memory all queries hold.");
        _meter.CreateObservableGauge("query_memory_limit", () => memory.MaxBytes, "By", "Memory all queries may hold.");
    }

    /// <summary>Counts a query that was queued.</summary>
    public void Queued() => _waiting.Add(1);

    /// <summary>Counts a query that started running.</summary>
    public void Started(TimeSpan waited)
    {
        _waiting.Add(-1);
        _running.Add(1);
        _waitSeconds.Record(waited.TotalSeconds);
    }

    /// <summary>Counts a query that has been evaluated.</summary>
    public void Evaluated()
    {
        _running.Add(-1);
        _answering.Add(1);
    }

    /// <summary>Counts a query that has ended.</summary>
    public void Ended(RunningQuery query, string outcome, bool isSlow)
    {
        UpDownCounter<int> state = query.State switch
        {
            QueryState.Waiting => _waiting,
            QueryState.Running => _running,
            _ => _answering,
        };
        state.Add(-1);
        _slow.Add(isSlow ? 1 : 0);
        _samplesRead.Add(query.Progress.SamplesRead);
        CountEnd(outcome);
    }

    /// <summary>Counts a query that was not admitted.</summary>
    public void Rejected() => CountEnd("unavailable");

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    private void CountEnd(string outcome) => _ended.Add(1, new KeyValuePair<string, object?>("outcome", outcome));
}
