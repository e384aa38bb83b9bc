using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Converting;
using Tsdb.Ingest.Importing;
using Tsdb.Model.Time;

namespace Tsdb.Import.Series;

/// <summary>Holds back the rows whose local time occurs twice, until the end of the request shows which hour each is in. Not thread-safe.</summary>
internal sealed class HeldHours(ImportRequest request)
{
    private const int RowBytes = 1024;
    private const int CellBytes = 32;

    private readonly RepeatedHours _hours =
        new(request, long.CreateSaturating((Int128)request.TimestampMs * Timestamps.NsPerMillisecond), isInSecondHour: null);

    private readonly List<(CsvRowWriter Writer, CsvFields Cells, long Line, string Fault, ulong Labels, (long FirstNs, long SecondNs) Times)> _rows = [];

    /// <inheritdoc cref="RepeatedHours.Add"/>
    public void Add(ulong labels, long timeNs) => _hours.Add(labels, timeNs);

    /// <summary>Keeps a row with two meanings, and why it is rejected if nothing decides between them.</summary>
    public void Hold(CsvRowWriter writer, CsvFields row, long line, string fault, ulong labels, (long FirstNs, long SecondNs) times)
    {
        request.ReserveMemory?.Invoke(RowBytes + (CellBytes * row.Count) + (2 * row.TextBytes));
        _hours.Choose(_rows.Count, labels, times.FirstNs, times.SecondNs);
        _rows.Add((writer, row.Copy(), line, fault, labels, times));
    }

    /// <summary>Writes or rejects the rows that were held back.</summary>
    public void Finish(ILineResults results)
    {
        _hours.Resolve();
        for (int number = 0; number < _rows.Count; number++)
        {
            (CsvRowWriter writer, CsvFields cells, long line, string fault, ulong labels, (long firstNs, long secondNs)) = _rows[number];
            byte[] text = System.Text.Encoding.UTF8.GetBytes(string.Join(" | ", cells.ToNames()));
            if (_hours.Choose(number, labels, firstNs, secondNs) is { } timeNs)
            {
                results.Add(writer.WriteAt(cells, timeNs), line, text, writer.Fault);
            }
            else
            {
                results.Add(ImportStatus.Rejected, line, text, fault);
            }
        }
    }
}
