using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Query.Numerics;
using Tsdb.Tables.Kernels;

namespace Tsdb.Sql.Aggregates;

/// <summary>A summary of fixed size of one or two columns. The default value is that of no rows.</summary>
internal interface ISummary<TSelf>
    where TSelf : unmanaged, ISummary<TSelf>
{
    static abstract TSelf Of(long first, long second);

    /// <summary>Summarizes at least one row.</summary>
    static abstract TSelf Of(ReadOnlySpan<long> first, ReadOnlySpan<long> second);

    void Merge(in TSelf other);
}

internal record struct FloatSum(long Count, CompensatedSum Sum) : ISummary<FloatSum>
{
    public CompensatedSum Sum = Sum;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static FloatSum Of(long first, long second) => new(1, new() { Sum = BitConverter.Int64BitsToDouble(first) });

    public static FloatSum Of(ReadOnlySpan<long> first, ReadOnlySpan<long> second) =>
        new(first.Length, new() { Sum = Vectorized.Sum(MemoryMarshal.Cast<long, double>(first)) });

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Merge(in FloatSum other)
    {
        Count += other.Count;
        Sum.Add(other.Sum.Sum);
        Sum.Compensation += other.Sum.Compensation;
    }
}

/// <summary>An exact sum, so that whether it overflows does not depend on the order of the rows.</summary>
internal record struct IntegerSum(long Count, Int128 Sum) : ISummary<IntegerSum>
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static IntegerSum Of(long first, long second) => new(1, first);

    public static IntegerSum Of(ReadOnlySpan<long> first, ReadOnlySpan<long> second) => new(first.Length, Vectorized.SumExactly(first, isSigned: true));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Merge(in IntegerSum other)
    {
        Count += other.Count;
        Sum += other.Sum;
    }
}

internal record struct Maximum(bool HasValue, long Value) : ISummary<Maximum>
{
    public static Maximum Of(long first, long second) => new(true, first);

    public static Maximum Of(ReadOnlySpan<long> first, ReadOnlySpan<long> second) => new(true, first[Vectorized.IndexOfExtreme(first, isMax: true)]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Merge(in Maximum other)
    {
        if (!HasValue || (other.HasValue && other.Value > Value))
        {
            this = other;
        }
    }
}

/// <summary>The bits that are set in any value, clear in any, and set in an odd number.</summary>
internal record struct BitSummary(long Set, long Clear, long Odd) : ISummary<BitSummary>
{
    public static BitSummary Of(long first, long second) => new(first, ~first, first);

    public static BitSummary Of(ReadOnlySpan<long> first, ReadOnlySpan<long> second)
    {
        BitSummary summary = default;
        foreach (long value in first)
        {
            summary.Merge(Of(value, 0));
        }

        return summary;
    }

    public void Merge(in BitSummary other) => this = new(Set | other.Set, Clear | other.Clear, Odd ^ other.Odd);
}
