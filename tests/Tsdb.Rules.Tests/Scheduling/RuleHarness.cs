using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;
using Tsdb.Testing.Files;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>Groups with an interval of a minute on a real database, with a host that a test controls.</summary>
internal sealed class RuleHarness : IRuleHost, IAlertSink, IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly InMemoryFileSystem _files = new();
    private readonly TimeSeriesDatabase _db;
    private readonly ConcurrentQueue<AlertNotification> _sent = [];
    private RuleScheduler? _scheduler;
    private RuleGroup[] _groups = [];
    private int _alertSeriesRead;
    private volatile bool _isAssigned = true;
    private volatile Thread? _observer; // sees the group as assigned, so that its snapshot includes it

    private RuleHarness() => _db = new TimeSeriesDatabase(new TimeSeriesDatabaseOptions { FileSystem = _files });

    public IAppender Appender => _db.Appender;

    public Storage.TenantStore Tenant => _db.Tenant;

    public bool MayResolveRestored { get; set; } = true;

    /// <summary>Takes effect at the next restart, as do the next three.</summary>
    public TimeSpan CatchUpDelay { get; set; }

    public bool ResolvesRemoved { get; set; }

    public bool HasWebhook { get; set; }

    public AlertMemory Memory { get; set; } = new(long.MaxValue, "");

    public LabelSet ExternalLabels { get; set; } = LabelSet.Empty;

    /// <summary>Queries that contain this text fail as during a failover.</summary>
    public string? Unavailable { get; set; }

    /// <summary>What those queries throw.</summary>
    public Exception Outage { get; set; } = new UnavailableException("There is no primary.", TimeSpan.FromSeconds(1));

    /// <summary>The series of stored alerts that the rules have read.</summary>
    public int AlertSeriesRead => Volatile.Read(ref _alertSeriesRead);

    public DateTimeOffset Now => _time.GetUtcNow();

    public GroupStatus Status => _scheduler!.Snapshot().Single();

    public Alert[] Alerts => [.. _scheduler!.Snapshot().SelectMany(group => group.Rules).SelectMany(rule => rule.Status.Alerts)];

    /// <summary>Starts at a time of the group's grid.</summary>
    public static Task<RuleHarness> StartAsync(string rules, string type = "prometheus") => StartAsync([Group(rules, type)]);

    /// <summary>Starts with a group in each file, all on one grid.</summary>
    public static Task<RuleHarness> StartAlignedAsync((string File, string Rules)[] files) => StartAsync(Aligned(files));

    public static async Task UntilAsync(Func<bool> condition)
    {
        for (long start = Stopwatch.GetTimestamp(); !condition(); await Task.Delay(1))
        {
            Assert.That(Stopwatch.GetElapsedTime(start), Is.LessThan(TimeSpan.FromMinutes(1)), "The condition never held.");
        }
    }

    /// <summary>Stops, lets minutes pass while the series keep these values, and starts again.</summary>
    public async Task RestartAsync(int minutes, params (string Id, double Value)[] values)
    {
        await StopAsync();
        for (int minute = 0; minute < minutes; minute++)
        {
            Advance(values);
        }

        _scheduler = new RuleScheduler(new RuleEnvironment(this)
        {
            Time = _time,
            Sink = this,
            CatchUpDelay = CatchUpDelay,
            ResolvesRemoved = ResolvesRemoved,
            HasWebhook = HasWebhook,
            Memory = Memory,
        });
        _scheduler.Replace(_groups, ExternalLabels);
        await UntilAsync(() => Unavailable is not null || IsActive());
    }

    public async Task StopAsync()
    {
        await (_scheduler?.DisposeAsync() ?? default);
        _scheduler = null;
    }

    /// <summary>Replaces the groups of <see cref="StartAlignedAsync"/>.</summary>
    public async Task LoadAsync(params (string File, string Rules)[] files)
    {
        _groups = Aligned(files);
        _scheduler?.Replace(_groups, ExternalLabels);
        await UntilAsync(() => _scheduler is null || IsActive());
    }

    public bool IsActive() => _scheduler!.Snapshot() is [_, ..] groups && groups.All(group => group.IsActive);

    public void Write(LabelSet series, double value, int minutesAhead = 0) => _db.Write(series, Now.AddMinutes(minutesAhead), value);

    public void WriteLine(string line, int minutesAhead) =>
        _db.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes($"{line} {Now.AddMinutes(minutesAhead).ToUnixTimeMilliseconds()}000000"));

    public void Assign() => _isAssigned = true;

    public Task UnassignAsync()
    {
        _isAssigned = false;
        return TickUntilAsync(() =>
        {
            _observer = Thread.CurrentThread;
            bool isDropped = Status is { IsActive: false } && Alerts is [];
            _observer = null;
            return isDropped;
        });
    }

    public void Replace(string? rules) => _scheduler!.Replace(_groups = rules is null ? [] : [Group(rules)], ExternalLabels);

    /// <summary>Writes <c>m{id}</c> at the next minute and goes there. NaN ends a series.</summary>
    public void Advance(params (string Id, double Value)[] values)
    {
        foreach ((string id, double value) in values)
        {
            _db.Write(LabelSet.OfMetric("m", ("id", id)), Now.AddMinutes(1), double.IsNaN(value) ? StalenessMarker.Value : value);
        }

        _time.Advance(TimeSpan.FromMinutes(1));
    }

    /// <summary>Advances, and waits for the evaluation.</summary>
    public async Task StepAsync(params (string Id, double Value)[] values)
    {
        Advance(values);
        await UntilAsync(() => _scheduler!.Snapshot().All(group => group.Statistics.LastEvaluation == Now));
    }

    /// <summary>Waits for something that the poll of each second starts.</summary>
    /// <remarks>One poll may not suffice, since it starts no catch-up while an earlier one runs or waits for its retry. So they go on in real time.</remarks>
    public Task TickUntilAsync(Func<bool> condition)
    {
        (long start, int ticks) = (Stopwatch.GetTimestamp(), 0);
        return UntilAsync(() =>
        {
            if (Stopwatch.GetElapsedTime(start).TotalSeconds >= ticks)
            {
                ticks++;
                _time.Advance(TimeSpan.FromSeconds(1));
            }

            return condition();
        });
    }

    /// <summary>Returns the notifications since the last call, after waiting for a number of them.</summary>
    public async Task<AlertNotification[]> SentAsync(int atLeast = 0)
    {
        await UntilAsync(() => _sent.Count >= atLeast);
        AlertNotification[] sent = [.. _sent.OrderBy(alert => alert.Labels)];
        _sent.Clear();
        return sent;
    }

    public string Query(string query, int minutesAgo = 0)
    {
        using QueryResult result = _db.Query(query, Now.AddMinutes(-minutesAgo));
        return string.Join("; ", result.Series.Select(series => $"{series.Labels} {string.Join(' ', series.Select(point => point.Value))}"));
    }

    /// <summary>Opens what a power loss would leave now.</summary>
    public Task<TimeSeriesDatabase> OpenAfterPowerLossAsync() => TimeSeriesDatabase.OpenAsync("data", new() { FileSystem = _files.Crash() });

    public bool IsAssigned(RuleGroup group) => _isAssigned || _observer == Thread.CurrentThread;

    public Task<T> RunAsync<T>(string query, long timestampMs, bool isBackground, Func<QuerySlot, T> work, CancellationToken cancellationToken) =>
        Task.FromResult(work(new QuerySlot(Evaluate, QueryParameters.Default, cancellationToken) { Tables = _db }));

    public ValueTask SendAsync(IReadOnlyList<AlertNotification> alerts, CancellationToken cancellationToken)
    {
        alerts.ToList().ForEach(_sent.Enqueue);
        return default;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _db.DisposeAsync();
    }

    public static async Task<RuleHarness> StartAsync(RuleGroup[] groups)
    {
        var harness = new RuleHarness { _groups = groups };
        await harness._db.StartAsync(default);
        harness._time.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(new EvaluationGrid(groups[0]).After(harness.Now.ToUnixTimeMilliseconds())));
        await harness.RestartAsync(0);
        return harness;
    }

    private static RuleGroup Group(string rules, string type = "prometheus") =>
        RuleGroups.Parse($"groups: [{{name: g, type: {type}, rules: [{rules}]}}]").Groups[0];

    private static RuleGroup[] Aligned((string File, string Rules)[] files) =>
        [.. files.Select(one => Group(one.Rules) with { File = one.File, IsAligned = true })];

    private QueryResult Evaluate(string query, long timestampMs, QueryParameters parameters, CancellationToken cancellationToken)
    {
        QueryResult result = Unavailable is { } text && query.Contains(text, StringComparison.Ordinal)
            ? throw Outage
            : _db.Query(query, timestampMs, parameters, cancellationToken);
        Interlocked.Add(ref _alertSeriesRead, query.Contains(AlertSeries.Alerts, StringComparison.Ordinal) ? result.Series.Count : 0);
        return result;
    }
}
