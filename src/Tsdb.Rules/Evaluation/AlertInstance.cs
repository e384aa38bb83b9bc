using Tsdb.Model.Labels;

namespace Tsdb.Rules.Evaluation;

/// <summary>One sample of an alerting rule's result, with its templates expanded.</summary>
/// <param name="Labels">The labels of the alert.</param>
/// <param name="Annotations">Its annotations.</param>
/// <param name="Value">The value of the sample.</param>
/// <param name="AnnotationBytes">The memory of the annotations; 0 if all alerts of the rule share them.</param>
internal sealed record AlertInstance(LabelSet Labels, IReadOnlyDictionary<string, string> Annotations, double Value, long AnnotationBytes = 0)
{
    /// <summary>For a row of SQL, the labels that identify it. Null for PromQL, and for a stored alert that its rule has not produced yet.</summary>
    public LabelSet? Keys { get; init; }

    /// <summary>The labels that the alert had so far, if it is pending and they have changed.</summary>
    public LabelSet? FormerLabels { get; init; }

    /// <summary>Estimates the memory of an alert without annotations: its state, its entry in the status, and its two series with their labels.</summary>
    public static long BytesOf(LabelSet labels) => 900 + (3L * labels.Canonical.Length);
}
