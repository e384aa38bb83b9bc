namespace Tsdb.Rules.Evaluation;

/// <summary>An alert that is pending, firing, recently resolved or a candidate. Owned by an <see cref="AlertingState"/>.</summary>
internal sealed class TrackedAlert(AlertInstance instance, long activeAtMs)
{
    /// <summary>Its last sample.</summary>
    public AlertInstance Instance { get; set; } = instance;

    public long ActiveAtMs => activeAtMs;

    public long? FiredAtMs { get; set; }

    public long? KeepFiringSinceMs { get; set; }

    public long? ResolvedAtMs { get; set; }

    public long? LastSentMs { get; set; }

    /// <summary>When its last outage ended, and how long that was: of the process, the data or the disk. Null if it has had none.</summary>
    public (long AtMs, long OutageMs)? Restored { get; set; }

    /// <summary>The <see cref="Files.Rule.Link"/> of the expression that last produced it; null if that is not known.</summary>
    public string? Link { get; set; }

    /// <summary>What its rule found when it last missed the restored alert.</summary>
    public InputState Inputs { get; set; }

    /// <summary>True for a stored alert that the rule has not produced yet. It is neither listed, sent nor written.</summary>
    public bool IsCandidate { get; set; }

    /// <summary>Its estimated memory.</summary>
    public long Bytes => AlertInstance.BytesOf(Instance.Labels) + Instance.AnnotationBytes;

    /// <summary>Its series of <c>ALERTS_FOR_STATE</c>, and that of <c>ALERTS</c> for a state; null until written.</summary>
    public (AlertState State, OutputSeries Alerts, OutputSeries ForState)? Series { get; set; }

    public AlertState State => IsCandidate || ResolvedAtMs is not null ? AlertState.Inactive : FiredAtMs is null ? AlertState.Pending : AlertState.Firing;
}
