using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>Writes each row as an object without its nulls, in an array or on a line of its own. Not thread-safe.</summary>
internal sealed class JsonTableWriter(HttpResponse response, ResultLayout layout, bool asLines) : ITableWriter
{
    private readonly JsonOutput _output = new(response);
    private readonly TableCells[] _columns = TableCells.Of(layout.Columns);
    private bool _hasRows;

    /// <inheritdoc/>
    public async ValueTask WriteAsync(TableRows rows, CancellationToken cancellationToken)
    {
        TableCells.Load(_columns, rows);
        for (int row = 0; row < rows.Count; row++)
        {
            _output.Raw(asLines ? "{"u8 : _hasRows ? ",{"u8 : "[{"u8);
            WriteMembers(_columns, row);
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
            bool isString = cells.TryGetText(row, out ReadOnlySpan<byte> text);
            text = isString ? text : cells.FormatScalar(row);
            if (!isString && text.IsEmpty)
            {
                continue;
            }

            _output.Raw(separator);
            _output.Text(cells.Column.Name);
            _output.Raw(":"u8);
            separator = ","u8;
            if (cells.Members.Length > 0)
            {
                _output.Raw("{"u8);
                WriteMembers(cells.Members, row);
                _output.Raw("}"u8);
            }
            else if (isString || cells.IsTemporal)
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
