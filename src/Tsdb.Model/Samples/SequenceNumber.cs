namespace Tsdb.Model.Samples;

/// <summary>
/// Orders writes within a data directory. Every WAL batch takes the next number, and of two samples of a series with equal timestamps, the higher number wins.
/// Independent of the wall clock. 0 precedes every write.
/// </summary>
/// <param name="Value">The number.</param>
internal readonly record struct SequenceNumber(ulong Value) : IComparable<SequenceNumber>
{
    /// <inheritdoc/>
    public int CompareTo(SequenceNumber other) => Value.CompareTo(other.Value);

    /// <summary>Returns true if the left write is earlier.</summary>
    public static bool operator <(SequenceNumber left, SequenceNumber right) => left.Value < right.Value;

    /// <summary>Returns true if the left write is later.</summary>
    public static bool operator >(SequenceNumber left, SequenceNumber right) => left.Value > right.Value;

    /// <summary>Returns true if the left write is earlier or the same.</summary>
    public static bool operator <=(SequenceNumber left, SequenceNumber right) => left.Value <= right.Value;

    /// <summary>Returns true if the left write is later or the same.</summary>
    public static bool operator >=(SequenceNumber left, SequenceNumber right) => left.Value >= right.Value;
}
