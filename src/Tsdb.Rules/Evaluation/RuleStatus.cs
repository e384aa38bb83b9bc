namespace Tsdb.Rules.Evaluation;

/// <summary>The outcome of a rule's last evaluation.</summary>
/// <param name="LastEvaluation">When it started; null before the first.</param>
/// <param name="Duration">How long it took.</param>
/// <param name="Error">Why it failed; null if it did not.</param>
/// <param name="Alerts">The pending and firing alerts.</param>
internal sealed record RuleStatus(DateTimeOffset? LastEvaluation, TimeSpan Duration, string? Error, IReadOnlyList<Alert> Alerts)
{
    /// <summary>True if an alerting rule has had a partial result.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Why its result is probably not what was meant; null if nothing suggests that.</summary>
    public string? Warning { get; init; }

    public static RuleStatus Unknown { get; } = new(null, default, null, []);
}
