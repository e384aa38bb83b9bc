using Tsdb.Model.Schema;
using Tsdb.Sql.Time;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>A sort key that is a column of a batch.</summary>
internal readonly record struct SortColumn(int Index, bool IsDescending = false, bool NullsFirst = false)
{
    /// <summary>Returns a negative number if the left row comes first, and 0 for a tie.</summary>
    public static int Compare(SortColumn[] keys, ColumnVector[] left, int leftRow, ColumnVector[] right, int rightRow, Checkpoint checkpoint)
    {
        foreach (SortColumn key in keys)
        {
            if (key.Compare(left[key.Index], leftRow, right[key.Index], rightRow, checkpoint) is not 0 and int order)
            {
                return order;
            }
        }

        return 0;
    }

    private int Compare(in ColumnVector left, int leftRow, in ColumnVector right, int rightRow, Checkpoint checkpoint)
    {
        FieldType type = left.TypeAt(leftRow);
        if (type != right.TypeAt(rightRow))
        {
            return (type == FieldType.None) == NullsFirst ? -1 : 1;
        }

        checkpoint.Pass(type == FieldType.Text ? 1 + (left.TextAt(leftRow).Length / sizeof(long)) : 1);
        int order = type switch
        {
            FieldType.None => 0,
            FieldType.Text => TextOrder.Compare(left.TextAt(leftRow), right.TextAt(rightRow)),
            _ => ValueOrder.KeyOf(left.Bits[leftRow], type).CompareTo(ValueOrder.KeyOf(right.Bits[rightRow], type)),
        };
        return IsDescending ? -order : order;
    }
}
