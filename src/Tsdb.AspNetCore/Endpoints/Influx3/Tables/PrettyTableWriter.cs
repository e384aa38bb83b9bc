using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>Draws a table with aligned columns. Their widths need all rows, so a long result is drawn as several tables. Not thread-safe.</summary>
internal sealed class PrettyTableWriter(HttpResponse response, ResultLayout layout) : ITableWriter
{
    private const int MaxPageBytes = 4 << 20;
    private const int CellBytes = 32; // beside its characters

    private readonly JsonOutput _output = new(response);
    private readonly TableCells[] _columns = TableCells.Of(layout.Columns);
    private readonly List<string[]> _page = [];
    private long _pageBytes;

    /// <inheritdoc/>
    public async ValueTask WriteAsync(TableRows rows, CancellationToken cancellationToken)
    {
        TableCells.Load(_columns, rows);
        for (int row = 0; row < rows.Count; row++)
        {
            if (_pageBytes >= MaxPageBytes)
            {
                await DrawPageAsync(cancellationToken);
                Write("\n");
            }

            _page.Add([.. _columns.Select(cells => cells.Format(row).ReplaceLineEndings(@"\n"))]);
            _pageBytes += _page[^1].Sum(cell => CellBytes + (2L * cell.Length));
        }
    }

    /// <inheritdoc/>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        await DrawPageAsync(cancellationToken);
        await _output.EndAsync(cancellationToken);
    }

    private async ValueTask DrawPageAsync(CancellationToken cancellationToken)
    {
        string[] names = [.. layout.Columns.Select(column => column.Name)];
        int[] widths = [.. names.Select((_, i) => _page.Append(names).Max(row => row[i].Length))];
        string rule = $"+{string.Join('+', widths.Select(width => new string('-', width + 2)))}+";
        Write($"{rule}\n{Line(names)}{rule}\n");
        foreach (string[] row in _page)
        {
            Write(Line(row));
            await _output.FlushIfLargeAsync(cancellationToken);
        }

        Write(rule);
        _page.Clear();
        _pageBytes = 0;

        string Line(string[] cells) => $"| {string.Join(" | ", cells.Select((cell, i) => cell.PadRight(widths[i])))} |\n";
    }

    private void Write(string text) => _output.Raw(System.Text.Encoding.UTF8.GetBytes(text));
}
