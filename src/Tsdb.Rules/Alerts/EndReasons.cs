namespace Tsdb.Rules;

/// <summary>The annotation of an alert that has ended without a recovery. Alertmanager's API has only one status for both.</summary>
internal static class EndReasons
{
    public const string Annotation = "end_reason";
    public const string NoData = "no data has arrived since the outage";
    public const string NoRule = "its rule was changed or deleted";
    public const string Relabeled = "its external labels or its relabeling have changed";

    public static Dictionary<string, string> With(IReadOnlyDictionary<string, string> annotations, string reason) => new(annotations) { [Annotation] = reason };
}
