using System.Buffers;
using Tsdb.AspNetCore.Endpoints.Influx.Encoders;
using Tsdb.AspNetCore.Json;
using Tsdb.Model.Text;

namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>Writes a table as CSV with a header. A null is an empty cell, unless it is alone, and an empty string is quoted. Not thread-safe.</summary>
internal sealed class CsvTableWriter : ITableWriter
{
    private static readonly SearchValues<char> Special = SearchValues.Create(",\"\r\n");

    private readonly JsonOutput _output;
    private readonly TableCells[] _columns;

    public CsvTableWriter(HttpResponse response, ResultLayout layout)
    {
        _output = new JsonOutput(response);
        _columns = TableCells.Of(layout.Columns);
        Write(string.Join(',', layout.Columns.Select(column => Quoted(column.Name))) + "\n");
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(TableRows rows, CancellationToken cancellationToken)
    {
        TableCells.Load(_columns, rows);
        for (int row = 0; row < rows.Count; row++)
        {
            for (int i = 0; i < _columns.Length; i++)
            {
                WriteCell(_columns[i], row);
                _output.Raw(i < _columns.Length - 1 ? ","u8 : "\n"u8);
            }

            await _output.FlushIfLargeAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask EndAsync(CancellationToken cancellationToken) => _output.EndAsync(cancellationToken);

    private static string Quoted(string text) => text.Length == 0 || text.AsSpan().ContainsAny(Special) ? DoubleQuotes.Around(text) : text;

    private void WriteCell(TableCells cells, int row)
    {
        if (!cells.TryGetText(row, out ReadOnlySpan<byte> text))
        {
            ReadOnlySpan<byte> scalar = cells.FormatScalar(row);
            _output.Raw(scalar.IsEmpty && _columns.Length == 1 ? "\"\""u8 : scalar); // readers skip a blank line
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
