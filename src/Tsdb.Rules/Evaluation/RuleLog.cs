using Microsoft.Extensions.Logging;

namespace Tsdb.Rules.Evaluation;

/// <summary>The log messages of rule evaluation.</summary>
internal static partial class RuleLog
{
    [LoggerMessage(LogLevel.Warning, "Rule {Rule} of group {Group} failed: {Reason}")]
    public static partial void RuleFailed(this ILogger logger, string group, string rule, string reason);

    [LoggerMessage(LogLevel.Warning, "Rule {Rule} of group {Group}: {Warning}")]
    public static partial void RuleMisses(this ILogger logger, string group, string rule, string warning);

    [LoggerMessage(LogLevel.Warning, "The alerts of rule {Rule} of group {Group} could not be sent.")]
    public static partial void SinkFailed(this ILogger logger, Exception error, string group, string rule);

    [LoggerMessage(LogLevel.Warning, "Rule group {Group} could not {Action}: {Reason}")]
    public static partial void GroupFailed(this ILogger logger, string group, string action, string reason);

    [LoggerMessage(LogLevel.Information, "Rule group {Group} restored {Count} alerts.")]
    public static partial void Restored(this ILogger logger, string group, int count);

    [LoggerMessage(LogLevel.Information, "Backfilled {Count} missed evaluations of recording rules.")]
    public static partial void CaughtUp(this ILogger logger, int count);
}
