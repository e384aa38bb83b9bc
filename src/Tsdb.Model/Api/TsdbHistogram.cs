using System.Globalization;
using System.Text.Json.Serialization;

namespace Tsdb;

/// <summary>A native histogram in a result, with explicit bucket bounds.</summary>
/// <param name="count">The number of observations.</param>
/// <param name="sum">Their sum.</param>
/// <param name="buckets">The buckets.</param>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
public sealed class TsdbHistogram(double count, double sum, IReadOnlyList<TsdbBucket> buckets)
{
    /// <summary>The number of observations; fractional after functions such as <c>rate</c>.</summary>
    public double Count { get; } = count;

    /// <summary>The sum of the observations.</summary>
    public double Sum { get; } = sum;

    /// <summary>The buckets that are not empty, from the lowest to the highest.</summary>
    public IReadOnlyList<TsdbBucket> Buckets { get; } = buckets;

    /// <summary>Formats the histogram as <c>{count:5, sum:9, (0.5,1]:3, (1,2]:2}</c>.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{{count:{Count}, sum:{Sum}{(Buckets.Count > 0 ? ", " : "")}{ResultText.List(Buckets)}}}");
}
