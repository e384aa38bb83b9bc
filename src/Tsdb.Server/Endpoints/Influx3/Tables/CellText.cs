using Tsdb.AspNetCore.Endpoints.Influx.Encoders;
using Tsdb.Model.Schema;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Formats the times, numbers and Booleans of the text formats as InfluxDB 3 does. Not thread-safe.</summary>
internal sealed class CellText(TableLayout layout)
{
    private const int SecondsEnd = 19; // of 2026-01-31T12:00:00
    private const int OffsetBytes = 6;

    private readonly ResultTimes _times = new(layout.Result, unitNs: null);
    private readonly byte[] _text = new byte[Math.Max(ResultTimes.MaxTextBytes, ScalarText.MaxBytes + 2)];

    /// <summary>Returns the text of a cell that is not a string, valid until the next call. It is empty for null, and for a float that is not finite.</summary>
    public ReadOnlySpan<byte> Of(TableColumn column, FieldValue value)
    {
        if (column.Role == ColumnRole.Time)
        {
            return OfTime(value.AsInt64());
        }

        // Readers infer a column's type from its text.
        int length = ScalarText.Format(value, _text);
        if (length > 0 && value.Type == FieldType.Float64 && !_text.AsSpan(0, length).ContainsAny((byte)'.', (byte)'e'))
        {
            ".0"u8.CopyTo(_text.AsSpan(length));
            length += 2;
        }

        return _text.AsSpan(0, length);
    }

    // The fraction has 0, 3, 6 or 9 digits, and only tz() adds a zone.
    private ReadOnlySpan<byte> OfTime(long timeNs)
    {
        Span<byte> text = _text;
        int length = _times.FormatRfc3339(timeNs, text);
        int end = length - (text[length - 1] == 'Z' ? 1 : OffsetBytes);
        int zeros = end == SecondsEnd ? 0 : 2 - ((end - SecondsEnd - 2) % 3);
        text[end..length].CopyTo(text[(end + zeros)..]);
        text.Slice(end, zeros).Fill((byte)'0');
        return text[..((layout.Result.Zone is null ? end : length) + zeros)];
    }
}
