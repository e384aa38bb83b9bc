using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;

namespace Tsdb.Tables.Measurements;

/// <summary>The rows of a series in a span of time.</summary>
/// <param name="Series">The series.</param>
/// <param name="Column">The field to read; if fields are joined, the one whose chunks were counted.</param>
/// <param name="Range">The span.</param>
internal readonly record struct SeriesPart(SourceSeries Series, int Column, TimeRange Range);

/// <summary>Divides a scan into pieces of similar size: short series are put together, and a long one is cut where its chunks start.</summary>
/// <remarks>The pieces depend only on what is stored, and not on the number of workers.</remarks>
internal sealed class SeriesPieces
{
    private const int PieceRows = 16_000; // just below two full chunks
    private const int RowsPerSeries = 64; // cost as much as opening a series
    private const int MaxMeasuredSeries = 512; // each other one is taken to be as long as the one before it
    private const int PartBytes = 96; // with the list that it is made from, and spare capacity

    private readonly List<SeriesPart> _parts = [];
    private readonly List<int> _starts = []; // of each piece in the parts
    private double _rows = PieceRows; // of the last piece

    /// <param name="fields">The stored series.</param>
    /// <param name="wanted">Those to read, in order.</param>
    /// <param name="range">The selected range.</param>
    /// <param name="memory">Owns the list.</param>
    public SeriesPieces(IndexedFields fields, List<(SourceSeries Series, int Column)> wanted, TimeRange range, BatchMemory memory)
    {
        memory.Take((long)PartBytes * wanted.Count);
        List<(TimeRange Range, int Count)> chunks = [];
        int stride = 1 + (wanted.Count / MaxMeasuredSeries);
        double seriesRows = 0;
        for (int i = 0; i < wanted.Count; i++)
        {
            Add(new SeriesPart(wanted[i].Series, wanted[i].Column, TimeRange.All));
            if (i % stride == 0 || seriesRows >= PieceRows)
            {
                chunks.Clear();
                fields.DescribeChunks(wanted[i].Series, wanted[i].Column, chunks);
                seriesRows = CutLast(chunks, range);
            }
            else
            {
                _rows += seriesRows;
            }
        }

        memory.Take((long)PartBytes * (_parts.Count - wanted.Count));
    }

    public int Count => _starts.Count;

    public IEnumerable<SeriesPart> this[int piece] => _parts.Take(_starts[piece]..(piece + 1 < Count ? _starts[piece + 1] : _parts.Count));

    /// <summary>Estimates the rows of a chunk in a range, as if they were evenly spaced.</summary>
    public static double RowsWithin(TimeRange range, TimeRange bounds, int count) =>
        bounds.Overlaps(range) ? count * LengthOf(bounds.Intersect(range)) / LengthOf(bounds) : 0;

    public static double LengthOf(TimeRange range) => (double)((Int128)range.MaxTimeNs - range.MinTimeNs + 1);

    private void Add(SeriesPart part)
    {
        if (_rows >= PieceRows)
        {
            _starts.Add(_parts.Count);
            _rows = 0;
        }

        _parts.Add(part);
        _rows += RowsPerSeries;
    }

    // Returns an estimate of the rows of the series.
    private double CutLast(List<(TimeRange Range, int Count)> chunks, TimeRange range)
    {
        chunks.Sort(static (a, b) => (a.Range.MinTimeNs, a.Range.MaxTimeNs, a.Count).CompareTo((b.Range.MinTimeNs, b.Range.MaxTimeNs, b.Count)));
        double total = 0;
        foreach ((TimeRange bounds, int count) in chunks)
        {
            SeriesPart last = _parts[^1];
            if (_rows >= PieceRows && total > 0 && bounds.MinTimeNs > Math.Max(last.Range.MinTimeNs, range.MinTimeNs))
            {
                _parts[^1] = last with { Range = last.Range with { MaxTimeNs = bounds.MinTimeNs - 1 } };
                Add(last with { Range = last.Range with { MinTimeNs = bounds.MinTimeNs } });
            }

            double rows = RowsWithin(range, bounds, count);
            (_rows, total) = (_rows + rows, total + rows);
        }

        return total;
    }
}
