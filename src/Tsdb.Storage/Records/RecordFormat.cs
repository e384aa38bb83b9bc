using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Records;

/// <summary>The common format of MANIFEST, METADATA and TOMBSTONES: a header followed by checksummed records.</summary>
/// <remarks>
/// <code>
///  header: magic u64 | version u32 | CRC-32C of these 12 bytes u32
///  record: payload length u32 | CRC-32C of the payload u32, seeded with the record's offset in the file | payload
/// </code>
/// Part of the file formats (docs/formats/blocks.md#manifest, #metadata, #tombstones). The seed invalidates a record at any other offset.
/// </remarks>
internal static class RecordFormat
{
    /// <summary>Bytes of the header.</summary>
    public const int HeaderBytes = 16;

    /// <summary>Bytes before a record's payload.</summary>
    public const int RecordHeaderBytes = 8;

    /// <summary>A greater length is treated as corruption.</summary>
    public const int MaxPayloadBytes = 16 << 20;

    private const int VersionOffset = 8;
    private const int CrcOffset = 12;

    /// <summary>The header of a file.</summary>
    public static byte[] EncodeHeader(ulong magic, uint version)
    {
        byte[] header = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(header, magic);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(VersionOffset), version);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(CrcOffset), Castagnoli.Compute(header.AsSpan(0, CrcOffset)));
        return header;
    }

    /// <summary>Encodes a record for a given file offset.</summary>
    public static byte[] EncodeRecord(ReadOnlySpan<byte> payload, long offsetBytes)
    {
        byte[] record = new byte[RecordHeaderBytes + payload.Length];
        BinaryPrimitives.WriteInt32LittleEndian(record, payload.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(4), ChecksumOf(payload, offsetBytes));
        payload.CopyTo(record.AsSpan(RecordHeaderBytes));
        return record;
    }

    /// <summary>Returns true if a file starts with a valid header with this magic number.</summary>
    /// <exception cref="DataFolderException">The header is valid but of a newer version.</exception>
    public static bool HasHeader(ReadOnlySpan<byte> bytes, ulong magic, uint newestVersion, string path)
    {
        if (bytes.Length < HeaderBytes || BinaryPrimitives.ReadUInt64LittleEndian(bytes) != magic
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[CrcOffset..]) != Castagnoli.Compute(bytes[..CrcOffset]))
        {
            return false;
        }

        uint version = VersionOf(bytes);
        return version <= newestVersion
            ? true
            : throw new DataFolderException(path, $"{path} has format version {version}; this release reads up to version {newestVersion}.");
    }

    /// <summary>The version of a file that has a header.</summary>
    public static uint VersionOf(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32LittleEndian(bytes[VersionOffset..]);

    /// <summary>Gets the payload of the record at an offset; returns false if there is no valid record.</summary>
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

    /// <summary>Returns the end offset of the leading valid records. A partially written record may follow.</summary>
    public static int ValidLength(ReadOnlySpan<byte> bytes)
    {
        int length = Math.Min(bytes.Length, HeaderBytes);
        while (TryGetPayload(bytes, length, out ReadOnlySpan<byte> payload))
        {
            length += RecordHeaderBytes + payload.Length;
        }

        return length;
    }

    /// <summary>Returns the offset of the first valid record at or after an offset, or null.</summary>
    /// <remarks>Tries every offset, because a length field may be corrupt. Checksums depend on the offset, which rules out false matches.</remarks>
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

    /// <summary>Reads all valid records of a file, skipping corrupt ranges.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="magic">The expected magic number.</param>
    /// <param name="newestVersion">The newest version that can be read.</param>
    /// <param name="path">The file, for messages.</param>
    /// <param name="tryRead">Called for each payload; returns false to treat it as corrupt.</param>
    /// <returns>The number of corrupt bytes; 0 if the file is intact.</returns>
    /// <exception cref="DataFolderException">The file is of a newer version.</exception>
    public static int ReadEach(ReadOnlySpan<byte> bytes, ulong magic, uint newestVersion, string path, Func<ReadOnlySpan<byte>, bool> tryRead)
    {
        int corruptBytes = HasHeader(bytes, magic, newestVersion, path) ? 0 : HeaderBytes;
        int offset = HeaderBytes;
        while (offset < bytes.Length)
        {
            if (TryGetPayload(bytes, offset, out ReadOnlySpan<byte> payload) && tryRead(payload))
            {
                offset += RecordHeaderBytes + payload.Length;
                continue;
            }

            int next = FindRecord(bytes, offset + 1) ?? bytes.Length;
            corruptBytes += next - offset;
            offset = next;
        }

        return corruptBytes;
    }

    /// <summary>Verifies a file that may be growing. An incomplete last record is not corruption.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file is of a newer version.</exception>
    public static void Check(ReadOnlySpan<byte> bytes, ulong magic, uint newestVersion, string path)
    {
        int lengthBytes = HasHeader(bytes, magic, newestVersion, path) ? ValidLength(bytes) : 0;
        if (lengthBytes == 0 || FindRecord(bytes, lengthBytes + 1) is not null)
        {
            throw new CorruptionException(path, lengthBytes, "the header or record at this offset is invalid");
        }
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> payload, long offsetBytes) => Castagnoli.Append((uint)offsetBytes, payload);
}
