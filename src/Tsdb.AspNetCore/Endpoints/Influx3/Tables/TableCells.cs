using Tsdb.AspNetCore.Endpoints.Influx.Encoders;
using Tsdb.Model.Schema;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>Reads the cells of one column, and formats them as InfluxDB 3's text formats do. Not thread-safe.</summary>
internal sealed class TableCells(ResultColumn column)
{
    private const int SecondsEnd = 19; // of 2026-01-31T12:00:00
    private const int OffsetBytes = 6;

    private readonly ResultTimes _times = new(column.Type.Zone, unitNs: null);
    private readonly byte[] _text = new byte[Math.Max(ResultTimes.MaxTextBytes, ScalarText.MaxBytes + 2)];
    private ColumnVector _values;
    private bool _isShared;

    public ResultColumn Column => column;

    public TableCells[] Members { get; } = Of(column.Members);

    /// <summary>True for timestamps, dates and durations.</summary>
    public bool IsTemporal { get; } = column.Type.Kind is SqlKind.Timestamp or SqlKind.Date or SqlKind.Duration;

    public static TableCells[] Of(IReadOnlyList<ResultColumn> columns) => [.. columns.Select(one => new TableCells(one))];

    /// <summary>Moves columns to the next rows.</summary>
    public static void Load(TableCells[] columns, TableRows rows)
    {
        foreach (TableCells cells in columns)
        {
            cells._values = rows.Columns[cells.Column.Index];
            cells._isShared = rows.IsShared(cells.Column.Index);
            Load(cells.Members, rows);
        }
    }

    /// <summary>Gets a cell as UTF-8 if it is a string or a struct.</summary>
    public bool TryGetText(int row, out ReadOnlySpan<byte> text)
    {
        if (Members.Length > 0)
        {
            text = FormatStruct(row);
            return true;
        }

        bool isText = _values.TypeAt(Own(row)) == FieldType.Text;
        text = isText ? _values.TextAt(Own(row)) : [];
        return isText && !(text.IsEmpty && column.IsEmptyNull);
    }

    /// <summary>Returns a cell that is not a string.</summary>
    public FieldValue ScalarAt(int row) => _values.TypeAt(Own(row)) == FieldType.Text ? default : _values[Own(row)];

    /// <summary>Formats a cell that is not a string, until the next call. Null, and a float that is not finite, are empty.</summary>
    public ReadOnlySpan<byte> FormatScalar(int row)
    {
        FieldValue value = ScalarAt(row);
        return column.Type.Kind switch
        {
            _ when value.IsNull => [],
            SqlKind.Timestamp => FormatTime(value.AsInt64()),
            SqlKind.Date => System.Text.Encoding.ASCII.GetBytes(TimeText.Date(value.AsInt64())),
            SqlKind.Duration => System.Text.Encoding.ASCII.GetBytes(TimeText.Duration(value.AsInt64())),
            _ => FormatNumber(value),
        };
    }

    /// <summary>Formats any cell.</summary>
    public string Format(int row) => System.Text.Encoding.UTF8.GetString(TryGetText(row, out ReadOnlySpan<byte> text) ? text : FormatScalar(row));

    private int Own(int row) => _isShared ? 0 : row;

    private byte[] FormatStruct(int row) =>
        System.Text.Encoding.UTF8.GetBytes($"{{{string.Join(", ", Members.Select(member => $"{member.Column.Name}: {member.Format(row)}"))}}}");

    // Readers infer a column's type from its text.
    private ReadOnlySpan<byte> FormatNumber(FieldValue value)
    {
        int length = ScalarText.Format(value, _text);
        if (length > 0 && value.Type == FieldType.Float64 && !_text.AsSpan(0, length).ContainsAny((byte)'.', (byte)'e'))
        {
            ".0"u8.CopyTo(_text.AsSpan(length));
            length += 2;
        }

        return _text.AsSpan(0, length);
    }

    // The fraction has 0, 3, 6 or 9 digits, and only a column with a zone has an offset.
    private ReadOnlySpan<byte> FormatTime(long timeNs)
    {
        Span<byte> text = _text;
        int length = _times.FormatRfc3339(timeNs, text);
        int end = length - (text[length - 1] == 'Z' ? 1 : OffsetBytes);
        int zeros = end == SecondsEnd ? 0 : 2 - ((end - SecondsEnd - 2) % 3);
        text[end..length].CopyTo(text[(end + zeros)..]);
        text.Slice(end, zeros).Fill((byte)'0');
        return text[..((column.Type.Zone is null ? end : length) + zeros)];
    }
}
