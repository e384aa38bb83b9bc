using System.Diagnostics.Metrics;
using Tsdb.Query;

namespace Tsdb.AspNetCore.Queries;

/// <summary>Query metrics. Safe for concurrent use.</summary>
internal sealed class QueryMetrics : IDisposable
{
    /// <summary>The meter exported at <c>/metrics</c>.</summary>
    public const string MeterName = "Tsdb.Query";

    private readonly Meter _meter;
    private readonly UpDownCounter<int> _waiting;
    private readonly UpDownCounter<int> _running;
    private readonly UpDownCounter<int> _responding;
    private readonly Counter<long> _ended;
    private readonly Counter<long> _slow;
    private readonly Counter<long> _samplesRead;
    private readonly Histogram<double> _waitSeconds;

    /// <summary>Creates the instruments.</summary>
    /// <param name="memory">The memory budget of all queries.</param>
    public QueryMetrics(QueryMemory memory)
    {
        _meter = new Meter(MeterName);
        _waiting = _meter.CreateUpDownCounter<int>("query_waiting", "{query}", "Queries waiting for a concurrency slot.");
        _running = _meter.CreateUpDownCounter<int>("query_running", "{query}", "Queries being evaluated.");
        _responding = _meter.CreateUpDownCounter<int>("query_answering", "{query}", "Queries whose response is being sent.");
        _ended = _meter.CreateCounter<long>("query_ended", "{query}", "Finished queries, by outcome: ok, or the API error type.");
        _slow = _meter.CreateCounter<long>("query_slow", "{query}", "Queries that took longer than Query:SlowLogThreshold.");
        _samplesRead = _meter.CreateCounter<long>("query_samples_read", "{sample}", "Samples read by queries.");
        _waitSeconds = _meter.CreateHistogram<double>("query_wait", "s", "Time that a query waited for a concurrency slot.");
        _meter.CreateObservableGauge("query_memory", () => memory.HeldBytes, "By", "Memory in use by all queries.");
        _meter.CreateObservableGauge("query_memory_limit", () => memory.MaxBytes, "By", "Memory limit for all queries combined.");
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

    /// <summary>Counts a running query that returned to the queue.</summary>
    public void Requeued()
    {
        _running.Add(-1);
        _waiting.Add(1);
    }

    /// <summary>Counts a query that has been evaluated.</summary>
    public void Evaluated()
    {
        _running.Add(-1);
        _responding.Add(1);
    }

    /// <summary>Counts a query that has ended.</summary>
    public void Ended(RunningQuery query, string outcome, bool isSlow)
    {
        UpDownCounter<int> state = query.State switch
        {
            QueryState.Waiting => _waiting,
            QueryState.Running => _running,
            _ => _responding,
        };
        state.Add(-1);
        _slow.Add(isSlow ? 1 : 0);
        _samplesRead.Add(query.Progress.SamplesRead);
        _ended.Add(1, new KeyValuePair<string, object?>("outcome", outcome));
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
