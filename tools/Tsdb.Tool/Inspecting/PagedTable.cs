using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Inspecting;

/// <summary>A table that is printed in pages to bound memory use. Disposing prints the last page.</summary>
/// <param name="console">The output.</param>
/// <param name="columns">The columns' names.</param>
internal sealed class PagedTable(IAnsiConsole console, string[] columns) : IDisposable
{
    private const int RowsPerPage = 1000;

    private static readonly Style ErrorStyle = new(Color.Red);

    private Table _page = NewPage(columns);

    /// <summary>Adds a row, as text.</summary>
    public void Add(params string[] cells) => Add(Style.Plain, cells);

    /// <summary>Adds a row that reports corruption.</summary>
    public void AddCorrupt(params string[] cells) => Add(ErrorStyle, cells);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_page.Rows.Count > 0)
        {
            console.Write(_page);
        }
    }

    private static Table NewPage(string[] columns) => new Table().RoundedBorder().AddColumns(columns);

    private void Add(Style style, string[] cells)
    {
        if (_page.Rows.Count == RowsPerPage)
        {
            console.Write(_page);
            _page = NewPage(columns);
        }

        _page.AddTextRow(style, cells);
    }
}
