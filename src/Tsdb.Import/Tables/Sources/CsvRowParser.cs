using System.Text;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Reads the records of CSV as rows. A later header renames the cells of the rows after it.</summary>
internal sealed class CsvRowParser : IRowParser, ICsvRows, ILineResults
{
    private const int QueuedCellBytes = 128;
    private const int BlockBytes = 4 << 10;

    private readonly Queue<TableRow> _rows = new();
    private readonly LineSplitter _lines = new(CsvFields.MaxRecordBytes + 1);
    private readonly CsvHeaders _headers;
    private readonly CsvRecordReader _records;
    private readonly Action<long>? _reserveMemory;
    private CsvLayout _table;
    private string[] _names;
    private string[] _laterHeader;
    private Memory<byte> _free; // the rest of a block that many cells share
    private long _line;
    private int _mostQueued;

    public CsvRowParser(TableLayout layout, Action<long>? reserveMemory)
    {
        _table = layout.Table;
        _names = layout.Names;
        _headers = new CsvHeaders(_table, layout.KeyName);
        _laterHeader = _headers.Names;
        _records = new CsvRecordReader(_headers, FollowHeader, this, reserveMemory);
        _lines.ReserveMemory = _reserveMemory = reserveMemory;
    }

    /// <inheritdoc cref="SourceOptions.QuotesText"/>
    public bool QuotesText { get; init; }

    /// <inheritdoc/>
    public string Fault { get; private set; } = "";

    /// <inheritdoc/>
    public TableRow? Next(ReadOnlySpan<byte> text, ref int at, bool isFinal)
    {
        ReadOnlySpan<byte> rest = text[at..];
        while (_rows.Count == 0 && (_lines.TryCut(ref rest, out ReadOnlySpan<byte> line) || (isFinal && _lines.TryFinish(out line))))
        {
            if (++_line > _table.SkippedLines)
            {
                line = line.StartsWith(Encoding.UTF8.Preamble) && !_lines.IsTruncated ? line[Encoding.UTF8.Preamble.Length..] : line;
                _records.Read(_lines.IsTruncated ? line : line.TrimEnd("\r\u001A"u8), _line); // DOS ends a file with Ctrl+Z
            }
        }

        at = text.Length - rest.Length;
        if (isFinal && _rows.Count == 0)
        {
            _records.Flush();
        }

        return _rows.TryDequeue(out TableRow? row) ? row : null;
    }

    /// <inheritdoc/>
    public bool Fits(CsvFields row) => _table.Fits(row);

    /// <inheritdoc/>
    public bool IsData(CsvFields row) => !CsvLayout.HasOnlyWords(row);

    /// <inheritdoc/>
    public ImportStatus Write(CsvFields row, long line)
    {
        if (!Fits(row))
        {
            Fault = $"the row has {row.Count} cells, but the table has {_table.Width} columns";
            return ImportStatus.Rejected;
        }

        var cells = new TableCell[_names.Length];
        for (int i = 0; i < cells.Length; i++)
        {
            ReadOnlySpan<byte> cell = row.Trimmed(i);

            // Exports for spreadsheets write ="007" to keep a code from becoming a number.
            bool isCode = cell is [(byte)'=', (byte)'"', .. var inner, (byte)'"'] && !inner.Contains((byte)'"');
            cell = isCode ? cell[2..^1] : SpreadsheetText.Unescape(cell);
            _free = cell.Length <= _free.Length ? _free : new byte[Math.Max(BlockBytes, cell.Length)];
            cell.CopyTo(_free.Span);
            CellKind plain = QuotesText && !row.IsQuoted(i) ? CellKind.Number : CellKind.Text;
            cells[i] = cell.IsEmpty ? TableCell.Empty : new TableCell(_free[..cell.Length], isCode ? CellKind.String : plain);
            _free = _free[cell.Length..];
        }

        Enqueue(new TableRow(line, _names, cells));
        return ImportStatus.Accepted;
    }

    /// <inheritdoc/>
    public void Add(ImportStatus status, long number, ReadOnlySpan<byte> line, string reason)
    {
        if (status == ImportStatus.Rejected)
        {
            Enqueue(TableRow.Unreadable(number, line, reason) with { UnfitCells = _records.CellsOf(line) });
        }
    }

    // All rows after a stray quote arrive at once.
    private void Enqueue(TableRow row)
    {
        _rows.Enqueue(row);
        if (_rows.Count > _mostQueued)
        {
            _mostQueued++;
            _reserveMemory?.Invoke(QueuedCellBytes * (row.Cells.Length + row.UnfitCells.Length + 1));
        }
    }

    private CsvRowParser FollowHeader()
    {
        if (_laterHeader != _headers.Names)
        {
            _laterHeader = _headers.Names;
            _names = _laterHeader[..(Array.FindLastIndex(_laterHeader, name => name.Length > 0) + 1)];
            _table = _table with { Width = _names.Length, HasTrailingDelimiters = _table.HasTrailingDelimiters || _names.Length < _laterHeader.Length };
        }

        return this;
    }
}
