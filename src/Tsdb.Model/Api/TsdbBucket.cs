using System.Globalization;
using System.Text.Json.Serialization;

namespace Tsdb;

/// <summary>One bucket of a <see cref="TsdbHistogram"/>.</summary>
/// <param name="Lower">The lower bound.</param>
/// <param name="Upper">The upper bound.</param>
/// <param name="Count">The observations in this bucket alone.</param>
/// <param name="IncludesLower">True if the lower bound is inclusive.</param>
/// <param name="IncludesUpper">True if the upper bound is inclusive.</param>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
public readonly record struct TsdbBucket(double Lower, double Upper, double Count, bool IncludesLower, bool IncludesUpper)
{
    /// <summary>Formats the bucket as <c>(0.5,1]:3</c>.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(IncludesLower ? '[' : '(')}{Lower},{Upper}{(IncludesUpper ? ']' : ')')}:{Count}");
}
