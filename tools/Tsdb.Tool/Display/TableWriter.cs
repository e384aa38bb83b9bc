using System.Text;
using Spectre.Console;
using Tsdb.Model.Text;

namespace Tsdb.Tool.Display;

/// <summary>Prints a table of any length, holding one page of it. Nothing is printed before a page is full or the table is finished.</summary>
/// <remarks>
/// A table of one page is fitted to the terminal. That takes kilobytes for each row, so a longer table is printed as plain lines in the same style. Its cells
/// are not wrapped, and a column widens when a later page needs that.
/// </remarks>
internal sealed class TableWriter(IAnsiConsole console, string[] columns)
{
    private const int PageRows = 1000;
    private const int PageChars = 1 << 19;
    private const int MaxPaddedWidth = 200; // one long text must not lengthen all later lines

    private readonly List<(Style Style, string[] Cells)> _page = [];
    private readonly StringBuilder _lines = new();
    private long _pageChars;
    private int[]? _widths; // null until the second page begins

    /// <summary>True if no row has been added.</summary>
    public bool IsEmpty => _page.Count == 0;

    /// <summary>Returns true if a page with this many rows and characters has no room for another row.</summary>
    public static bool IsFull(int rows, long chars) => rows >= PageRows || chars >= PageChars;

    /// <summary>Adds a row, with one text for each column.</summary>
    public void Add(Style style, params string[] cells)
    {
        if (IsFull(_page.Count, _pageChars))
        {
            PrintPage();
        }

        _page.Add((style, Array.ConvertAll(cells, VisibleText.Of)));
        _pageChars += cells.Sum(cell => cell.Length + 1L);
    }

    /// <summary>Prints the rest of the table.</summary>
    public void Finish()
    {
        if (_widths is null)
        {
            Table table = new Table().RoundedBorder().AddColumns([.. columns.Select(column => new TableColumn(new Text(column)))]);
            _page.ForEach(row => table.AddTextRow(row.Style, row.Cells));
            console.Write(table);
            return;
        }

        PrintPage();
        AppendRule('╰', '┴', '╯');
        Flush();
    }

    private static int WidthOf(string cell) => Ascii.IsValid(cell) ? cell.Length : cell.GetCellWidth();

    private void PrintPage()
    {
        if (_widths is null)
        {
            string[] header = Array.ConvertAll(columns, VisibleText.Of);
            _widths = Array.ConvertAll(header, WidthOf);
            Widen();
            AppendRule('╭', '┬', '╮');
            AppendRow(header);
            AppendRule('├', '┼', '┤');
        }
        else
        {
            Widen();
        }

        foreach ((Style style, string[] cells) in _page)
        {
            if (style == Style.Plain)
            {
                AppendRow(cells);
                continue;
            }

            Flush();
            AppendRow(cells);
            console.Write(new Text(_lines.ToString(), style));
            _lines.Clear();
        }

        Flush();
        _page.Clear();
        _pageChars = 0;
    }

    private void Widen()
    {
        foreach ((_, string[] cells) in _page)
        {
            for (int i = 0; i < cells.Length; i++)
            {
                _widths![i] = Math.Max(_widths[i], Math.Min(WidthOf(cells[i]), MaxPaddedWidth));
            }
        }
    }

    private void AppendRow(string[] cells)
    {
        for (int i = 0; i < _widths!.Length; i++)
        {
            string cell = i < cells.Length ? cells[i] : "";
            _lines.Append("│ ").Append(cell).Append(' ', 1 + Math.Max(0, _widths[i] - WidthOf(cell)));
        }

        _lines.Append('│').AppendLine();
    }

    private void AppendRule(char left, char between, char right) =>
        _lines.Append(left).AppendJoin(between, _widths!.Select(width => new string('─', width + 2))).Append(right).AppendLine();

    private void Flush()
    {
        console.Profile.Out.Writer.Write(_lines.ToString());
        _lines.Clear();
    }
}
