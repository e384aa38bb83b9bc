using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Inspecting;

/// <summary>A table of a report. Disposing prints its last page, also after an error. A table without rows is omitted.</summary>
/// <param name="console">The output.</param>
/// <param name="columns">The columns' names.</param>
internal sealed class PagedTable(IAnsiConsole console, string[] columns) : IDisposable
{
    private static readonly Style ErrorStyle = new(Color.Red);

    private readonly TableWriter _table = new(console, columns);

    /// <summary>Adds a row, as text.</summary>
    public void Add(params string[] cells) => _table.Add(Style.Plain, cells);

    /// <summary>Adds a row that reports corruption.</summary>
    public void AddCorrupt(params string[] cells) => _table.Add(ErrorStyle, cells);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_table.IsEmpty)
        {
            _table.Finish();
        }
    }
}
