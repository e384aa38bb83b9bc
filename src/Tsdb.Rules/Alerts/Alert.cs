using Tsdb.Model.Labels;

namespace Tsdb.Rules;

/// <summary>An alert, as of the last evaluation of its rule. Immutable.</summary>
public sealed class Alert
{
    internal Alert(LabelSet labels, IReadOnlyDictionary<string, string> annotations, AlertState state, double value, long activeAtMs, long? keepFiringSinceMs)
    {
        (Labels, Annotations, State, Value) = (labels, annotations, state, value);
        ActiveAt = DateTimeOffset.FromUnixTimeMilliseconds(activeAtMs);
        KeepFiringSince = keepFiringSinceMs is { } since ? DateTimeOffset.FromUnixTimeMilliseconds(since) : null;
    }

    /// <summary>The labels that identify it, including <c>alertname</c>.</summary>
    public LabelSet Labels { get; }

    /// <summary>The expanded annotations.</summary>
    public IReadOnlyDictionary<string, string> Annotations { get; }

    /// <summary>Pending or firing.</summary>
    public AlertState State { get; }

    /// <summary>The last value of the expression; 0 for a histogram.</summary>
    public double Value { get; }

    /// <summary>The first evaluation at which its condition held.</summary>
    public DateTimeOffset ActiveAt { get; }

    /// <summary>The first evaluation without its condition, while <c>keep_firing_for</c> keeps it firing; otherwise null.</summary>
    public DateTimeOffset? KeepFiringSince { get; }

    /// <summary>When it began to fire; null while it is pending.</summary>
    internal DateTimeOffset? FiredAt { get; init; }
}
