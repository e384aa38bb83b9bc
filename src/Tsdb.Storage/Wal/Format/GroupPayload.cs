using System.Buffers.Binary;

namespace Tsdb.Storage.Wal.Format;

/// <summary>The marker before the records of one write, which survive a crash together or not at all (docs/formats/wal.md#groups).</summary>
/// <param name="recordCount">The number of records that follow it.</param>
internal readonly struct GroupPayload(int recordCount) : IWalPayload
{
    /// <summary>The length in bytes, which is too short to be compressed.</summary>
    public const int Length = 2 + sizeof(int);

    private const byte Version = 1;

    /// <summary>Returns the number of records in the group that a record begins; 0 for any other record.</summary>
    public static int CountIn(in WalRecordHeader header, ReadOnlySpan<byte> storedPayload) =>
        header is { Type: WalRecordType.Mark, Flags: WalRecordFlags.None } && storedPayload is [MarkPayload.Group, Version, _, _, _, _]
            ? BinaryPrimitives.ReadInt32LittleEndian(storedPayload[2..])
            : 0;

    /// <inheritdoc/>
    public int Write(Span<byte> destination)
    {
        (destination[0], destination[1]) = (MarkPayload.Group, Version);
        BinaryPrimitives.WriteInt32LittleEndian(destination[2..], recordCount);
        return Length;
    }
}
