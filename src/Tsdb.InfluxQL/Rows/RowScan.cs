using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Streams the rows of a statement without calls and subqueries, merged by time in either direction, and stops at its limit. Single use.</summary>
/// <remarks>
/// Storage returns one series after another. So the scan reads slices that fit a fixed amount of memory: several whole groups, or a span of time of a large
/// one. The size of each slice follows from the last, and one that turns out too large is abandoned early.
/// </remarks>
/// <param name="plan">The statement.</param>
/// <param name="tags">The tags of its groups.</param>
/// <param name="context">Its context.</param>
internal sealed class RowScan(SelectPlan plan, IReadOnlyList<string> tags, StatementContext context)
{
    private const int PieceCells = 1 << 15;
    private const int MaxPieceRows = 4096; // keeps a column off the large object heap
    private const int Growth = 8;
    private const long TypicalIntervalNs = 10 * Timestamps.NsPerSecond;

    private readonly SliceReader _reader = new(plan, tags, context);
    private readonly Projection _projection = new(plan, context);
    private readonly int _pieceRows = Math.Clamp(PieceCells / Math.Max(plan.Variables.Count, plan.Columns.Count), 1, MaxPieceRows);

    private bool IsLimited => plan.NeededRows != int.MaxValue;

    /// <summary>Returns true if the rows of a statement can be streamed.</summary>
    public static bool Suits(SelectPlan plan) => plan is { Calls.Count: 0, Subqueries.Count: 0, SortColumn: null, Columns.Count: > 0 };

    /// <summary>Returns the result in pieces, in output order. A piece is charged to the budget until the next is taken.</summary>
    public IEnumerable<GroupRows> InOrder(TimeRange range)
    {
        IEnumerable<IGrouping<string, Measurement>> named = plan.Measurements.GroupBy(one => one.Name).OrderBy(same => same.Key, Utf8Order.Instance);
        return Releasing((plan.IsDescending ? named.Reverse() : named).SelectMany(same => tags.Count > 0 ? ScanGroups(new Slice([.. same], range))
            : plan.Series.Offset == 0 ? ScanTime(new Slice([.. same], range), triesWhole: !IsLimited)
            : []));
    }

    /// <summary>Like <see cref="InOrder"/>, but all groups advance together. The statement must have no limit, offset or fill(previous).</summary>
    public IEnumerable<GroupRows> ByTime(TimeRange range) => Releasing(ScanTime(new Slice(plan.Measurements, range), triesWhole: true));

    private static long Scale(long value, double factor) => Math.Max(1, long.CreateSaturating(value * factor));

    private IEnumerable<GroupRows> Releasing(IEnumerable<GroupRows> pieces)
    {
        foreach (GroupRows piece in pieces)
        {
            yield return piece;
        }

        _reader.Release();
    }

    private IEnumerable<GroupRows> ScanGroups(Slice all)
    {
        Edge? edge = IsLimited ? new Edge(plan.NeededRows, plan.IsDescending) : null;
        return _reader.TryRead(all, edge) is { } whole
            ? plan.Arrange(whole, rows => rows.Group).SelectMany(rows => Emit(rows, new Projection.Position()))
            : ScanBatches(all, edge);
    }

    private IEnumerable<GroupRows> ScanBatches(Slice all, Edge? edge)
    {
        // Only the groups that have a row count for SLIMIT.
        List<Group> groups = plan.Arrange(
            plan.Series == default ? _reader.ListGroups(all) : [.. _reader.Read(all, new Edge(1, plan.IsDescending)).Select(rows => rows.Group)],
            group => group);
        for (int done = 0, size = Math.Max(1, groups.Count / Growth); done < groups.Count;)
        {
            Slice batch = all with { Groups = groups.GetRange(done, size = Math.Min(size, groups.Count - done)) };
            List<RawRows>? read = _reader.TryRead(batch, edge);
            if (read is null && size > 1)
            {
                size = Math.Max(1, size / 4);
                continue;
            }

            (done, size) = (done + size, read is null ? 1 : int.CreateSaturating(Scale(size, Math.Min(_reader.Headroom, Growth))));
            foreach (GroupRows piece in read is null ? ScanTime(batch, triesWhole: false) : EmitAll(read, position: null))
            {
                yield return piece;
            }
        }
    }

    // A statement with a limit, an offset or a fill has one group here.
    private IEnumerable<GroupRows> ScanTime(Slice rest, bool triesWhole)
    {
        (var position, long spanNs, bool isStartExact) = (new Projection.Position(), 0, false);
        if ((triesWhole || (plan.NeededRows == 1 && plan.Condition is null)) && _reader.TryRead(rest, EdgeAt(position)) is { } whole)
        {
            foreach (GroupRows piece in EmitAll(whole, position))
            {
                yield return piece;
            }

            yield break;
        }

        // One field usually shows where the rows start. The first slice then reaches to that end of the range, in case another has more.
        long[] startsNs = _reader.FindStarts(rest, fieldCount: 1);
        for (long? startNs = startsNs is [var first, ..] ? first : null; !rest.Range.IsEmpty && LeftAfter(position) > 0;)
        {
            if (startNs is null)
            {
                if ((startsNs = _reader.FindStarts(rest, int.MaxValue)) is [])
                {
                    yield break;
                }

                (startNs, isStartExact) = (startsNs[0], true);
                rest = rest with { Range = plan.IsDescending ? rest.Range with { MaxTimeNs = startsNs[0] } : rest.Range with { MinTimeNs = startsNs[0] } };
            }

            spanNs = spanNs > 0 ? spanNs : GuessSpan(startsNs, Math.Min(LeftAfter(position), MaxPieceRows));
            (Slice slice, Slice after) = Split(rest, startNs.Value, spanNs);
            List<RawRows>? read = slice.Range.MinTimeNs == slice.Range.MaxTimeNs ? _reader.Read(slice, null) : _reader.TryRead(slice, EdgeAt(position));
            if (read is null)
            {
                long lengthNs = long.CreateSaturating((Int128)slice.Range.MaxTimeNs - slice.Range.MinTimeNs);
                (spanNs, startNs) = (Math.Max(1, Math.Min(spanNs, lengthNs) / Growth), isStartExact ? startNs : null);
                continue;
            }

            long count = read.Sum(rows => (long)rows.Count);
            double wanted = count == 0 ? Growth : IsLimited ? Math.Max(2, 2.0 * LeftAfter(position) / count) : double.MaxValue;
            spanNs = Scale(spanNs, Math.Min(Math.Min(wanted, _reader.Headroom), Growth * Growth));
            foreach (GroupRows piece in EmitAll(read, position))
            {
                yield return piece;
            }

            // After an empty slice, the next rows may be far away or not exist.
            (rest, startNs, isStartExact) = (after, count == 0 ? null : plan.IsDescending ? after.Range.MaxTimeNs : after.Range.MinTimeNs, true);
        }
    }

    // The series that start in a span have at least one row each in it.
    private static long GuessSpan(long[] startsNs, int rows)
    {
        int known = Math.Min(rows, startsNs.Length >= rows ? rows : (startsNs.Length + 1) / 2);
        double spanNs = Math.Abs((double)((Int128)startsNs[known - 1] - startsNs[0]));
        return Scale(1, known == rows ? spanNs + 1 : spanNs > 0 ? spanNs * rows / known : (double)TypicalIntervalNs * rows / startsNs.Length);
    }

    private (Slice First, Slice After) Split(Slice slice, long startNs, long spanNs)
    {
        (TimeRange range, var none) = (slice.Range, new TimeRange(long.MaxValue, long.MinValue));
        long endNs = Math.Clamp(Timestamps.AddSaturating(startNs, plan.IsDescending ? 1 - spanNs : spanNs - 1), range.MinTimeNs, range.MaxTimeNs);
        (TimeRange first, TimeRange after) = plan.IsDescending
            ? (range with { MinTimeNs = endNs }, endNs == range.MinTimeNs ? none : range with { MaxTimeNs = endNs - 1 })
            : (range with { MaxTimeNs = endNs }, endNs == range.MaxTimeNs ? none : range with { MinTimeNs = endNs + 1 });
        return (slice with { Range = first }, slice with { Range = after });
    }

    private int LeftAfter(Projection.Position position) => IsLimited ? (int)(plan.NeededRows - position.Rows) : int.MaxValue;

    private Edge? EdgeAt(Projection.Position position) => IsLimited ? new Edge(LeftAfter(position), plan.IsDescending) { IsNarrow = true } : null;

    private IEnumerable<GroupRows> EmitAll(List<RawRows> groups, Projection.Position? position) =>
        (plan with { Series = default }).Arrange(groups, rows => rows.Group).SelectMany(rows => Emit(rows, position ?? new Projection.Position()));

    private IEnumerable<GroupRows> Emit(RawRows rows, Projection.Position position)
    {
        while (rows.Count > 0 && LeftAfter(position) > 0)
        {
            (long samples, long bytes, bool continues) = (context.Budget.HeldSamples, context.Budget.HeldBytes, position.Rows > plan.Rows.Offset);
            Frame piece = _projection.Apply(rows.Take(Math.Min(_pieceRows, LeftAfter(position))), position);
            (samples, bytes) = (context.Budget.HeldSamples - samples, context.Budget.HeldBytes - bytes);
            if (piece.Count > 0)
            {
                yield return new GroupRows(rows.Group, piece) { Continues = continues };
            }

            context.Budget.Give(samples, bytes);
        }
    }
}
