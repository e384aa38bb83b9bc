using Tsdb.Model.Time;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Tables.Scanning;

/// <summary>Reads a range in slices that fit a fixed amount of memory. One that turns out too large is abandoned early. Not thread-safe.</summary>
/// <param name="read">Replaces the held rows by those of a request, which has an allowance, and returns their number.</param>
/// <param name="budget">The query's budget.</param>
internal sealed class SliceReader(Func<ScanRequest, long> read, QueryBudget budget)
{
    private const long MaxBytes = 32 << 20; // the buffers may be twice as long as their contents
    private const int FirstRows = 4096;

    private readonly long _maxBytes = Math.Min(MaxBytes, (budget.MaxBytes - budget.HeldBytes) / 12);
    private long _rowCount;

    /// <summary>How many times as many rows as the last slice had are right for the next; 0 before the first.</summary>
    public double Headroom { get; private set; }

    /// <summary>Returns false if a slice is too large.</summary>
    public bool TryRead(ScanRequest slice)
    {
        // The first attempt is usually the whole range, and is wasted if that is large.
        var allowance = new Allowance(Headroom == 0 ? _maxBytes / 3 : _maxBytes);
        try
        {
            _rowCount = read(slice with { Allowance = slice.Range.MinTimeNs == slice.Range.MaxTimeNs ? Allowance.Unlimited() : allowance });
            Headroom = 0.8 * Math.Max(allowance.MaxBytes, _maxBytes) / Math.Max(1, allowance.UsedBytes);
            return true;
        }
        catch (AllowanceException)
        {
            return false;
        }
    }

    /// <summary>Reads one span of time after another, and returns each while its rows are held.</summary>
    /// <param name="scans">What is read.</param>
    /// <param name="request">The whole range.</param>
    /// <param name="isDescending">True to start at its end.</param>
    /// <param name="wantedRows">Returns about how many more rows are needed: 0 to stop, and <see cref="int.MaxValue"/> for all.</param>
    public IEnumerable<TimeRange> ReadSpans(IReadOnlyList<SeriesScan> scans, ScanRequest request, bool isDescending, Func<int> wantedRows)
    {
        var slicer = new TimeSlicer(request.Range, isDescending, Math.Min(wantedRows(), FirstRows), FindStarts);
        while (wantedRows() > 0 && slicer.MoveNext())
        {
            if (!TryRead(request with { Range = slicer.Current }))
            {
                slicer.Reject();
                continue;
            }

            double growth = _rowCount == 0 ? TimeSlicer.Growth : Math.Max(2, 2.0 * wantedRows() / _rowCount);
            slicer.Accept(Math.Min(growth, Headroom), mayHaveGap: _rowCount == 0);
            yield return slicer.Current;
        }

        long[] FindStarts(TimeRange range, bool isEstimate) =>
            [.. scans.SelectMany(scan => scan.FindStarts(request with { Range = range }, isDescending, isEstimate))];
    }
}
