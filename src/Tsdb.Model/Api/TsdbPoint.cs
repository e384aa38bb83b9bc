using System.Globalization;
using System.Text.Json.Serialization;

namespace Tsdb;

/// <summary>One value of a result series.</summary>
/// <param name="Timestamp">The time, in UTC.</param>
/// <param name="Value">The float value; NaN for a histogram.</param>
/// <param name="Histogram">The native histogram; null for a float.</param>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
public readonly record struct TsdbPoint(DateTimeOffset Timestamp, double Value, TsdbHistogram? Histogram = null)
{
    /// <summary>Formats the point as <c>21.5 @ 2026-01-01T12:00:00Z</c>.</summary>
    public override string ToString() =>
        $"{Histogram?.ToString() ?? Value.ToString(CultureInfo.InvariantCulture)} @ {ResultText.Time(Timestamp)}";
}
