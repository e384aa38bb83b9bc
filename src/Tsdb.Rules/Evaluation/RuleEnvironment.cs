using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tsdb.Rules.Evaluation;

/// <summary>What the rule groups of one tenant share.</summary>
/// <param name="Host">Their data.</param>
internal sealed record RuleEnvironment(IRuleHost Host)
{
    /// <summary>Receives the notifications; null to send none.</summary>
    public IAlertSink? Sink { get; init; }

    /// <summary>True to resolve the alerts of a removed rule, for a sink that does not let them expire as an Alertmanager does.</summary>
    public bool ResolvesRemoved { get; init; }

    /// <summary>True if the sink has a webhook, which may be owed resolutions that an earlier release stored as series.</summary>
    public bool HasWebhook { get; init; }

    /// <summary>Returns the alerts of a rule that were firing before this process took over, however long ago. Null if they are not kept.</summary>
    public Func<Files.Rule, IEnumerable<AlertNotification>>? Inherited { get; init; }

    /// <summary>Limits the memory of the alerts.</summary>
    public AlertMemory Memory { get; init; } = new(long.MaxValue, "no limit");

    /// <summary>The base of generator URLs, and <c>$externalURL</c>.</summary>
    public string ExternalUrl { get; init; } = "";

    /// <summary>The time between repeats of an alert.</summary>
    public TimeSpan ResendDelay { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The age of the oldest alert state that is restored.</summary>
    public TimeSpan OutageTolerance { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How far back missed evaluations are backfilled; zero for never.</summary>
    public TimeSpan CatchUp { get; init; } = TimeSpan.FromHours(6);

    /// <summary>How long catch-up waits for late samples.</summary>
    public TimeSpan CatchUpDelay { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The lookback delta of the host's queries.</summary>
    public TimeSpan Lookback { get; init; } = TimeSpan.FromMinutes(5);

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The series that the rules write.</summary>
    public RuleOutputs Outputs { get; init; } = new();

    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();
}
