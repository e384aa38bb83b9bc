using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Unicode;
using Tsdb.Model.Samples;
using Tsdb.Query.Results;

namespace Tsdb.Embedded.JsonWriting;

/// <summary>Writes doubles for JSON lines, including NaN and infinities, which JSON numbers cannot represent.</summary>
/// <param name="IsLossless">Whether the payload of a NaN is kept.</param>
/// <param name="WritesStaleAsText">Whether a staleness marker is <c>"stale"</c> instead of <c>null</c>, as VictoriaMetrics writes it.</param>
internal sealed record JsonValues(bool IsLossless, bool WritesStaleAsText)
{
    private const int MaxValueBytes = PrometheusNumber.MaxLength + 1; // including the leading comma
    private const int ValuesPerBuffer = JsonText.MaxSpanBytes / MaxValueBytes;

    /// <summary>Writes one value.</summary>
    public void Write(JsonText output, double value) => output.Advance(Format(value, output.GetSpan(MaxValueBytes)));

    /// <summary>Writes an array of at least one value.</summary>
    public void Write(JsonText output, ReadOnlySpan<double> values)
    {
        byte separator = (byte)'[';
        while (!values.IsEmpty)
        {
            int count = Math.Min(ValuesPerBuffer, values.Length);
            Span<byte> buffer = output.GetSpan(MaxValueBytes * count);
            int at = 0;
            foreach (double value in values[..count])
            {
                buffer[at++] = separator;
                separator = (byte)',';
                at += Format(value, buffer[at..]);
            }

            output.Advance(at);
            values = values[count..];
        }

        output.Raw("]"u8);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Format(double value, Span<byte> text)
    {
        if (!double.IsFinite(value))
        {
            return FormatSpecial(value, text);
        }

        PrometheusNumber.TryFormat(value, text, out int length);
        return length;
    }

    private int FormatSpecial(double value, Span<byte> text)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(value);
        bool isMarker = StalenessMarker.Is(value);
        if (IsLossless && double.IsNaN(value) && !isMarker && bits != BitConverter.DoubleToUInt64Bits(double.NaN))
        {
            Utf8.TryWrite(text, CultureInfo.InvariantCulture, $"\"NaN:{bits:x16}\"", out int length);
            return length;
        }

        ReadOnlySpan<byte> word = isMarker ? WritesStaleAsText ? "\"stale\""u8 : "null"u8
            : double.IsNaN(value) ? "\"NaN\""u8
            : value > 0 ? "\"Infinity\""u8 : "\"-Infinity\""u8;
        word.CopyTo(text);
        return word.Length;
    }
}
