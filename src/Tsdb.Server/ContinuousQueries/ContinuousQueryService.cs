using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Tenants;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Statements;
using Tsdb.Model.Time;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.ContinuousQueries;

/// <summary>Runs the continuous queries of all tenants, while this node is the primary; of several shard groups, that of virtual shard 0.</summary>
/// <remarks>The progress is in the schema catalog, so the next primary continues where this one stopped. Repeating a run is idempotent.</remarks>
internal sealed partial class ContinuousQueryService : BackgroundService, IContinuousQueryRunner
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(1); // a backlog then gives its query slot to those who wait
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly DatabaseHost _host;
    private readonly TenantTable _tenants;
    private readonly IClusterHost _cluster;
    private readonly QueryGate _gate;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Meter _meter = new("Tsdb.InfluxQL");
    private readonly Counter<long> _runs;
    private readonly Counter<long> _written;
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly Dictionary<Tenant, Task> _running = []; // used only by the loop
    private readonly ConditionalWeakTable<Tenant, ContinuousQuerySchedule> _schedules = []; // each used by its tenant's run, or else by the loop
    private readonly ConcurrentDictionary<string, LogThrottle> _throttles = []; // by what has failed, until it succeeds

    public ContinuousQueryService(
        DatabaseHost host, TenantTable tenants, IClusterHost cluster, QueryGate gate, TimeProvider time, ILogger<ContinuousQueryService> log)
    {
        (_host, _tenants, _cluster, _gate, _time, _log) = (host, tenants, cluster, gate, time, log);
        _runs = _meter.CreateCounter<long>("continuous_query_runs", "{run}", "Runs of continuous queries, by outcome: ok or error.");
        _written = _meter.CreateCounter<long>("continuous_query_written_rows", "{row}", "Rows that continuous queries wrote.");
    }

    /// <inheritdoc/>
    public void Wake() => _changes.Writer.TryWrite(true);

    /// <inheritdoc/>
    public override void Dispose()
    {
        _meter.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await _host.WhenReady.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (_host.IsReady)
        {
            await new BackgroundLoop("continuous_queries", TimeSpan.Zero, _time, new Backoff(RetryDelay)).RunAsync(
                () => CheckAsync(stoppingToken), error => Record("those of all tenants", error.Message), stoppingToken);
            await Task.WhenAll(_running.Values);
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        _changes.Reader.TryRead(out _);
        TimeSpan? untilDue = StartDueRuns(stop);

        // In a cluster, queries and the primary role also arrive without a request to this node. The limit also covers a clock that is set forward.
        TimeSpan wait = untilDue < MaxWait ? untilDue.Value : untilDue is not null || _cluster.NodeName is not null ? MaxWait : Timeout.InfiniteTimeSpan;
        using var woken = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAny([Task.Delay(wait, _time, woken.Token), _changes.Reader.WaitToReadAsync(woken.Token).AsTask(), .. _running.Values]);
        await woken.CancelAsync();
    }

    // Tenants run concurrently, so that a slow one does not delay the others. Returns the time until the next of the others is due.
    private TimeSpan? StartDueRuns(CancellationToken stop)
    {
        foreach (Tenant finished in _running.Where(run => run.Value.IsCompleted).Select(run => run.Key).ToArray())
        {
            _running.Remove(finished);
        }

        var waits = new List<TimeSpan?>();
        foreach (Tenant tenant in _cluster.AcceptsWrites ? _tenants.All.Where(tenant => !tenant.IsBeingDeleted && !_running.ContainsKey(tenant)) : [])
        {
            long? remainingNs = _host.For(tenant).Open.InfluxQL.NextContinuousQueryNs(ScheduleOf(tenant)) - Timestamps.FromDateTimeOffset(_time.GetUtcNow());
            if (remainingNs <= 0)
            {
                _running.Add(tenant, RunAsync(tenant, stop));
            }
            else if (remainingNs is { } waitNs)
            {
                waits.Add(TimeSpan.FromMilliseconds(1 + (waitNs / Timestamps.NsPerMillisecond)));
            }
        }

        return waits.Min();
    }

    private async Task RunAsync(Tenant tenant, CancellationToken stop)
    {
        string subject = $"those of tenant {tenant.Name}";
        try
        {
            foreach (ContinuousQueryRun run in await EvaluateAsync(tenant, stop))
            {
                _written.Add(run.Written);
                string query = $"{run.Name} on {run.Database}{(tenant.IsDefault ? "" : $" of tenant {tenant.Name}")}";
                Record(query, run.Error);
                if (run.Warning is not null && IsLogDue($"warnings of {query}"))
                {
                    LogIncomplete(_log, query, run.Warning);
                }
            }

            _throttles.TryRemove(subject, out _);
        }
        catch (Exception error)
        {
            if (!stop.IsCancellationRequested)
            {
                Record(subject, error.Message);
            }

            await Task.Delay(RetryDelay, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private ContinuousQuerySchedule ScheduleOf(Tenant tenant) => _schedules.GetValue(tenant, _ => new ContinuousQuerySchedule(_time, Slice, RetryDelay));

    private async Task<IReadOnlyList<ContinuousQueryRun>> EvaluateAsync(Tenant tenant, CancellationToken stop)
    {
        if (tenant.CheckWriteLimits() is { } rejection)
        {
            throw rejection;
        }

        InfluxEngine engine = _host.For(tenant).Open.InfluxQL;
        IReadOnlyList<ContinuousQueryRun> runs = [];
        await _gate.RunAsync(
            new QueryDescription("continuous queries")
            {
                Tenant = tenant,
                Client = "continuous query",
                Priority = QueryPriority.Rule,
                IsNeverRejected = true,
                HasOwnTimeouts = true,
            },
            running => runs = engine.RunContinuousQueries(ScheduleOf(tenant), running.Adapt(new InfluxQueryParameters()), running.Stop),
            (_, running) =>
            {
                running.StatementError = runs.FirstOrDefault(run => run.Error is not null)?.Error;
                return Task.CompletedTask;
            },
            timeout: null,
            stop);
        return runs;
    }

    private void Record(string subject, string? error)
    {
        _runs.Add(1, new KeyValuePair<string, object?>("outcome", error is null ? "ok" : "error"));
        if (error is null)
        {
            _throttles.TryRemove(subject, out _);
        }
        else if (IsLogDue(subject))
        {
            LogFailed(_log, subject, Failure.Translated(error));
        }
    }

    private bool IsLogDue(string subject) => _throttles.GetOrAdd(subject, _ => new LogThrottle(_time, LogInterval)).IsDue();

    [LoggerMessage(2, LogLevel.Warning, "Continuous query ran with a warning: {Query}: {Warning}")]
    private static partial void LogIncomplete(ILogger logger, string query, string warning);

    [LoggerMessage(1, LogLevel.Warning, "Continuous query failed, and will be retried: {Query}: {Reason}")]
    private static partial void LogFailed(ILogger logger, string query, string reason);
}
