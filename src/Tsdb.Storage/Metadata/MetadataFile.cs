using Tsdb.Encoding.Bits;
using Tsdb.Model.Errors;
using Tsdb.Model.Metadata;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Metadata;

/// <summary>Encodes the on-disk METADATA file: a header followed by records.</summary>
/// <remarks>
/// <code>
///  payload: entries; each: type u8 | family, help, unit: varint length and bytes each; a later entry of a family replaces an earlier one
/// </code>
/// Authoritative: docs/formats.md#metadata.
/// </remarks>
internal static class MetadataFile
{
    /// <summary>The file name in the data directory.</summary>
    public const string Name = "METADATA";

    private const int FullPayloadBytes = 1 << 20;
    private const ulong Magic = 0x4154454D_42445354; // "TSDBMETA"
    private const uint Version = 1;

    public static byte[] Encode(IEnumerable<MetadataEntry> entries) =>
        [.. RecordFormat.EncodeHeader(Magic, Version), .. EncodeRecords(entries, RecordFormat.HeaderBytes)];

    /// <summary>Encodes entries as records that start at the given file offset.</summary>
    public static byte[] EncodeRecords(IEnumerable<MetadataEntry> entries, long offsetBytes)
    {
        using var records = new MemoryStream();
        var payload = new PayloadBuilder();
        foreach (MetadataEntry entry in entries)
        {
            payload.WriteByte((byte)entry.Type);
            WriteText(payload, entry.Family);
            WriteText(payload, entry.Help);
            WriteText(payload, entry.Unit);
            if (payload.LengthBytes >= FullPayloadBytes)
            {
                records.Write(RecordFormat.EncodeRecord(payload.Payload, offsetBytes + records.Length));
                payload = new PayloadBuilder();
            }
        }

        if (payload.LengthBytes > 0)
        {
            records.Write(RecordFormat.EncodeRecord(payload.Payload, offsetBytes + records.Length));
        }

        return records.ToArray();
    }

    /// <summary>Decodes a file into a table, skipping corrupt records.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="path">The file, for messages.</param>
    /// <param name="table">Receives the entries.</param>
    /// <returns>The number of unreadable bytes; 0 if the file is intact.</returns>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static int Decode(ReadOnlySpan<byte> bytes, string path, MetadataTable table) =>
        RecordFormat.ReadEach(bytes, Magic, Version, path, payload => TryReadEntries(payload, table));

    /// <summary>Verifies a file that may still be growing: an incomplete last record is not corruption.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static void Check(ReadOnlySpan<byte> bytes, string path) => RecordFormat.Check(bytes, Magic, Version, path);

    private static void WriteText(PayloadBuilder payload, byte[] text)
    {
        payload.WriteVarint((uint)text.Length);
        payload.Write(text);
    }

    private static bool TryReadEntries(ReadOnlySpan<byte> payload, MetadataTable table)
    {
        int position = 0;
        while (position < payload.Length)
        {
            byte type = payload[position++];
            if (type > (byte)MetricType.StateSet || !TryReadText(payload, ref position, out ReadOnlySpan<byte> family)
                || !TryReadText(payload, ref position, out ReadOnlySpan<byte> help) || !TryReadText(payload, ref position, out ReadOnlySpan<byte> unit))
            {
                return false;
            }

            table.TrySet(family, (MetricType)type, help, unit, out _);
        }

        return true;
    }

    private static bool TryReadText(ReadOnlySpan<byte> payload, ref int position, out ReadOnlySpan<byte> text)
    {
        text = default;
        if (!Varint.TryReadCount(payload, ref position, payload.Length, out int length) || length > payload.Length - position)
        {
            return false;
        }

        text = payload.Slice(position, length);
        position += length;
        return true;
    }
}
