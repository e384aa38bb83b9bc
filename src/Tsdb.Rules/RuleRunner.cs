using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Scheduling;

namespace Tsdb.Rules;

/// <summary>Evaluates recording and alerting rules on a database until it is disposed. Safe for concurrent use.</summary>
/// <remarks>Dispose it before the database. The state of the alerts is stored in series, so a later runner with the same rules continues them.</remarks>
public sealed class RuleRunner : IAsyncDisposable
{
    private readonly Meter _meter = new(TimeSeriesDatabase.TelemetryName);
    private readonly Lock _gate = new();
    private readonly TimeSeriesDatabase _database;
    private readonly RuleRunnerOptions _options;
    private readonly (TimeSpan Interval, TimeSpan QueryOffset, LabelSet ExternalLabels) _defaults;
    private RuleGroups _groups; // guarded by _gate
    private volatile RuleScheduler? _scheduler; // set under _gate; null until started

    /// <summary>Creates a runner that has not started, because a host resolves its services before it opens the database.</summary>
    internal RuleRunner(TimeSeriesDatabase database, RuleGroups groups, RuleRunnerOptions options)
    {
        options.Validate();
        (_database, _groups, _options, _defaults) = (database, groups, options, (options.EvaluationInterval, options.QueryOffset, options.ExternalLabels));
    }

    /// <summary>A snapshot of the pending and firing alerts.</summary>
    public IReadOnlyList<Alert> Alerts => [.. (_scheduler?.Snapshot() ?? []).SelectMany(group => group.Rules).SelectMany(rule => rule.Status.Alerts)];

    /// <summary>Replaces all groups. An alert continues with whichever rule produces it, and is resolved if its rule is gone.</summary>
    /// <exception cref="ObjectDisposedException">The runner is disposed.</exception>
    public void Replace(RuleGroups groups)
    {
        ArgumentNullException.ThrowIfNull(groups);
        lock (_gate)
        {
            _groups = groups;
            _scheduler?.Replace(groups.Groups.Select(group => group.WithDefaults(_defaults.Interval, _defaults.QueryOffset)), _defaults.ExternalLabels);
        }
    }

    /// <summary>Stops evaluating, without resolving alerts.</summary>
    public ValueTask DisposeAsync()
    {
        _meter.Dispose();
        return _scheduler?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    internal void Start()
    {
        TimeSeriesDatabaseOptions database = _database.Open.Options;
        var scheduler = new RuleScheduler(new RuleEnvironment(new DatabaseRuleHost(_database))
        {
            Sink = _options.AlertSink,
            ResolvesRemoved = true,
            Memory = new AlertMemory(database.Query.Memory.MaxBytes, "setting Query.Memory"),
            ExternalUrl = _options.ExternalUrl?.OriginalString ?? "",
            ResendDelay = _options.ResendDelay,
            OutageTolerance = _options.OutageTolerance,
            CatchUp = _options.CatchUp,
            CatchUpDelay = _options.CatchUpDelay,
            Lookback = database.Query.Lookback,
            Time = database.TimeProvider,
            Logger = database.LoggerFactory.CreateLogger<RuleRunner>(),
        });
        RuleMetrics.Observe(_meter, () => scheduler.Snapshot().Select(status => ((string?)null, status)));
        lock (_gate)
        {
            _scheduler = scheduler;
            Replace(_groups);
        }
    }
}
