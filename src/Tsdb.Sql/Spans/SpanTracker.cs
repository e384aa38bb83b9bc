using System.Diagnostics;
using System.Runtime.CompilerServices;
using Tsdb.Model.Time;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Spans;

/// <summary>Decides which spans the points of one measure form, and gives them to a cutter. It keeps a few points of each tag set. Not thread-safe.</summary>
/// <remarks>
/// The points before the range are looked up last, when it is known which tag sets need them. So the time of a tag set is divided at a <em>seam</em>: its
/// first point, or for a counter its second. Spans from the seam on are cut as their rows arrive. Those before it wait for <see cref="Finish"/>.
/// </remarks>
internal sealed class SpanTracker(SpanMeasure measure, SpanRange range, SpanCutter cutter, BatchMemory memory, StatementContext context)
{
    private readonly bool _isCounter = measure.Kind == SpanKind.Increase;
    private readonly SqlKind _type = measure.Value.Type.Kind;
    private readonly ulong _limitNs = (ulong?)measure.LimitNs ?? ulong.MaxValue;
    private readonly int _seam = measure.NeighborCount - 1; // the index of its point
    private readonly int _headLength = (2 * measure.NeighborCount) - 1; // the points that decide the spans up to the seam
    private Track[] _tracks = []; // by tag set
    private int _tagSetCount;

    public void Grow(int tagSetCount)
    {
        memory.Reserve(ref _tracks, tagSetCount, _tagSetCount)[_tagSetCount..].Clear();
        _tagSetCount = tagSetCount;
    }

    public bool HasPoints(int tagSet) => tagSet < _tagSetCount && _tracks[tagSet].HeadCount > 0;

    /// <summary>Adds points within the range from a row on, until the cutter has a batch of pieces. Returns the next row.</summary>
    public int Add(in Points points, ReadOnlySpan<int> tagSets, int row)
    {
        for (int maxPieces = context.BatchRows; row < points.Count && cutter.Count < maxPieces;)
        {
            int tagSet = tagSets[row];
            ref Track track = ref _tracks[tagSet];
            Add(tagSet, ref track, points[row++]);
            if (track.HeadCount == _headLength && track.End is { Last.Kind: PointKind.Value, Low.Exists: false } && !points.Values.MayHaveNulls)
            {
                row = ExtendOpenPiece(ref track.End.Last, points, tagSets, row);
            }
        }

        return row;
    }

    /// <summary>Adds the remaining spans of a tag set, given its points around the range.</summary>
    public void Finish(int tagSet, Neighbors before, Neighbors after)
    {
        ref Track track = ref _tracks[tagSet];
        Add(tagSet, ref track, after.Nearest);
        Add(tagSet, ref track, after.Next);
        Close(FromSeam(tagSet, track), track.End);

        var upToSeam = new Part(tagSet, range.FromNs, Math.Min(range.EndNs, SeamOf(track)));
        ChainEnd end = default;
        foreach (Point point in (ReadOnlySpan<Point>)[before.Next, before.Nearest, track.Head[0], track.Head[1], track.Head[2]])
        {
            Link(upToSeam, ref end, point);
        }

        Close(upToSeam, end);
    }

    private long SeamOf(in Track track) => track.HeadCount > _seam ? track.Head[_seam].TimeNs : long.MaxValue;

    private Part FromSeam(int tagSet, in Track track) => new(tagSet, SeamOf(track), range.EndNs);

    private void Add(int tagSet, ref Track track, Point point)
    {
        if (point.Exists && track.HeadCount < _headLength)
        {
            track.Head[track.HeadCount++] = point;
        }

        Link(FromSeam(tagSet, track), ref track.End, point);
    }

    // The usual case, in a loop of its own: the next rows have the same tags, and their spans lie within the bin of the last piece.
    private int ExtendOpenPiece(ref Point last, in Points points, ReadOnlySpan<int> tagSets, int row)
    {
        int tagSet = tagSets[row - 1];
        long endNs = cutter.OpenUntil(tagSet);
        ReadOnlySpan<long> timesNs = points.Times.Bits;
        ReadOnlySpan<long> bits = points.Values.Bits;
        (Point start, double amount) = (last, 0);
        for (; row < timesNs.Length && tagSets[row] == tagSet && timesNs[row] > start.TimeNs && timesNs[row] <= endNs; row++)
        {
            var end = new Point(timesNs[row], bits[row], PointKind.Value);
            if (IsTooFar(start, end) || (_isCounter && Counters.IsLow(start, end, _type)))
            {
                break;
            }

            amount += cutter.AmountOf(start, end);
            start = end;
        }

        if (start.TimeNs > last.TimeNs)
        {
            cutter.Extend(amount, SpanCutter.LengthOf(last.TimeNs, start.TimeNs));
            last = start;
        }

        return row;
    }

    // Adds the spans that the next point completes.
    private void Link(Part part, ref ChainEnd end, Point next)
    {
        if (!next.Exists)
        {
            return;
        }

        if (end.Last.Exists && next.TimeNs < end.Last.TimeNs)
        {
            throw new UnreachableException("The rows of a tag set are not in the order of time.");
        }

        if (next.Kind == PointKind.Undecided)
        {
            throw Undecided(next);
        }

        bool skipsLow = end.Low.Exists && Counters.IsBack(end.Last, next, _type);
        Point last = skipsLow ? end.Last : AcceptLow(part, end);
        if (_isCounter && last.Exists && Counters.IsLow(last, next, _type))
        {
            end = new ChainEnd { Last = last, Low = next };
            return;
        }

        AddSpan(part, last, next);
        end = new ChainEnd { Last = next };
    }

    private StatementException Undecided(Point point) => new(
        $"the row at {Timestamps.ToText(point.TimeNs)} has only some of the fields {string.Join(", ", measure.Fields)}, too few for a time-weighted value "
        + "with a condition. If the fields arrive in separate rows, weigh each by itself in short bins: SELECT sum(kwh * share) FROM (SELECT "
        + "integral(kw, INTERVAL '1 hour') AS kwh, time_weighted_avg(state = 'on') AS share FROM … GROUP BY device, date_bin(INTERVAL '1 minute', time)). "
        + $"To skip a few such rows, write CASE WHEN {string.Join(" AND ", measure.Fields.Select(field => $"{field} IS NOT NULL"))} THEN … END");

    private void AddSpan(Part part, Point start, Point end)
    {
        if (start.Kind != PointKind.Value)
        {
            return;
        }

        if (end.Kind == PointKind.Gap || IsTooFar(start, end))
        {
            Hold(part, start, IsTooFar(start, end) ? EndOfHold(start) : end.TimeNs);
        }
        else
        {
            Cut(part, start, end);
        }
    }

    // Adds what follows the last point. Without a condition on time, there is no time to hold the value until.
    private void Close(Part part, ChainEnd end)
    {
        if (AcceptLow(part, end) is { Kind: PointKind.Value } last && range != SpanRange.All)
        {
            Hold(part, last, Math.Min(EndOfHold(last), context.NowNs));
        }
    }

    // Takes a low reading for a reset, and returns the last point.
    private Point AcceptLow(Part part, ChainEnd end)
    {
        if (!end.Low.Exists)
        {
            return end.Last;
        }

        AddSpan(part, end.Last, end.Low);
        return end.Low;
    }

    private bool IsTooFar(Point earlier, Point later) => (ulong)(later.TimeNs - earlier.TimeNs) > _limitNs;

    private long EndOfHold(Point point) => Timestamps.AddSaturating(point.TimeNs, measure.HoldNs);

    private void Hold(Part part, Point point, long untilNs) => Cut(part, point, point with { TimeNs = untilNs });

    private void Cut(Part part, Point start, Point end) => cutter.Cut(part.TagSet, start, end, part.FromNs, part.EndNs);

    /// <summary>The time of a tag set on one side of its seam.</summary>
    private readonly record struct Part(int TagSet, long FromNs, long EndNs);

    /// <summary>The latest of some consecutive points.</summary>
    private struct ChainEnd
    {
        /// <summary>Where the next span begins.</summary>
        public Point Last;

        /// <summary>A later reading of a counter, which is a reset unless the next one is back.</summary>
        public Point Low;
    }

    [InlineArray(3)]
    private struct FirstPoints
    {
        private Point _first;
    }

    private struct Track
    {
        public ChainEnd End;
        public FirstPoints Head;
        public int HeadCount;
    }
}
