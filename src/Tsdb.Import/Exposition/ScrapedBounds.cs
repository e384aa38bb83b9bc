using Tsdb.Model.Labels;

namespace Tsdb.Import.Exposition;

/// <summary>Spells bucket bounds and quantiles as a scrape does, where the type of the metric is not known.</summary>
internal static class ScrapedBounds
{
    /// <summary>The label of a summary's quantiles.</summary>
    public const string Quantile = "quantile";

    /// <summary>Returns the value of a bound; null if it is not a finite number.</summary>
    public static double? NumberOf(string text) =>
        ExpositionText.TryReadNumber(System.Text.Encoding.UTF8.GetBytes(text), out double number) && double.IsFinite(number) ? number : null;

    /// <summary>Returns <c>1.0</c> for <c>1</c> or <c>1e0</c>. Other text than numbers is unchanged.</summary>
    public static string Normalize(string text) => System.Text.Encoding.UTF8.GetString(ExpositionText.NormalizeBound(System.Text.Encoding.UTF8.GetBytes(text)));

    /// <summary>Returns the value that a label has if the metric is scraped, or is recorded from scraped ones.</summary>
    public static string Spell(string metric, string label, string value)
    {
        // A rule that records a percentile sets a label such as quantile="0.50" itself, and continues to do so.
        bool isRecorded = metric.Contains(':', StringComparison.Ordinal);
        bool isBound = label switch
        {
            LabelNames.BucketUpperBound => isRecorded || metric.Contains("_bucket", StringComparison.Ordinal),
            Quantile when isRecorded => value is "0" or "1",
            Quantile => NumberOf(value) is >= 0 and <= 1,
            _ => false,
        };
        return isBound ? Normalize(value) : value;
    }

    /// <summary>Returns the labels of a series with its bounds as a scrape spells them.</summary>
    public static LabelSet Spell(LabelSet series)
    {
        string metric = series.MetricName;
        bool hasBound = series[LabelNames.BucketUpperBound].Length > 0 || series[Quantile].Length > 0;
        return hasBound ? LabelSet.Of([.. series.Select(label => (label.Name, Spell(metric, label.Name, label.Value)))]) : series;
    }
}
