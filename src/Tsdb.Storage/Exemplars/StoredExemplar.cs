using Tsdb.Storage.Records;

namespace Tsdb.Storage.Exemplars;

/// <summary>An immutable stored exemplar with value equality.</summary>
/// <param name="Series">The labels of its series, canonical.</param>
/// <param name="Labels">Its own labels, canonical.</param>
/// <param name="TimestampNs">The timestamp.</param>
/// <param name="Value">The observed value.</param>
internal sealed record StoredExemplar(byte[] Series, byte[] Labels, long TimestampNs, double Value)
{
    private const int OverheadBytes = 160; // object headers and table entries

    /// <summary>The approximate memory footprint.</summary>
    public int SizeBytes => OverheadBytes + Series.Length + Labels.Length;

    /// <inheritdoc/>
    public bool Equals(StoredExemplar? other) =>
        other is not null
        && TimestampNs == other.TimestampNs
        && BitConverter.DoubleToInt64Bits(Value) == BitConverter.DoubleToInt64Bits(other.Value)
        && Labels.AsSpan().SequenceEqual(other.Labels)
        && Series.AsSpan().SequenceEqual(other.Series);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(TimestampNs, BytesComparer.Instance.GetHashCode(Series));
}
