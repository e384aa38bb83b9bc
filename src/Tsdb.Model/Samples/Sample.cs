using System.Globalization;
using System.Text.Json.Serialization;
using Tsdb.Model.Time;

namespace Tsdb.Model.Samples;

/// <summary>One float sample of a series.</summary>
/// <param name="TimestampNs">Nanoseconds since the Unix epoch; any 64-bit value, negative before 1970.</param>
/// <param name="Value">Any double, kept bit for bit: NaN payloads, ±0 and the staleness marker are data.</param>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
public readonly record struct Sample(long TimestampNs, double Value)
{
    /// <summary>The time, rounded down to 100 ns.</summary>
    [JsonIgnore]
    public DateTimeOffset Timestamp => Timestamps.ToDateTimeOffset(TimestampNs);

    /// <summary>Compares values by their bits, so that NaN equals itself and -0 differs from 0.</summary>
    public bool Equals(Sample other) =>
        TimestampNs == other.TimestampNs && BitConverter.DoubleToInt64Bits(Value) == BitConverter.DoubleToInt64Bits(other.Value);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(TimestampNs, BitConverter.DoubleToInt64Bits(Value));

    /// <summary>Formats the sample as <c>21.5 @ 2026-01-01T12:00:00Z</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Value} @ {Timestamps.ToText(TimestampNs)}");
}
