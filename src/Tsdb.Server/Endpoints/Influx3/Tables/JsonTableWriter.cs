using Tsdb.AspNetCore.Json;
using Tsdb.InfluxQL;
using Tsdb.Model.Schema;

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
        for (int row = 0; row < series.RowCount; row++)
        {
            _output.Raw(asLines ? "{"u8 : _hasRows ? ",{"u8 : "[{"u8);
            WriteMembers(series, row);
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

    private void WriteMembers(InfluxSeries series, int row)
    {
        ReadOnlySpan<byte> separator = [];
        for (int i = 0; i < layout.Columns.Count; i++)
        {
            TableColumn column = layout.Columns[i];
            FieldValue value = column.ValueOf(series, row);
            bool isString = value.Type == FieldType.Text;
            ReadOnlySpan<byte> text = isString ? [] : _text.Of(column, value);
            if (!isString && text.IsEmpty)
            {
                continue;
            }

            _output.Raw(separator);
            _output.Text(column.Name);
            _output.Raw(":"u8);
            separator = ","u8;
            if (isString)
            {
                _output.Text(value.AsString());
            }
            else if (column.Role == ColumnRole.Time)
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
