using Tsdb.Model.Schema;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Windows;

/// <summary>Finds the frame of each row, in linear time.</summary>
/// <param name="order">The sorted rows, in which peers are tied.</param>
/// <param name="key">The first sort key, if any.</param>
/// <param name="values">Its values, not sorted.</param>
/// <param name="checkpoint">Checks for cancellation.</param>
internal sealed class FrameFinder(RowOrder order, SortKey? key, ColumnVector values, Checkpoint checkpoint)
{
    private RowRange _partition;
    private RowRange _peers;

    /// <summary>Sets the frames of one partition's rows.</summary>
    public void Find(Frame frame, RowRange partition, Span<RowRange> frames)
    {
        _partition = partition;
        _peers = new RowRange(partition.Start, partition.Start);
        for (int position = partition.Start, start = position, end = position; position < partition.End; position++)
        {
            checkpoint.Pass();
            if (position == _peers.End)
            {
                _peers = new RowRange(position, frame.IsRange ? order.EndOfTie(position) : position + 1);
                start = Locate(frame.Start, frame.IsRange, isEnd: false, start);
                end = Locate(frame.End, frame.IsRange, isEnd: true, end);
            }

            frames[position] = new RowRange(start, Math.Max(start, end));
        }
    }

    private int Locate(FrameBound bound, bool isRange, bool isEnd, int previous)
    {
        int own = isEnd ? _peers.End : _peers.Start;
        int sign = bound.Kind == BoundKind.Preceding ? -1 : 1;
        return bound.Kind switch
        {
            BoundKind.UnboundedPreceding => _partition.Start,
            BoundKind.UnboundedFollowing => _partition.End,
            BoundKind.CurrentRow => own,
            _ when !isRange => (int)Math.Clamp(own + (sign * bound.Offset.AsDouble()), _partition.Start, _partition.End),
            _ when values.IsNull(order.Rows[_peers.Start]) => own,
            _ => Seek(Shift(order.Rows[_peers.Start], bound, key!.IsDescending ? -sign : sign), isEnd, previous),
        };
    }

    // Returns the key of a row's value plus or minus a distance.
    private Int128 Shift(int row, FrameBound bound, int sign)
    {
        if (bound.Interval is { } interval)
        {
            try
            {
                return interval.Times(sign).AddTo(values.Bits[row], key!.Value.Type.Zone);
            }
            catch (OverflowException)
            {
                checkpoint.Pass(int.MaxValue); // exceptions are slow
                return sign * Int128.MaxValue;
            }
        }

        if (values.Type == FieldType.Float64)
        {
            return ValueOrder.KeyOf(BitConverter.DoubleToInt64Bits(values.Floats[row] + (sign * bound.Offset.AsDouble())), FieldType.Float64);
        }

        Int128 distance = bound.Offset.Type == FieldType.Unsigned64 ? bound.Offset.AsUInt64() : (Int128)bound.Offset.AsInt64();
        return ValueOrder.KeyOf(values.Bits[row], values.Type) + (sign * distance);
    }

    private int Seek(Int128 limit, bool isEnd, int position)
    {
        // A bound can move back: a month before both March 30 and 31 is February 28.
        while (position > _partition.Start && !IsBefore(position - 1, limit, isEnd))
        {
            position--;
        }

        while (position < _partition.End && IsBefore(position, limit, isEnd))
        {
            position++;
        }

        return position;
    }

    private bool IsBefore(int position, Int128 limit, bool includesLimit)
    {
        int row = order.Rows[position];
        if (values.IsNull(row))
        {
            return key!.NullsFirst;
        }

        long value = ValueOrder.KeyOf(values.Bits[row], values.TypeAt(row));
        return value == limit ? includesLimit : value < limit != key!.IsDescending;
    }
}
