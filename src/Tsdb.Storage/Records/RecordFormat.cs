using System.Buffers.Binary;
using Tsdb.Encoding.Checksums;
using Tsdb.Model.Errors;

namespace Tsdb.Storage.Records;

/// <summary>What the small files of a data folder, MANIFEST, METADATA and TOMBSTONES, have in common: a header, then checksummed records to the end.</summary>
/// <remarks>
/// <code>
///  header: magic u64 | version u32 | CRC-32C of these 12 bytes u32
///  record: length u32: bytes of the payload | CRC-32C of the payload u32, seeded with the record's offset in the file | payload
/// </code>
/// Part of the file formats (docs/formats.md#manifest, #metadata, #tombstones). The seed keeps a record from passing in another place.
/// </remarks>
internal static class RecordFormat
{
    /// <summary>Bytes of the header.</summary>
    public const int HeaderBytes = 16;

    /// <summary>Bytes before a record's payload.</summary>
    public const int RecordHeaderBytes = 8;

    /// <summary>A longer record is not believed.</summary>
    public const int MaxPayloadBytes = 16 << 20;

    private const int VersionOffset = 8;
    private const int CrcOffset = 12;

    /// <summary>The header of a file.</summary>
    public static byte[] EncodeHeader(ulong magic, uint version)
    {
        byte[] header = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(header, magic);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(VersionOffset), version);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(CrcOffset), Crc32C.Compute(header.AsSpan(0, CrcOffset)));
        return header;
    }

    /// <summary>The record of a payload that will lie at an offset of the file.</summary>
    public static byte[] EncodeRecord(ReadOnlySpan<byte> payload, long offsetBytes)
    {
        byte[] record = new byte[RecordHeaderBytes + payload.Length];
        BinaryPrimitives.WriteInt32LittleEndian(record, payload.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(4), ChecksumOf(payload, offsetBytes));
        payload.CopyTo(record.AsSpan(RecordHeaderBytes));
        return record;
    }

    /// <summary>Says whether a file begins with a header of this kind.</summary>
    /// <exception cref="DataFolderException">It does, and is of a newer version.</exception>
    public static bool HasHeader(ReadOnlySpan<byte> bytes, ulong magic, uint newestVersion, string path)
    {
        if (bytes.Length < HeaderBytes || BinaryPrimitives.ReadUInt64LittleEndian(bytes) != magic
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[CrcOffset..]) != Crc32C.Compute(bytes[..CrcOffset]))
        {
            return false;
        }

        uint version = VersionOf(bytes);
        return version <= newestVersion
            ? true
            : throw new DataFolderException(path, $"{path} is of format version {version}; this program reads up to version {newestVersion}.");
    }

    /// <summary>The version of a file that has a header.</summary>
    public static uint VersionOf(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32LittleEndian(bytes[VersionOffset..]);

    /// <summary>The payload of the record at an offset of the file. False when there is no whole one.</summary>
    public static bool TryGetPayload(ReadOnlySpan<byte> bytes, int offset, out ReadOnlySpan<byte> payload)
    {
        payload = [];
        if (bytes.Length - offset < RecordHeaderBytes)
        {
            return false;
        }

        int length = BinaryPrimitives.ReadInt32LittleEndian(bytes[offset..]);
        if (length is <= 0 or > MaxPayloadBytes || length > bytes.Length - offset - RecordHeaderBytes)
        {
            return false;
        }

        payload = bytes.Slice(offset + RecordHeaderBytes, length);
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes[(offset + 4)..]) == ChecksumOf(payload, offset);
    }

    /// <summary>The length of a file up to the end of its last whole record; what follows may be one that is being written.</summary>
    public static int WholeLength(ReadOnlySpan<byte> bytes)
    {
        int length = Math.Min(bytes.Length, HeaderBytes);
        while (TryGetPayload(bytes, length, out ReadOnlySpan<byte> payload))
        {
            length += RecordHeaderBytes + payload.Length;
        }

        return length;
    }

    /// <summary>The offset of the first whole record from a byte on; null when there is none.</summary>
    /// <remarks>
    /// A length may be what is damaged, so every byte is tried as the start of a record; checksums depend on the place, so what is found is one.
    /// </remarks>
    public static int? FindRecord(ReadOnlySpan<byte> bytes, int from)
    {
        for (int offset = from; offset <= bytes.Length - RecordHeaderBytes; offset++)
        {
            if (TryGetPayload(bytes, offset, out _))
            {
                return offset;
            }
        }

        return null;
    }

    /// <summary>Reads all whole records of a file, passing over what is damaged.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="magic">What it should begin with.</param>
    /// <param name="newestVersion">The newest version that can be read.</param>
    /// <param name="path">The file, for messages.</param>
    /// <param name="tryRead">Takes each payload; false when it makes no sense, so that it counts as damaged.</param>
    /// <returns>How many bytes could not be read; 0 when the file is whole.</returns>
    /// <exception cref="DataFolderException">The file is of a newer version.</exception>
    public static int ReadEach(ReadOnlySpan<byte> bytes, ulong magic, uint newestVersion, string path, Func<ReadOnlySpan<byte>, bool> tryRead)
    {
        int damagedBytes = HasHeader(bytes, magic, newestVersion, path) ? 0 : HeaderBytes;
        int offset = HeaderBytes;
        while (offset < bytes.Length)
        {
            if (TryGetPayload(bytes, offset, out ReadOnlySpan<byte> payload) && tryRead(payload))
            {
                offset += RecordHeaderBytes + payload.Length;
                continue;
            }

            int next = FindRecord(bytes, offset + 1) ?? bytes.Length;
            damagedBytes += next - offset;
            offset = next;
        }

        return damagedBytes;
    }

    /// <summary>Checks a file that may be growing: an unfinished record at its end is no damage.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    /// <exception cref="DataFolderException">The file is of a newer version.</exception>
    public static void Check(ReadOnlySpan<byte> bytes, ulong magic, uint newestVersion, string path)
    {
        int lengthBytes = HasHeader(bytes, magic, newestVersion, path) ? WholeLength(bytes) : 0;
        if (lengthBytes == 0 || FindRecord(bytes, lengthBytes + 1) is not null)
        {
            throw new CorruptionException(path, lengthBytes, "what should be here is not what was written");
        }
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> payload, long offsetBytes) => Crc32C.Append((uint)offsetBytes, payload);
}
