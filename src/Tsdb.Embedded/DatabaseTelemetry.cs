using System.Diagnostics;
using System.Diagnostics.Metrics;
using Tsdb.Query;
using Tsdb.Query.Results;

namespace Tsdb.Embedded;

/// <summary>The meter and the activity source of one database, both named <see cref="Name"/>. Disposed with the database. Safe for concurrent use.</summary>
internal sealed class DatabaseTelemetry : IDisposable
{
    /// <summary>The name listeners subscribe to.</summary>
    public const string Name = TimeSeriesDatabase.TelemetryName;

    private readonly ActivitySource _activities = new(Name);
    private readonly TimeProvider _time;
    private readonly Histogram<double> _querySeconds;

    public DatabaseTelemetry(TimeProvider time)
    {
        _time = time;
        _querySeconds = Meter.CreateHistogram<double>("query_duration", "s", "Duration of query evaluation, by kind and outcome.");
    }

    /// <summary>The meter, shared with components that create their own instruments.</summary>
    public Meter Meter { get; } = new(Name);

    /// <summary>Publishes the statistics of an engine's result cache.</summary>
    public void ObserveCache(QueryEngine queries)
    {
        Meter.CreateObservableCounter("query_cache_hits", () => queries.CacheStatistics.Hits, description: "Range queries that reused cached steps.");
        Meter.CreateObservableCounter("query_cache_misses", () => queries.CacheStatistics.Misses, description: "Large range queries evaluated in full.");
        Meter.CreateObservableGauge("query_cache", () => queries.CacheStatistics.HeldBytes, "By", "Memory held by cached results of queries and subqueries.");
    }

    /// <summary>Evaluates a query, recording its duration and a trace span.</summary>
    public QueryResult Measure(string kind, string query, Func<QueryResult> evaluate)
    {
        long start = _time.GetTimestamp();
        using Activity? activity = _activities.StartActivity(kind);
        activity?.SetTag("db.system.name", "tsdb").SetTag("db.query.text", query);
        string outcome = "failed";
        try
        {
            QueryResult result = evaluate();
            outcome = "ok";
            return result;
        }
        catch (Exception error)
        {
            activity?.SetStatus(ActivityStatusCode.Error, error.Message);
            throw;
        }
        finally
        {
            _querySeconds.Record(
                _time.GetElapsedTime(start).TotalSeconds,
                new KeyValuePair<string, object?>("kind", kind),
                new KeyValuePair<string, object?>("outcome", outcome));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Meter.Dispose();
        _activities.Dispose();
    }
}
