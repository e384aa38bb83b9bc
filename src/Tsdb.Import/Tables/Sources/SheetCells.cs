using System.Globalization;
using System.Xml;
using Tsdb.Model.Text;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Writes the cells of a sheet as those of CSV, with quotes around all but numbers and <see cref="SheetMarks"/>.</summary>
internal sealed class SheetCells
{
    private const int MaxRows = 1 << 24;
    private const int MaxColumns = 1 << 14;
    private const int MergeBytes = 64;

    private readonly WorkbookParts _book;
    private readonly SheetPart _sheet;
    private readonly Dictionary<(int Row, int Column), int> _lastMergedRows = [];
    private readonly int _width;
    private readonly bool _hasResults;

    /// <summary>Reads the sheet once, because its width and its merged cells are only known at its end.</summary>
    public SheetCells(WorkbookParts book, SheetPart sheet, Action<long>? reserveMemory)
    {
        (_book, _sheet) = (book, sheet);
        foreach (Cell cell in ReadCells(Merge))
        {
            _width = Math.Max(_width, cell.Column + 1);
            _hasResults |= cell is { IsFormula: true, Value: not (null or "" or "0") };
            IsTable = _width > 1 && cell.Row > 0;
        }

        void Merge(string range)
        {
            if (range.Split(':') is [var first, var last] && RowOf(last) > RowOf(first))
            {
                reserveMemory?.Invoke(MergeBytes);
                _lastMergedRows.TryAdd((RowOf(first), ColumnOf(first)), RowOf(last));
            }
        }
    }

    /// <summary>Whether the sheet has several rows and columns.</summary>
    public bool IsTable { get; }

    /// <summary>Returns a line for each row, also for the empty ones, so that messages have the numbers of the rows.</summary>
    public IEnumerable<string> Lines()
    {
        string?[] cells = new string?[_width];
        var merged = new (string Text, int EndRow)[_width];
        int row = 0;
        foreach (Cell cell in ReadCells(onMerge: null))
        {
            for (; row < cell.Row; row++)
            {
                yield return TakeLine();
            }

            string text = cells[cell.Column] = TextOf(cell);
            if (_lastMergedRows.TryGetValue((row, cell.Column), out int lastRow))
            {
                merged[cell.Column] = (SheetMarks.Continue(text), lastRow + 1);
            }
        }

        yield return TakeLine();

        string TakeLine()
        {
            string line = string.Join(',', cells) + "\n";
            for (int i = 0; i < cells.Length; i++)
            {
                cells[i] = row + 1 < merged[i].EndRow ? merged[i].Text : null;
            }

            return line;
        }
    }

    private static int RowOf(string reference) => Within(XmlConvert.ToInt32(string.Concat(reference.Where(char.IsAsciiDigit))) - 1, MaxRows);

    private static int ColumnOf(string reference) =>
        reference.TakeWhile(char.IsAsciiLetter).Aggregate(0, (column, letter) => checked((column * 26) + char.ToUpperInvariant(letter) - 'A' + 1)) - 1;

    private static int Within(int index, int count) => index >= 0 && index < count ? index : throw new InvalidDataException("a reference is out of range.");

    private static Cell ReadCell(XmlReader xml, int row, int column)
    {
        var cell = new Cell(row, column, xml["t"], XmlConvert.ToInt32(xml["s"] ?? "0"));
        int depth = xml.Depth;
        for (bool hasContent = !xml.IsEmptyElement; hasContent && xml.Read() && xml.Depth > depth;)
        {
            cell = xml switch
            {
                { NodeType: XmlNodeType.Element, LocalName: "f" } when xml.Depth == depth + 1 => cell with { IsFormula = true },
                { NodeType: XmlNodeType.Element, LocalName: "v" or "is" } => cell with { Value = WorkbookParts.ReadText(xml) },
                _ => cell,
            };
        }

        return cell;
    }

    // Returns the cells that have a value or a formula.
    private IEnumerable<Cell> ReadCells(Action<string>? onMerge)
    {
        (int row, int column) = (-1, -1);
        foreach (XmlReader xml in _book.ElementsOf(_sheet))
        {
            if (xml is { LocalName: "row", Depth: 2 })
            {
                int next = xml["r"] is { } number ? RowOf(number) : row + 1;
                (row, column) = (next >= row ? next : throw new InvalidDataException("its rows are out of order."), -1);
            }
            else if (xml is { LocalName: "c", Depth: 3 })
            {
                column = Within(xml["r"] is { } reference ? ColumnOf(reference) : column + 1, MaxColumns);
                if (ReadCell(xml, row, column) is ({ IsFormula: true } or { Value.Length: > 0 }) and var cell)
                {
                    yield return cell;
                }
            }
            else if (xml.LocalName == "mergeCell")
            {
                onMerge?.Invoke(xml["ref"] ?? "");
            }
        }
    }

    // A library saves a formula without a value, or with 0. Only a formula of the type str can result in nothing.
    private bool LacksResult(Cell cell) => cell.IsFormula && cell.Value switch
    {
        null => true,
        "" => cell.Type != "str",
        "0" => _book.AwaitsCalculation && !_hasResults,
        _ => false,
    };

    private string TextOf(Cell cell)
    {
        if (LacksResult(cell))
        {
            return SheetMarks.NoResult;
        }

        string value = cell.Value ?? "";
        ShownAs shown = _book.Styles.ElementAtOrDefault(cell.Style);
        return cell.Type switch
        {
            "e" => "",
            "s" => DoubleQuotes.Around(
                _book.Strings.ElementAtOrDefault(XmlConvert.ToInt32(value)) ?? throw new InvalidDataException("its shared strings are missing.")),
            "b" => DoubleQuotes.Around(value is "1" or "true" ? bool.TrueString : bool.FalseString),
            "d" => DoubleQuotes.Around(SheetTimes.OfIso(value, shown)),
            null or "n" when double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) =>
                SheetTimes.OfNumber(number, shown, _book.Is1904) is { } time ? DoubleQuotes.Around(time) : number.ToString(CultureInfo.InvariantCulture),
            _ => DoubleQuotes.Around(value),
        };
    }

    private readonly record struct Cell(int Row, int Column, string? Type, int Style, string? Value = null, bool IsFormula = false);
}
