using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Responses;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage;

namespace Tsdb.Server.Hosting;

/// <summary>
/// Runs sample queries at startup to JIT-compile the query path. Otherwise the first query would wait for that, for seconds on a busy machine.
/// </summary>
/// <remarks>
/// They take the full request path, from parameters to response, but use private series and a private gate, so they do not appear in the data, metrics, logs or
/// active queries.
/// </remarks>
internal sealed class QueryWarmUp : IAsyncDisposable
{
    private const long EndMs = 1_000_000_000;
    private const int Series = 48;
    private const int Samples = 250; // more than a chunk holds
    private const int FewSteps = 20;
    private const int DashboardSteps = 180;
    private const int ManySteps = 900; // enough for parallel evaluation and serialization
    private const string Refreshed = "max_over_time(sum by (job) (m)[5m:1m])"; // takes its steps and those of its subquery from the result cache
    private const int Repetitions = 4; // a method is optimized after 2 calls, and the first repetitions may not be counted

    private static readonly TimeSpan TieringDelay = TimeSpan.FromMilliseconds(250); // the runtime counts calls only after 100 to 200 ms without new code

    // Nearly every query needs the code of these.
    private static readonly string[] CommonQueries =
        ["100 * sum by (job) (rate(m{job=\"a\", le!=\"1\", pod=~\"1.*\"}[1m]))", "m{job=\"a\", pod=\"6\"} / m{job=\"a\", pod=\"6\"} > 0"];

    private readonly CancellationTokenSource _stopping = new(); // needs no disposal: it has no timer or wait handle
    private readonly FragmentCache _fragments = new(maxBytes: 1 << 20);
    private readonly QueryOptions _options;
    private readonly IFileSystem _files;
    private readonly TimeProvider _time;

    /// <summary>Starts the warm-up on the thread pool.</summary>
    /// <param name="options">The settings of queries.</param>
    /// <param name="files">The file system; nothing is written to it.</param>
    /// <param name="time">The clock of the queries.</param>
    public QueryWarmUp(QueryOptions options, IFileSystem files, TimeProvider time)
    {
        // The configured limits are for clients' queries, and may be too low for these.
        _options = options with
        {
            LogFile = "",
            SlowLogThreshold = TimeSpan.MaxValue,
            Timeout = TimeSpan.FromMinutes(1),
            MaxSamples = int.MaxValue,
            MaxBytes = int.MaxValue,
            MaxTotalBytes = int.MaxValue,
            MaxPointsPerSeries = ManySteps,
        };
        _files = files;
        _time = time;
        WhenDone = options.WarmUp ? Task.Run(() => RunAsync(RunAllAsync)) : Task.CompletedTask;
    }

    /// <summary>Typical dashboard queries, covering the common functions, aggregations, operators and matchers.</summary>
    public static IReadOnlyList<string> Queries { get; } =
    [
        "sum by (job) (rate(m{job=~\"a|b\"}[1m]))",
        "max(max_over_time({__name__=~\"m.*\", job!=\"c\"}[1m])) or label_replace(avg by (le) (avg_over_time(m[5m])), 'x', '$1', 'job', '(.*)') > 1",
        "topk(2, avg_over_time(m[5m]) + sum_over_time(m[5m]) / 1000) or quantile by (job) (0.95, m) or min without (le) (m)",
        "histogram_quantile(0.9, sum by (le) (rate(m[1m]))) > 0 or avg(m) / on () max(m) * 100",
        "max by (job) (m + on (job, le, pod) m) or count by (job) ({__name__=~\"(m|n)\", pod=~\"1.*7\"}) or sort_desc(sum without (le) (irate(m[5m])))",
        "max by (job) (stddev_over_time(m[5m])) or increase(m[5m]) - min_over_time(m[5m]) or last_over_time(m[5m]) or count_over_time(m[5m])",
        "max_over_time(m[5m:1m]) * on (job, le, pod) group_left m offset 5m",
        "clamp_min(delta(m[5m]), 0) == bool 1 and m unless absent(m)",
        "stddev(abs(-m) ^ 2) + count(m) or round(changes(m[5m])) or resets(m[5m]) or deriv(m[5m]) or quantile_over_time(0.9, m[5m])",
    ];

    /// <summary>Completes when all queries have run; fails if one failed.</summary>
    public Task WhenDone { get; }

    /// <summary>Repeats the most common queries, so that the runtime optimizes their precompiled code. Call once the server is ready.</summary>
    /// <param name="cancellationToken">Cancels the waits.</param>
    public Task OptimizeAsync(CancellationToken cancellationToken) => _options.WarmUp && WhenDone.IsCompletedSuccessfully
        ? RunAsync((gate, engine) => RepeatCommonAsync(gate, engine, cancellationToken))
        : Task.CompletedTask;

    /// <summary>Cancels the warm-up.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await WhenDone.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RunQueryAsync(
        QueryGate gate, string query, long startMs, long stepMs, Func<QueryParameters, RunningQuery, QueryResult> evaluate, CancellationToken stop)
    {
        var context = new DefaultHttpContext();
        context.Request.Headers.AcceptEncoding = "gzip";
        context.Request.QueryString = new QueryString($"?query={Uri.EscapeDataString(query)}&start={startMs / 1000}&end={EndMs / 1000}&step=15s");
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        QueryParameters wanted = QueryRequest.Parameters(parameters);
        QueryRequest.Grid(parameters, maxPoints: ManySteps);
        await gate.RunAsync(
            QueryDescription.Of(context, query, startMs, EndMs, stepMs),
            running => evaluate(running.Adapt(wanted), running),
            async (result, running) =>
            {
                using (result)
                {
                    await QueryResultWriter.WriteAsync(context, result, QueryRequest.WantsStatistics(parameters), running, _fragments);
                }
            },
            wanted.Timeout,
            stop);
    }

    private static StandaloneSeries CreateSeries()
    {
        // One sample in 10 arrives late, to exercise the merge on read.
        int[] order = [.. Enumerable.Range(0, Samples).OrderBy(sample => sample % 10 == 5)];
        var series = new StandaloneSeries();
        for (int i = 0; i < Series; i++)
        {
            LabelSet labels = LabelSet.OfMetric("m", ("job", i % 2 == 0 ? "a" : "b"), ("le", i % 4 < 2 ? "1" : "+Inf"), ("pod", $"{i}"));
            foreach (int sample in order)
            {
                // Integers and fractions, counters and gauges: each has its own code path.
                int value = i % 3 == 0 ? sample : sample * 7 % 100;
                series.Add(labels, Timestamps.FromMilliseconds(EndMs - ((Samples - sample) * 5_000L)), i % 8 < 6 ? value : value + 0.25);
            }
        }

        return series;
    }

    private async Task RunAsync(Func<QueryGate, QueryEngine, Task> run)
    {
        var memory = new QueryMemory(_options.MaxTotalBytes);
        using var metrics = new QueryMetrics(memory, "WarmUp"); // a meter that is not exported
        using var log = new QueryLog(_files, _options.LogFile, NullLogger<QueryLog>.Instance);
        using var active = new ActiveQueries(_options, memory, _files, _time, NullLogger<ActiveQueries>.Instance);
        var recorder = new QueryRecorder(_options, metrics, log, NullLogger<QueryRecorder>.Instance);
        using var gate = new QueryGate(_options, active, recorder, _time, new ThreadClock());
        using StandaloneSeries series = CreateSeries();
        await run(gate, new QueryEngine(new UnchangingSource(series), _options.ToEngineOptions(memory), _time));
    }

    private async Task RunAllAsync(QueryGate gate, QueryEngine engine)
    {
        await RangeAsync(gate, engine, "m", ManySteps);
        await RangeAsync(gate, engine, "sum by (job) (rate(m[1m]))", ManySteps);
        await RunCommonAsync(gate, engine);
        foreach (string query in Queries)
        {
            await RangeAsync(gate, engine, query, FewSteps);
            await InstantAsync(gate, engine, query);
        }
    }

    private async Task RepeatCommonAsync(QueryGate gate, QueryEngine engine, CancellationToken cancellationToken)
    {
        for (int repetition = 0; repetition < Repetitions; repetition++)
        {
            await Task.Delay(TieringDelay, _time, cancellationToken);
            await RunCommonAsync(gate, engine);
        }
    }

    private async Task RunCommonAsync(QueryGate gate, QueryEngine engine)
    {
        foreach (string query in CommonQueries.Append(Refreshed))
        {
            await RangeAsync(gate, engine, query, DashboardSteps, stepsBack: 1);
            await RangeAsync(gate, engine, query, DashboardSteps);
            await InstantAsync(gate, engine, query);
        }
    }

    private Task InstantAsync(QueryGate gate, QueryEngine engine, string query) =>
        RunQueryAsync(gate, query, EndMs, 0, (parameters, running) => engine.Instant(query, EndMs, parameters, running.Stop), _stopping.Token);

    private Task RangeAsync(QueryGate gate, QueryEngine engine, string query, int steps, int stepsBack = 0)
    {
        long stepMs = Samples * 5_000L / steps, endMs = EndMs - (stepsBack * stepMs), startMs = endMs - ((steps - 1) * stepMs);
        return RunQueryAsync(
            gate, query, startMs, stepMs, (parameters, running) => engine.Range(query, startMs, endMs, stepMs, parameters, running.Stop), _stopping.Token);
    }
}
