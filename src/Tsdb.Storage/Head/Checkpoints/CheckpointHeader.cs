using System.Buffers.Binary;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>The first 64 bytes of a checkpoint.</summary>
/// <remarks>
/// Little-endian (authoritative: docs/formats/wal.md#checkpoint):
/// <code>
///  0  magic           8 bytes    "TSDBCKPT"
///  8  version         u32        3
/// 12  shard           u32        the memtable's shard
/// 16  first segment   u64        the first WAL segment covered
/// 24  tail segment    u64        the first WAL segment not covered
/// 32  min sequence    u64        the first write included
/// 40  last sequence   u64        the last write guaranteed to be included
/// 48  next slot       u32        the lowest slot available for new series
/// 52  zero            8 bytes
/// 60  crc             u32        CRC-32C of bytes 0 to 59
/// </code>
/// </remarks>
/// <param name="Shard">The shard that owns the memtable.</param>
/// <param name="FirstSegment">The first WAL segment covered, as recorded in the MANIFEST.</param>
/// <param name="TailSegment">The first WAL segment to replay on top of the checkpoint.</param>
/// <param name="MinSequence">The first write included.</param>
/// <param name="LastSequence">The last write guaranteed to be included; later ones may be too.</param>
/// <param name="NextSlot">The slot for the next new series.</param>
internal readonly record struct CheckpointHeader(
    uint Shard, long FirstSegment, long TailSegment, SequenceNumber MinSequence, SequenceNumber LastSequence, uint NextSlot)
{
    private const int VersionOffset = 8;
    private const int ShardOffset = 12;
    private const int FirstOffset = 16;
    private const int TailOffset = 24;
    private const int MinOffset = 32;
    private const int LastOffset = 40;
    private const int NextSlotOffset = 48;
    private const int CrcOffset = 60;

    /// <summary>Writes the header to the first 64 bytes of <paramref name="destination"/>.</summary>
    public void Write(Span<byte> destination)
    {
        Span<byte> header = destination[..CheckpointFormat.HeaderBytes];
        header.Clear();
        CheckpointFormat.Magic.CopyTo(header);
        BinaryPrimitives.WriteUInt32LittleEndian(header[VersionOffset..], CheckpointFormat.Version);
        BinaryPrimitives.WriteUInt32LittleEndian(header[ShardOffset..], Shard);
        BinaryPrimitives.WriteInt64LittleEndian(header[FirstOffset..], FirstSegment);
        BinaryPrimitives.WriteInt64LittleEndian(header[TailOffset..], TailSegment);
        BinaryPrimitives.WriteUInt64LittleEndian(header[MinOffset..], MinSequence.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(header[LastOffset..], LastSequence.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(header[NextSlotOffset..], NextSlot);
        BinaryPrimitives.WriteUInt32LittleEndian(header[CrcOffset..], Castagnoli.Compute(header[..CrcOffset]));
    }

    /// <summary>Reads a header. Returns false if it is truncated or corrupt. Does not validate the version.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out CheckpointHeader header, out uint version)
    {
        header = default;
        version = 0;
        if (source.Length < CheckpointFormat.HeaderBytes
            || !source.StartsWith(CheckpointFormat.Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(source[CrcOffset..]) != Castagnoli.Compute(source[..CrcOffset]))
        {
            return false;
        }

        version = BinaryPrimitives.ReadUInt32LittleEndian(source[VersionOffset..]);
        header = new CheckpointHeader(
            BinaryPrimitives.ReadUInt32LittleEndian(source[ShardOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(source[FirstOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(source[TailOffset..]),
            new SequenceNumber(BinaryPrimitives.ReadUInt64LittleEndian(source[MinOffset..])),
            new SequenceNumber(BinaryPrimitives.ReadUInt64LittleEndian(source[LastOffset..])),
            BinaryPrimitives.ReadUInt32LittleEndian(source[NextSlotOffset..]));
        return true;
    }
}
