using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>Encodes the QUERIES file: a header, then one fixed-size slot per concurrent query. Part of the file formats.</summary>
/// <remarks>
/// <code>
///  header: magic u64 | version u32 | CRC-32C of these 12 bytes u32
///  slot:   CRC-32C of the rest u32 | client length u16 | text length u16, 0 = free | start i64, ns | client | text
/// </code>
/// Authoritative: docs/formats/state-files.md#queries.
/// </remarks>
internal static class ActiveQueryFile
{
    public const string Name = "QUERIES";

    /// <summary>The size of the header.</summary>
    public const int HeaderBytes = 16;

    /// <summary>The size of a slot. Longer text is truncated.</summary>
    public const int SlotBytes = 1024;

    private const int SlotHeaderBytes = 16;
    private const int MaxClientBytes = 64;
    private const ulong Magic = 0x53595251_42445354; // "TSDBQRYS"
    private const uint Version = 1;

    /// <summary>The file offset of a slot.</summary>
    public static long OffsetOf(int slot) => HeaderBytes + ((long)slot * SlotBytes);

    /// <summary>Encodes the header.</summary>
    public static byte[] EncodeHeader()
    {
        byte[] header = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(header, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(8), Version);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(12), Castagnoli.Compute(header.AsSpan(0, 12)));
        return header;
    }

    /// <summary>Returns true if the bytes start with a header of this version. Files of other versions are ignored.</summary>
    public static bool IsHeader(ReadOnlySpan<byte> bytes) => bytes.StartsWith(EncodeHeader());

    /// <summary>Writes a query into a slot.</summary>
    /// <param name="query">The query.</param>
    /// <param name="slot">The destination; at least <see cref="SlotBytes"/> long.</param>
    /// <returns>The number of bytes used.</returns>
    public static int Encode(AbandonedQuery query, Span<byte> slot)
    {
        int client = WriteText(query.Client, slot.Slice(SlotHeaderBytes, MaxClientBytes));
        int text = WriteText(query.Text.Length == 0 ? " " : query.Text, slot[(SlotHeaderBytes + client)..SlotBytes]);
        int length = SlotHeaderBytes + client + text;
        BinaryPrimitives.WriteUInt16LittleEndian(slot[4..], (ushort)client);
        BinaryPrimitives.WriteUInt16LittleEndian(slot[6..], (ushort)text);
        BinaryPrimitives.WriteInt64LittleEndian(slot[8..], query.StartNs);
        BinaryPrimitives.WriteUInt32LittleEndian(slot, Castagnoli.Compute(slot[4..length]));
        return length;
    }

    /// <exception cref="CorruptionException">The header or a slot is corrupt, or is being written.</exception>
    public static void Check(ReadOnlySpan<byte> bytes, string path)
    {
        if (!IsHeader(bytes))
        {
            throw new CorruptionException(path, 0, "the active query file header is invalid");
        }

        for (int offset = HeaderBytes; offset < bytes.Length; offset += SlotBytes)
        {
            if (!IsIntact(bytes.Slice(offset, Math.Min(SlotBytes, bytes.Length - offset))))
            {
                throw new CorruptionException(path, offset, "the checksum of a query does not match; no data is affected");
            }
        }
    }

    /// <summary>Returns true if a slot is free or passes its checksum.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> slot) =>
        slot.Length < SlotHeaderBytes || BinaryPrimitives.ReadUInt64LittleEndian(slot) == 0 || TryDecode(slot, out _);

    /// <summary>Decodes a slot; false if it is free or corrupt.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> slot, out AbandonedQuery query)
    {
        query = default;
        if (slot.Length < SlotHeaderBytes)
        {
            return false;
        }

        int client = BinaryPrimitives.ReadUInt16LittleEndian(slot[4..]);
        int text = BinaryPrimitives.ReadUInt16LittleEndian(slot[6..]);
        int length = SlotHeaderBytes + client + text;
        if (text == 0 || length > slot.Length || BinaryPrimitives.ReadUInt32LittleEndian(slot) != Castagnoli.Compute(slot[4..length]))
        {
            return false;
        }

        query = new AbandonedQuery(
            Text.UTF8.GetString(slot.Slice(SlotHeaderBytes + client, text)),
            Text.UTF8.GetString(slot.Slice(SlotHeaderBytes, client)),
            BinaryPrimitives.ReadInt64LittleEndian(slot[8..]));
        return true;
    }

    // Truncates at a character boundary.
    private static int WriteText(string text, Span<byte> destination)
    {
        System.Text.Unicode.Utf8.FromUtf16(text, destination, out _, out int written);
        return written;
    }
}

/// <summary>A query recorded in the file.</summary>
/// <param name="Text">Its text, possibly truncated.</param>
/// <param name="Client">The address of its client.</param>
/// <param name="StartNs">Its arrival time, in nanoseconds since the Unix epoch.</param>
internal readonly record struct AbandonedQuery(string Text, string Client, long StartNs);
