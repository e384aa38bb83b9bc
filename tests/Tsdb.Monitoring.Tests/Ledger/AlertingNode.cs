using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.Ledger;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Sources;
using Tsdb.Monitoring.Tests.Silences;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;
using Tsdb.Rules.Yaml;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Monitoring.Tests.Ledger;

/// <summary>The rules, the ledger and the webhook of one process, on a real database and a fake clock.</summary>
internal sealed class AlertingNode : IAsyncDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stop = new();
    private readonly Meter _meter = new("test");
    private readonly InMemoryFileSystem _files;
    private readonly FakeTimeProvider _time;
    private readonly Notifier _notifier;
    private readonly RuleScheduler _scheduler;
    private readonly Task _reviewing;
    private volatile bool _isAlive = true;

    private AlertingNode(TimeSeriesDatabase database, InMemoryFileSystem files, FakeTimeProvider time, string? url, LabelSet externalLabels)
    {
        (Database, _files, _time) = (database, files, time);
        var services = new MonitoringServices(files, time, NullLoggerFactory.Instance, _meter, "test");
        WebhookOptions[] webhooks = url is null
            ? []
            : [new("hook", WebhookConfig.Parse(url), [""], TimeSpan.Zero, TimeSpan.FromHours(4), () => "http://localhost") { Timeout = TimeSpan.FromDays(7) }];
        _notifier = new Notifier(services, [], webhooks.Select(one => one with { Silences = Silences }));
        _notifier.Apply(AlertingConfig.Read(YamlValue.Parse("{}", "f.yml"), new ConfigSource(files, Path.GetFullPath("/"))), externalLabels);
        var ledger = new AlertLedger(services, _notifier, new LedgerOptions(null, TenantId.Default)
        {
            State = () => State,
            IsResponsible = () => _isAlive,
            Silences = Silences,
        });
        _scheduler = new RuleScheduler(new RuleEnvironment(new DatabaseRuleHost(database))
        {
            Time = time,
            Sink = ledger,
            Inherited = ledger.Inherited,
            HasWebhook = url is not null,
            CatchUp = TimeSpan.Zero,
        });
        _reviewing = ledger.RunAsync(_scheduler, _stop.Token);
    }

    public TimeSeriesDatabase Database { get; }

    public SettableSilences Silences { get; } = new();

    public StateLog State => Database.Storage.Stored.State;

    public IEnumerable<Alert> Alerts => _scheduler.Snapshot().SelectMany(group => group.Rules).SelectMany(rule => rule.Status.Alerts);

    public static async Task<AlertingNode> StartAsync(InMemoryFileSystem files, FakeTimeProvider time, string? url, LabelSet? externalLabels = null) =>
        new(await TimeSeriesDatabase.OpenAsync("data", new() { FileSystem = files }), files, time, url, externalLabels ?? LabelSet.Empty);

    /// <summary>Replaces the rules: a group in each file.</summary>
    public Task LoadAsync(params IEnumerable<(string File, string Rules)> files)
    {
        IEnumerable<RuleGroup> groups =
            from one in files
            select RuleGroups.Parse($"groups: [{{name: g, rules: [{one.Rules}]}}]").Groups[0] with { File = one.File, IsAligned = true, Interval = Interval };
        _scheduler.Replace(groups, LabelSet.Empty);
        return UntilAsync(() => _scheduler.Snapshot().All(group => group.IsActive));
    }

    /// <summary>Writes <c>m{id}</c> at the next evaluation, and waits for that.</summary>
    public async Task StepAsync(params IEnumerable<KeyValuePair<string, int>> values)
    {
        foreach ((string id, int value) in values)
        {
            Database.Write(LabelSet.OfMetric("m", ("id", id)), _time.GetUtcNow() + Interval, value);
        }

        await Database.SyncAsync();
        _time.Advance(Interval);
        await UntilAsync(() => _scheduler.Snapshot().All(group => group.Statistics.LastEvaluation == _time.GetUtcNow()));
        await Task.Delay(1); // gives the ledger and the webhook a turn; no assertion relies on that
    }

    /// <summary>Stops, and returns its disk. After a crash that has only what was durable, and nothing more is sent.</summary>
    public async Task<InMemoryFileSystem> StopAsync(bool isCrash)
    {
        _isAlive = !isCrash;
        InMemoryFileSystem files = isCrash ? _files.Crash() : _files;
        await DisposeAsync();
        return files;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _reviewing;
        await _scheduler.DisposeAsync();
        await _notifier.DisposeAsync();
        await Database.DisposeAsync();
        _meter.Dispose();
        _stop.Dispose();
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        for (long start = Stopwatch.GetTimestamp(); !condition(); await Task.Delay(1))
        {
            Assert.That(Stopwatch.GetElapsedTime(start), Is.LessThan(Eventually.MaxWait), "The condition never held.");
        }
    }
}
