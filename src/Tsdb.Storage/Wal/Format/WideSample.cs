using Tsdb.Model.Schema;

namespace Tsdb.Storage.Wal.Format;

/// <summary>One of the two samples that store an integer of magnitude 2^53 or more: its rounded float, or its exact copy.</summary>
/// <param name="Labels">The stored labels of its series.</param>
/// <param name="TimestampNs">Its time.</param>
/// <param name="Tag"><see cref="FloatTag"/>, or the first byte of the <see cref="OpaqueValue"/>.</param>
/// <param name="Bits">The bits of the float or integer.</param>
internal readonly record struct WideSample(byte[] Labels, long TimestampNs, byte Tag, ulong Bits)
{
    public const byte FloatTag = 0;
}
