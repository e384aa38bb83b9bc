using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;

namespace Tsdb.Sql.Rows;

/// <summary>Maps values other than strings to keys: signed integers with the same order and equality.</summary>
internal static class ValueOrder
{
    private const long NaNKey = 0x7FF8_0000_0000_0000;
    private const long InfinityKey = 0x7FF0_0000_0000_0000;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long KeyOf(long bits, FieldType type)
    {
        if (type != FieldType.Float64)
        {
            return type == FieldType.Unsigned64 ? bits ^ long.MinValue : bits;
        }

        long magnitude = bits & long.MaxValue;
        long sign = bits >> 63;
        return magnitude > InfinityKey ? NaNKey : (magnitude ^ sign) - sign;
    }

    /// <summary>Returns the keys of a column, or their complements for the reverse order. They are valid as long as both the column and the buffer.</summary>
    public static ReadOnlySpan<long> KeysOf(ColumnVector column, bool isReversed, BatchMemory memory, ref long[] buffer)
    {
        if (column.Count == 0 || (column.Type == FieldType.Signed64 && !isReversed))
        {
            return column.Bits;
        }

        Span<long> keys = memory.Reserve(ref buffer, column.Count);
        long mask = (isReversed ? -1 : 0) ^ KeyOf(0, column.Type);
        Vectorized.Apply(new KeyKernel(column.Type == FieldType.Float64), column.Bits, [mask], keys);
        return keys;
    }

    public static long BitsOf(long key, FieldType type) => type == FieldType.Float64 && key < 0 ? -key | long.MinValue : KeyOf(key, type);

    public static FieldValue ValueOf(long key, FieldType type) => type switch
    {
        FieldType.Float64 => FieldValue.From(BitConverter.Int64BitsToDouble(BitsOf(key, type))),
        FieldType.Unsigned64 => FieldValue.From((ulong)BitsOf(key, type)),
        FieldType.Bool => FieldValue.From(key != 0),
        _ => FieldValue.From(key),
    };

    private readonly struct KeyKernel(bool isFloat) : IKernel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector<long> Apply(Vector<long> left, Vector<long> right)
        {
            if (!isFloat)
            {
                return left ^ right;
            }

            Vector<long> magnitude = left & new Vector<long>(long.MaxValue);
            Vector<long> sign = Vector.LessThan(left, Vector<long>.Zero);
            return Vector.ConditionalSelect(Vector.GreaterThan(magnitude, new(InfinityKey)), new Vector<long>(NaNKey), (magnitude ^ sign) - sign) ^ right;
        }
    }
}
