using System.Buffers;
using Tsdb.Ingest.Importing.Lines;

namespace Tsdb.Ingest.Importing.Csv;

/// <summary>Assembles the lines of one request into records and reports their outcomes. Not thread-safe.</summary>
/// <remarks>
/// A quoted cell may contain line breaks, so a stray quote would swallow the rows after it. Lines are therefore held back until their record is complete;
/// if it does not fit the table, only its first line is rejected and the others are read on their own.
/// </remarks>
/// <param name="headers">Recognizes the records that are not rows.</param>
/// <param name="rows">Returns the writer for the rows under the current header.</param>
/// <param name="results">Records the outcomes.</param>
internal sealed class CsvRecordReader(CsvHeaders headers, Func<ICsvRows> rows, LineResults results)
{
    private readonly CsvFields _cells = new(headers.Delimiter) { KeepsTrailingBlanks = headers.IsAnnotated };
    private readonly ArrayBufferWriter<byte> _open = new();
    private long _openLine; // the first of the lines in _open

    /// <summary>Reads the next line.</summary>
    public void Read(ReadOnlySpan<byte> line, long number)
    {
        if (_open.WrittenCount > 0 && TryContinue(line, number))
        {
            return;
        }

        if (line.Length > CsvFields.MaxRecordBytes)
        {
            results.Reject(number, line, $"the row is longer than {CsvFields.MaxRecordBytes} bytes");
            return;
        }

        CsvSplit split = _cells.Split(line);
        if (split == CsvSplit.OpenQuote)
        {
            _open.Write(line);
            _openLine = number;
        }
        else
        {
            Report(split, line, number);
        }
    }

    /// <summary>Reads the lines that were held back, each on its own.</summary>
    public void Flush()
    {
        ReadOnlySpan<byte> lines = _open.WrittenSpan;
        long number = _openLine;
        foreach (Range line in lines.Split((byte)'\n'))
        {
            Report(_cells.Split(lines[line]), lines[line], number++);
        }

        _open.ResetWrittenCount();
    }

    // Returns false if the line is not part of the open record, which has then been flushed.
    private bool TryContinue(ReadOnlySpan<byte> line, long number)
    {
        CsvSplit split = _open.WrittenCount + line.Length < CsvFields.MaxRecordBytes ? _cells.Split(line, CsvQuotes.Open) : CsvSplit.StrayQuote;
        if (split == CsvSplit.OpenQuote)
        {
            _open.Write("\n"u8);
            _open.Write(line);
            return true;
        }

        byte[] record = split == CsvSplit.Complete ? [.. _open.WrittenSpan, (byte)'\n', .. line] : [];
        bool isAmbiguous = record.Length > 0 && IsRowDespiteQuotes(FirstLine(_open.WrittenSpan)) && IsRowDespiteQuotes(line);
        if (record.Length == 0 || _cells.Split(record) != CsvSplit.Complete || !rows().Fits(_cells))
        {
            Flush();
            return false;
        }

        if (isAmbiguous)
        {
            Flush();
            results.Reject(number, line, $"lines {_openLine} to {number} are either rows with stray quotes or one row with line breaks in a cell; " +
                "remove the quotes or the line breaks");
        }
        else
        {
            _open.ResetWrittenCount();
            Report(CsvSplit.Complete, record, _openLine);
        }

        return true;
    }

    private static ReadOnlySpan<byte> FirstLine(ReadOnlySpan<byte> text) => text.IndexOf((byte)'\n') is >= 0 and int end ? text[..end] : text;

    // Two stray quotes in one column make a valid record of all the rows between them.
    private bool IsRowDespiteQuotes(ReadOnlySpan<byte> line) => _cells.Split(line, CsvQuotes.Literal) == CsvSplit.Complete && rows().Fits(_cells)
        && rows().IsData(_cells);

    private void Report(CsvSplit split, ReadOnlySpan<byte> record, long number)
    {
        if (split != CsvSplit.Complete)
        {
            results.Reject(number, record, split switch
            {
                CsvSplit.OpenQuote => $"unterminated quote in column {_cells.Count + 1}; escape a literal quote as \"\" and quote the cell",
                CsvSplit.StrayQuote => $"unexpected text after the closing quote in column {_cells.Count + 1}; escape a literal quote as \"\"",
                _ => $"the row has more than {CsvColumns.MaxColumns} cells",
            });
        }
        else if (!_cells.IsBlank && !headers.TryTake(_cells, record))
        {
            ICsvRows writer = rows();
            results.Add(writer.Write(_cells, number), number, record, writer.Fault);
        }
    }
}
