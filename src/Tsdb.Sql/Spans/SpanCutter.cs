using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Spans;

/// <summary>The spans, or parts of spans, that follow each other in one tag set and bin.</summary>
/// <param name="TagSet">The number of the tag set.</param>
/// <param name="TimeNs">Their start.</param>
/// <param name="Amount">What they contribute.</param>
/// <param name="LengthNs">The time that they cover.</param>
internal record struct Piece(int TagSet, long TimeNs, double Amount, double LengthNs);

/// <summary>Computes what the spans of one measure contribute, and cuts them into pieces at the edges of bins. Not thread-safe.</summary>
internal sealed class SpanCutter(SpanMeasure measure, Bins? bins, BatchMemory memory, StatementContext context)
{
    private readonly SpanKind _kind = measure.Kind;
    private readonly SqlKind _type = measure.Value.Type.Kind;
    private Piece[] _pieces = [];
    private (long FromNs, long EndNs) _bin = (0, 0); // the last that was looked up, from a time within it
    private (int TagSet, long EndNs) _open; // of the last piece

    /// <summary>The number of pieces that have not been taken.</summary>
    public int Count { get; private set; }

    public static double LengthOf(long fromNs, long toNs) => (ulong)(toNs - fromNs);

    /// <summary>Returns the pieces so far, which are valid until the next span is added.</summary>
    public ReadOnlyMemory<Piece> Take()
    {
        (int count, Count) = (Count, 0);
        return _pieces.AsMemory(0, count);
    }

    /// <summary>Adds the part of a span between two times.</summary>
    /// <exception cref="LimitExceededException">That part crosses too many bins.</exception>
    public void Cut(int tagSet, Point start, Point end, long fromNs, long endNs)
    {
        (fromNs, endNs) = (Math.Max(fromNs, start.TimeNs), Math.Min(endNs, end.TimeNs));
        for (int cutCount = 0; fromNs < endNs; cutCount++)
        {
            if (cutCount == context.MaxBuckets)
            {
                string span = $"The span from {Timestamps.ToText(start.TimeNs)} to {Timestamps.ToText(end.TimeNs)}";
                throw new LimitExceededException($"{span} crosses more than {context.MaxBuckets} bins", context.MaxBuckets, nameof(context.MaxBuckets));
            }

            long binEndNs = EndOfBin(fromNs);
            long toNs = Math.Min(binEndNs, endNs);
            if (Count == 0 || _open != (tagSet, binEndNs))
            {
                context.Budget.ThrowIfStopped();
                memory.Reserve(ref _pieces, Count + 1L, Count)[Count++] = new Piece(tagSet, fromNs, 0, 0);
                _open = (tagSet, binEndNs);
            }

            Extend(AmountOf(start, end, fromNs, toNs), LengthOf(fromNs, toNs));
            fromNs = toNs;
        }
    }

    /// <summary>Returns the time up to which whole spans of a tag set may <see cref="Extend"/> the last piece.</summary>
    public long OpenUntil(int tagSet) => Count > 0 && _open.TagSet == tagSet ? _open.EndNs : long.MinValue;

    public void Extend(double amount, double lengthNs)
    {
        ref Piece piece = ref _pieces[Count - 1];
        piece.Amount += amount;
        piece.LengthNs += lengthNs;
    }

    /// <summary>Returns what a whole span contributes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double AmountOf(Point start, Point end) => _kind switch
    {
        SpanKind.Held => start.Float * LengthOf(start.TimeNs, end.TimeNs),
        SpanKind.Linear => (start.Float + end.Float) / 2 * LengthOf(start.TimeNs, end.TimeNs),
        _ => Counters.IncreaseOf(start, end, _type),
    };

    private long EndOfBin(long timeNs)
    {
        if (timeNs < _bin.FromNs || timeNs >= _bin.EndNs)
        {
            _bin = (timeNs, bins?.Next(timeNs) ?? long.MaxValue);
        }

        return _bin.EndNs;
    }

    // Returns what the part of a span between two times contributes.
    private double AmountOf(Point start, Point end, long fromNs, long toNs)
    {
        (double partNs, double wholeNs) = (LengthOf(fromNs, toNs), LengthOf(start.TimeNs, end.TimeNs));
        double middle = (LengthOf(start.TimeNs, fromNs) + (partNs / 2)) / wholeNs;
        return _kind switch
        {
            SpanKind.Increase => AmountOf(start, end) * (partNs / wholeNs),
            SpanKind.Linear when start.Bits != end.Bits => ((start.Float * (1 - middle)) + (end.Float * middle)) * partNs,
            _ => start.Float * partNs,
        };
    }
}
