using System.Collections.Concurrent;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Ledger;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Ruler;
using Tsdb.Server.Tenants;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;
using static Tsdb.Server.Monitoring.AlertingService;

namespace Tsdb.Server.Monitoring;

/// <summary>Runs the groups of the rule files and of the ruler API, with one scheduler per tenant. Safe for concurrent use.</summary>
internal sealed partial class RuleService(
    MonitoringServices services, ServerOptions options, RuleStore store, TenantTable tenants, TenantDatabases databases, WorkAssignment assignment,
    ScrapeService scraping, AlertingService alerting, ExternalUrl externalUrl, QueryGate gate, IClusterHost cluster, DatabaseHost host,
    ILogger<RuleService> logger) : IMonitoringPart
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new(); // guards the fields below, except reads of _tenants and of their parsed groups
    private readonly ConcurrentDictionary<string, TenantRules> _tenants = [];
    private readonly AlertMemory _memory = new(options.Query.Engine.Memory.MaxBytes, $"setting {QuerySettings.MaxTotalBytes.Key}");
    private readonly CancellationTokenSource _stop = new();
    private LoadedConfig? _config;
    private Task _refreshing = Task.CompletedTask;
    private bool _isDisposed;
    private volatile bool _hasReadStore; // in the last attempt

    /// <inheritdoc/>
    public void Apply(LoadedConfig config)
    {
        lock (_gate)
        {
            if (_config is null)
            {
                RuleMetrics.Observe(
                    services.Meter, () => _tenants.SelectMany(one => one.Value.Scheduler.Snapshot().Select(group => (LabelOf(one.Key), group))));
                _refreshing = options.Monitoring.HasRulesApi && cluster.HasSamples ? Task.Run(RefreshAsync) : Task.CompletedTask;
            }

            _config = config;
            Update();
        }
    }

    /// <summary>Passes the changes of the store to the schedulers.</summary>
    public void Update()
    {
        lock (_gate)
        {
            if (_config is not { } config || _isDisposed)
            {
                return;
            }

            var stored = store.Current;

            // A tenant without rules may still owe its webhooks the end of an alert.
            IEnumerable<string> others = alerting.TenantsWithWebhooks.Union(config.RuleGroups.Count > 0 ? [options.Monitoring.Tenant] : []);
            foreach (string name in stored.Keys.Union(_tenants.Keys).Union(others))
            {
                TenantRules rules = _tenants.GetOrAdd(name, Create);
                (LoadedConfig, StoredGroup[], TimeSpan) inputs = (config, stored.GetValueOrDefault(name, []), MinIntervalOf(tenants.Find(name)));
                if (rules.Inputs != inputs)
                {
                    Replace(name, rules, inputs);
                }
            }
        }
    }

    /// <summary>Returns the groups of a tenant that this node evaluates.</summary>
    public IReadOnlyList<GroupStatus> Snapshot(Tenant tenant) => _tenants.GetValueOrDefault(tenant.Name)?.Scheduler.Snapshot() ?? [];

    /// <summary>Returns the groups that a tenant has from rule files.</summary>
    public IReadOnlyList<RuleGroup> FileGroupsOf(string tenant) => (tenant == options.Monitoring.Tenant ? Volatile.Read(ref _config)?.RuleGroups : null) ?? [];

    /// <summary>Returns the valid groups of a tenant, whichever node evaluates them.</summary>
    public IEnumerable<RuleGroup> GroupsOf(string tenant) =>
        FileGroupsOf(tenant).Concat(_tenants.GetValueOrDefault(tenant)?.Parsed.Values.OfType<RuleGroup>() ?? []);

    /// <summary>Returns a group of the ruler API as it was parsed; null if it is invalid, or not yet passed to its scheduler.</summary>
    public RuleGroup? Find(StoredGroup stored) => _tenants.GetValueOrDefault(stored.Tenant)?.Parsed.GetValueOrDefault(stored);

    /// <summary>Returns the limit <c>rule_interval</c> of a tenant; zero if it has none.</summary>
    public static TimeSpan MinIntervalOf(Tenant? tenant) => TimeSpan.FromSeconds(tenant?.Limits.GetValueOrDefault(TenantLimit.RuleInterval) ?? 0);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
        }

        await _stop.CancelAsync();
        await _refreshing;
        await Task.WhenAll(_tenants.Values.Select(rules => rules.Reviewing));
        await Task.WhenAll(_tenants.Values.Select(rules => rules.Scheduler.DisposeAsync().AsTask()));
        _stop.Dispose();
    }

    private TenantRules Create(string tenant)
    {
        var ledger = new AlertLedger(services, alerting.Notifier, new LedgerOptions(LabelOf(tenant), TenantId.OfName(tenant))
        {
            State = () => host.IsReady && cluster.EvaluatedShards is not null ? host.Database.Storage.Stored.State : null,
            IsResponsible = () => cluster.IsCurrent && cluster.EvaluatedShards is not null,
            Silences = alerting.Silences,
            KnowsAllRules = () => !options.Monitoring.HasRulesApi || _hasReadStore,
        });
        var ruleHost = new ServerRuleHost(tenant, databases, assignment, scraping, gate) { AlertsOnPartial = options.Query.Engine.AllowPartialResults };
        var scheduler = new RuleScheduler(EnvironmentOf(tenant, ruleHost, ledger));
        return new TenantRules(scheduler, ledger.RunAsync(scheduler, _stop.Token));
    }

    private RuleEnvironment EnvironmentOf(string tenant, IRuleHost ruleHost, AlertLedger ledger) => new(ruleHost)
    {
        Sink = new FencedAlertSink(ledger, cluster),
        Inherited = ledger.Inherited,
        HasWebhook = alerting.Notifier.WebhooksOf(LabelOf(tenant)).Length > 0,
        Memory = _memory.Share(
            () => tenants.Find(tenant)?.QueryMemory?.MaxBytes, LabelOf(tenant) is null ? null : $"limit {TenantLimit.QueryBytes.Name}, {_memory.Setting}"),
        ExternalUrl = externalUrl.Text,
        ResendDelay = options.Monitoring.ResendDelay,
        OutageTolerance = options.Monitoring.OutageTolerance,
        CatchUp = options.Monitoring.CatchUp,
        CatchUpDelay = options.Monitoring.CatchUpDelay,
        Lookback = options.Query.Engine.Lookback,
        Time = services.Time,
        Logger = services.Logging.CreateLogger(LabelOf(tenant) is null ? "Tsdb.Rules" : $"Tsdb.Rules.{tenant}"),
    };

    private void Replace(string tenant, TenantRules rules, (LoadedConfig Config, StoredGroup[] Stored, TimeSpan MinInterval) inputs)
    {
        StoredGroup[] before = rules.Inputs?.Stored ?? [];
        bool hasSameSettings = rules.Inputs == inputs with { Stored = before };
        rules.Inputs = inputs;
        Range changed = DifferenceOf(before, inputs.Stored);
        StoredGroup[] added = inputs.Stored[changed];
        foreach (StoredGroup removed in before[changed].Except(added))
        {
            rules.Parsed.TryRemove(removed, out _);
        }

        IReadOnlyList<RuleGroup> fromFiles = FileGroupsOf(tenant);
        RuleGroup[] groups = [.. Evaluated(added)];

        // An invalid group, or one with the key of another, is not in the scheduler, so that the positions differ.
        bool hasSamePositions = rules.Scheduler.Count == fromFiles.Count + before.Length;
        if (!hasSameSettings || !hasSamePositions || !rules.Scheduler.TryReplace((fromFiles.Count + changed.Start.Value)..changed.End, groups))
        {
            rules.Scheduler.Replace(fromFiles.Concat(Evaluated(inputs.Stored)), inputs.Config.Main.ExternalLabels);
        }

        IEnumerable<RuleGroup> Evaluated(StoredGroup[] some) =>
            from stored in some
            let parsed = rules.Parsed.GetOrAdd(stored, Parse)?.WithDefaults(inputs.Config.Main.EvaluationInterval, inputs.Config.Main.QueryOffset)
            where parsed is not null
            select parsed.Interval < inputs.MinInterval ? parsed with { Interval = inputs.MinInterval } : parsed;
    }

    // Returns what lies between the common start and the common end. The range applies to both arrays.
    private static Range DifferenceOf(StoredGroup[] before, StoredGroup[] after)
    {
        int start = before.AsSpan().CommonPrefixLength(after);
        int end = 0;
        while (start + end < Math.Min(before.Length, after.Length) && before[^(end + 1)] == after[^(end + 1)])
        {
            end++;
        }

        return start..^end;
    }

    // A group that was valid can become invalid when a feature of PromQL is disabled.
    private RuleGroup? Parse(StoredGroup stored)
    {
        var reader = new RuleFileReader(stored.Namespace, options.Query.Engine.Features);
        RuleGroup? group = reader.ReadGroup(stored.Yaml, stored.Tenant);
        foreach (string error in reader.Errors)
        {
            LogInvalid(logger, stored.Name, stored.Tenant, error);
        }

        return reader.Errors.Count == 0 && group is not null ? group with { Version = RuleStore.VersionOf(stored) } : null;
    }

    private Task RefreshAsync()
    {
        string? lastFailure = null;
        return new BackgroundLoop("rule_groups", RefreshInterval, services.Time).RunAsync(
            async () =>
            {
                await store.RefreshAsync(_stop.Token);
                Update();
                (_hasReadStore, lastFailure) = (true, null);
            },
            failure =>
            {
                _hasReadStore = false;
                if (failure.Message != lastFailure)
                {
                    LogNotRefreshed(logger, lastFailure = failure.Message);
                }
            },
            _stop.Token);
    }

    [LoggerMessage(1, LogLevel.Error, "Rule group {Group} of tenant {Tenant} is not evaluated: {Reason}")]
    private static partial void LogInvalid(ILogger logger, string group, string tenant, string reason);

    [LoggerMessage(2, LogLevel.Warning, "Cannot read the groups of the ruler API; the known ones keep running: {Reason}")]
    private static partial void LogNotRefreshed(ILogger logger, string reason);

    private sealed class TenantRules(RuleScheduler scheduler, Task reviewing)
    {
        public RuleScheduler Scheduler => scheduler;

        public Task Reviewing => reviewing;

        public (LoadedConfig Config, StoredGroup[] Stored, TimeSpan MinInterval)? Inputs { get; set; }

        public ConcurrentDictionary<StoredGroup, RuleGroup?> Parsed { get; } = [];
    }
}
