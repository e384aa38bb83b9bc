using System.Buffers;
using Tsdb.AspNetCore.Endpoints.Influx.Encoders;
using Tsdb.AspNetCore.Json;
using Tsdb.InfluxQL;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Writes a table as CSV with a header. A null is an empty cell, and an empty string is quoted. Not thread-safe.</summary>
internal sealed class CsvTableWriter : ITableWriter
{
    private static readonly SearchValues<char> Special = SearchValues.Create(",\"\r\n");

    private readonly TableLayout _layout;
    private readonly JsonOutput _output;
    private readonly CellText _text;

    public CsvTableWriter(HttpResponse response, TableLayout layout)
    {
        (_layout, _output, _text) = (layout, new JsonOutput(response), new CellText(layout));
        Write(string.Join(',', layout.Columns.Select(column => Quoted(column.Name))) + "\n");
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(InfluxSeries series, CancellationToken cancellationToken)
    {
        TableCells[] columns = TableCells.Of(_layout, series);
        for (int row = 0; row < series.RowCount; row++)
        {
            for (int i = 0; i < columns.Length; i++)
            {
                WriteCell(columns[i], row);
                _output.Raw(i < columns.Length - 1 ? ","u8 : "\n"u8);
            }

            await _output.FlushIfLargeAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask EndAsync(CancellationToken cancellationToken) => _output.EndAsync(cancellationToken);

    private static string Quoted(string text) =>
        text.Length == 0 || text.AsSpan().ContainsAny(Special) ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;

    private void WriteCell(TableCells cells, int row)
    {
        if (!cells.TryGetText(row, out ReadOnlySpan<byte> text))
        {
            _output.Raw(_text.Of(cells.Column, cells[row]));
        }
        else if (CsvEncoder.IsPlain(text))
        {
            _output.Raw(text);
        }
        else
        {
            Write(Quoted(System.Text.Encoding.UTF8.GetString(text)));
        }
    }

    private void Write(string text) => _output.Raw(System.Text.Encoding.UTF8.GetBytes(text));
}
