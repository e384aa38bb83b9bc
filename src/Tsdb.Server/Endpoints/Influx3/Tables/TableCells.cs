using Tsdb.InfluxQL;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>One column of the table in one series. A time is an integer, and a missing tag is null.</summary>
internal sealed class TableCells(TableColumn column, InfluxSeries series)
{
    private readonly ColumnVector _values =
        column.IsConstant ? ColumnBuffer.Of(FieldValue.From(column.ConstantOf(series)))
        : column.Role == ColumnRole.Time ? default
        : series.ColumnOf(column.Index);

    public TableColumn Column => column;

    public FieldValue this[int row] =>
        column.Role == ColumnRole.Time ? FieldValue.From(series.TimesNs[row])
        : _values.TypeAt(Own(row)) == FieldType.Text && !TryGetText(row, out _) ? default
        : _values[Own(row)];

    public static TableCells[] Of(TableLayout layout, InfluxSeries series) => [.. layout.Columns.Select(column => new TableCells(column, series))];

    /// <summary>Gets a cell as UTF-8 if it is a string.</summary>
    public bool TryGetText(int row, out ReadOnlySpan<byte> text)
    {
        bool isText = _values.TypeAt(Own(row)) == FieldType.Text;
        text = isText ? _values.TextAt(Own(row)) : [];
        return isText && !(text.IsEmpty && column.Role == ColumnRole.Tag);
    }

    private int Own(int row) => column.IsConstant ? 0 : row;
}
