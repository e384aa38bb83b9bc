using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Rows;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Joins;

/// <summary>Narrows a range of sorted right rows to those that may satisfy an inequality.</summary>
/// <remarks>
/// Periods sorted by start can have unsorted ends, such as 9, 4, 12. Their running maximum (9, 9, 12) is sorted, so binary search finds the first period
/// that may end after a time. For an upper bound, the minimum of the remaining values (4, 4, 12) serves the same purpose.
/// </remarks>
internal sealed class JoinBound
{
    private const int NearRows = 8;

    private readonly long[] _keys = [];
    private readonly bool _passesEqual;
    private int _previous;

    public JoinBound(Comparator comparator, in ColumnVector values, ReadOnlySpan<int> rows, ReadOnlySpan<RowRange> groups, BatchMemory memory)
    {
        IsLower = comparator is Comparator.Less or Comparator.LessOrEqual;
        _passesEqual = comparator is Comparator.Less or Comparator.GreaterOrEqual;
        Span<long> keys = memory.Reserve(ref _keys, rows.Length);
        ReadOnlySpan<long> bits = values.Bits;
        FieldType type = values.Type;
        foreach (RowRange group in groups)
        {
            long extreme = IsLower ? long.MinValue : long.MaxValue;
            for (int i = 0; i < group.Count; i++)
            {
                int position = IsLower ? group.Start + i : group.End - 1 - i;
                long key = ValueOrder.KeyOf(bits[rows[position]], type);
                keys[position] = extreme = IsLower ? Math.Max(extreme, key) : Math.Min(extreme, key);
            }
        }
    }

    /// <summary>True if the right value must be the greater one.</summary>
    public bool IsLower { get; }

    /// <summary>Narrows the range of each left row.</summary>
    public void Narrow(in ColumnVector left, Span<RowRange> ranges)
    {
        ReadOnlySpan<long> bits = left.Bits;
        for (int row = 0; row < ranges.Length; row++)
        {
            (int start, int end) = left.IsNull(row) ? default : ranges[row];
            _previous = Search(ValueOrder.KeyOf(bits[row], left.TypeAt(row)), start, end);
            ranges[row] = IsLower ? new RowRange(_previous, end) : new RowRange(start, _previous);
        }
    }

    private int Search(long key, int low, int high)
    {
        // The times of a series ascend, so the answer is usually just after the last one.
        if (_previous > low && _previous <= high && IsBefore(_previous - 1, key))
        {
            for (low = _previous; low < high && low < _previous + NearRows; low++)
            {
                if (!IsBefore(low, key))
                {
                    return low;
                }
            }
        }

        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (IsBefore(middle, key))
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsBefore(int position, long key) => _passesEqual ? _keys[position] <= key : _keys[position] < key;
}
