using Tsdb.AspNetCore.Json;
using Tsdb.InfluxQL;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Writes each row as an object without its nulls, in an array or on a line of its own. Not thread-safe.</summary>
internal sealed class JsonTableWriter(HttpResponse response, TableLayout layout, bool asLines) : ITableWriter
{
    private readonly JsonOutput _output = new(response);
    private readonly CellText _text = new(layout);
    private bool _hasRows;

    /// <inheritdoc/>
    public async ValueTask WriteAsync(InfluxSeries series, CancellationToken cancellationToken)
    {
        TableCells[] columns = TableCells.Of(layout, series);
        for (int row = 0; row < series.RowCount; row++)
        {
            _output.Raw(asLines ? "{"u8 : _hasRows ? ",{"u8 : "[{"u8);
            WriteMembers(columns, row);
            _output.Raw(asLines ? "}\n"u8 : "}"u8);
            _hasRows = true;
            await _output.FlushIfLargeAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask EndAsync(CancellationToken cancellationToken)
    {
        _output.Raw(asLines ? ""u8 : _hasRows ? "]"u8 : "[]"u8);
        return _output.EndAsync(cancellationToken);
    }

    private void WriteMembers(TableCells[] columns, int row)
    {
        ReadOnlySpan<byte> separator = [];
        foreach (TableCells cells in columns)
        {
            TableColumn column = cells.Column;
            bool isString = cells.TryGetText(row, out ReadOnlySpan<byte> text);
            text = isString ? text : _text.Of(column, cells[row]);
            if (!isString && text.IsEmpty)
            {
                continue;
            }

            _output.Raw(separator);
            _output.Text(column.Name);
            _output.Raw(":"u8);
            separator = ","u8;
            if (isString || column.Role == ColumnRole.Time)
            {
                _output.Text(text);
            }
            else
            {
                _output.Raw(text);
            }
        }
    }
}
