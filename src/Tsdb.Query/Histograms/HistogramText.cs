using System.Globalization;
using System.Text;
using Tsdb.Query.Results;

namespace Tsdb.Query.Histograms;

/// <summary>Histograms as Prometheus prints them: <c>{count:3, sum:4.5, [-0.001,0.001]:1, (0.5,1]:2}</c>.</summary>
internal static class HistogramText
{
    /// <summary>The text of a histogram.</summary>
    public static string Of(Histogram histogram)
    {
        var text = new StringBuilder($"{{count:{Of(histogram.Count)}, sum:{Of(histogram.Sum)}");
        var buckets = new List<BucketSpan>();
        BucketSpan.List(histogram, buckets);
        foreach (BucketSpan bucket in buckets)
        {
            text.Append(", ").Append(bucket.IncludesLower ? '[' : '(').Append(Of(bucket.Lower)).Append(',').Append(Of(bucket.Upper))
                .Append(bucket.IncludesUpper ? ']' : ')').Append(':').Append(Of(bucket.Count));
        }

        return text.Append('}').ToString();
    }

    // Small numbers switch to exponent notation earlier here than in sample values.
    private static string Of(double value) => Math.Abs(value) is > 0 and < 1e-4
        ? value.ToString(CultureInfo.InvariantCulture).Replace('E', 'e')
        : PrometheusNumber.ToText(value);
}
