using System.Buffers;
using Tsdb.Import.Lines;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Import.Csv;

/// <summary>Assembles the lines of one request into records and reports their outcomes. Not thread-safe.</summary>
/// <remarks>
/// A record is accepted or rejected with all lines of its quoted cells. A quote that is never closed must not swallow the rows after it, so lines are held
/// back, and read on their own if it proves to be stray. Beyond <see cref="LineEnd.MaxLookaheadBytes"/> they count as a cell.
/// </remarks>
/// <param name="headers">Recognizes the records that are not rows.</param>
/// <param name="rows">Returns the writer for the rows under the current header.</param>
/// <param name="results">Records the outcomes.</param>
/// <param name="reserveMemory">Called with the bytes that are held back beyond the limit of a record.</param>
internal sealed class CsvRecordReader(CsvHeaders headers, Func<ICsvRows> rows, ILineResults results, Action<long>? reserveMemory)
{
    private readonly CsvFields _cells = new(headers.Delimiter) { KeepsTrailingBlanks = headers.IsAnnotated };
    private readonly ArrayBufferWriter<byte> _open = new();
    private long _openLine; // the first of the lines in _open
    private (long Line, int Bytes) _certain; // the end of the lines that belong to the record even if its last quote is stray

    /// <summary>Reads the next line.</summary>
    public void Read(ReadOnlySpan<byte> line, long number)
    {
        bool isOpen = _open.WrittenCount > 0;
        CsvLineEnd end = CsvQuoting.Scan(line, headers.Delimiter, isOpen);
        if (end == CsvLineEnd.OtherRecord)
        {
            Flush();
            Read(line, number);
        }
        else if (end == CsvLineEnd.Closed && !isOpen)
        {
            Report(line, number, number);
        }
        else
        {
            _openLine = isOpen ? _openLine : number;
            if (!TryHold(line) || end != CsvLineEnd.StillOpen)
            {
                _certain = (number, _open.WrittenCount);
            }

            if (end == CsvLineEnd.Closed)
            {
                Flush();
            }
        }
    }

    /// <summary>Ends the open record, and reads each line after an unclosed quote on its own.</summary>
    public void Flush()
    {
        if (_open.WrittenCount == 0)
        {
            return;
        }

        (long number, int length) = _certain;
        Report(_open.WrittenSpan[..(length - 1)], _openLine, number);
        ReadOnlySpan<byte> lines = _open.WrittenSpan[length..];
        foreach (Range line in lines.Split((byte)'\n'))
        {
            number++;
            Report(lines[line], number, number);
        }

        _open.ResetWrittenCount();
    }

    /// <summary>Returns the cells of a record whose outcome is being reported, whatever its quotes; none if it is too long.</summary>
    public string[] CellsOf(ReadOnlySpan<byte> record)
    {
        bool isSplit = record.Length <= CsvFields.MaxRecordBytes
            && (_cells.Split(record) == CsvSplit.Complete || _cells.Split(record, ignoresQuotes: true) == CsvSplit.Complete);
        return isSplit ? _cells.ToNames() : [];
    }

    private bool TryHold(ReadOnlySpan<byte> line)
    {
        if (_open.WrittenCount > LineEnd.MaxLookaheadBytes)
        {
            return false;
        }

        int reserved = Math.Max(_open.Capacity, 2 * CsvFields.MaxRecordBytes);
        _open.Write(line[..Math.Min(line.Length, CsvFields.MaxRecordBytes + 1)]);
        _open.Write("\n"u8);
        if (_open.Capacity > reserved)
        {
            reserveMemory?.Invoke(_open.Capacity - reserved);
        }

        return true;
    }

    // Two stray quotes in one column make a valid record of all the rows between them.
    private bool IsRowDespiteQuotes(ReadOnlySpan<byte> line) => _cells.Split(line, ignoresQuotes: true) == CsvSplit.Complete && rows().Fits(_cells)
        && rows().IsData(_cells);

    // Returns why the record is malformed, or null.
    private string? Split(ReadOnlySpan<byte> record) => record.Length > CsvFields.MaxRecordBytes
        ? $"the row is longer than {CsvFields.MaxRecordBytes} bytes"
        : _cells.Split(record) switch
        {
            CsvSplit.Complete => null,
            CsvSplit.OpenQuote => $"unterminated quote in column {_cells.Count + 1}; escape a literal quote as \"\" and quote the cell",
            CsvSplit.StrayQuote => $"unexpected text after the closing quote in column {_cells.Count + 1}; escape a literal quote as \"\"",
            _ => $"the row has more than {CsvColumns.MaxColumns} cells",
        };

    private void Report(ReadOnlySpan<byte> record, long number, long last)
    {
        string extent = last > number ? $"; a quote extends the row through line {last}" : "";
        if (last > number && Split(record) is null
            && IsRowDespiteQuotes(record[..record.IndexOf((byte)'\n')]) && IsRowDespiteQuotes(record[(record.LastIndexOf((byte)'\n') + 1)..]))
        {
            results.Add(ImportStatus.Rejected, number, record, $"lines {number} to {last} are either rows with stray quotes or one row " +
                "with line breaks in a cell; remove the quotes or the line breaks");
        }
        else if (Split(record) is { } fault)
        {
            results.Add(ImportStatus.Rejected, number, record, fault + extent);
        }
        else if (!_cells.IsBlank && !headers.TryTake(_cells, record))
        {
            ICsvRows writer = rows();
            results.Add(writer.Write(_cells, number), number, record, writer.Fault + extent);
        }
    }
}
