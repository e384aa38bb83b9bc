using System.Globalization;
using System.Text.Encodings.Web;
using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Inspecting;

/// <summary>Fields of files as text.</summary>
internal static class FieldText
{
    /// <summary>What stands where a field has no value.</summary>
    public const string None = "-";

    /// <inheritdoc cref="Timestamps.ToText"/>
    public static string Time(long timestampNs) => Timestamps.ToText(timestampNs);

    /// <summary>A value: the shortest text that gives it back; the staleness marker by its name.</summary>
    public static string Value(double value) => StalenessMarker.Is(value) ? "stale" : value.ToString("R", CultureInfo.InvariantCulture);

    /// <summary>A histogram's count and sum, or a field value as in line protocol; null if the bytes are neither.</summary>
    public static string? Opaque(ReadOnlySpan<byte> encoded) => OpaqueValue.IsFieldValue(encoded) ? Field(OpaqueValue.Decode(encoded))
        : HistogramCodec.TryRead(encoded, out NativeHistogram? histogram) ? $"histogram, count {Value(histogram.TotalCount)}, sum {Value(histogram.Sum)}"
        : null;

    /// <summary>A string in quotes, with control characters escaped.</summary>
    public static string Quoted(string text) => $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(text)}\"";

    public static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    public static string Number(ulong number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>A checksum.</summary>
    public static string Checksum(uint crc) => crc.ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>How many there are of something: "1 record", "2 records".</summary>
    public static string Count(long count, string singular, string plural) => $"{Number(count)} {(count == 1 ? singular : plural)}";

    private static string Field(FieldValue value) =>
        value.Type == FieldType.Text ? Quoted(value.AsString()) : $"{value}{(value.Type == FieldType.Signed64 ? 'i' : 'u')}";
}
