using System.Buffers.Binary;
using Tsdb.Encoding.Bits;
using Tsdb.Model.Labels;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Exemplars;

/// <summary>Encodes the on-disk EXEMPLARS file: a header followed by records.</summary>
/// <remarks>
/// <code>
///  payload: exemplars; each: series labels, exemplar labels: varint length and bytes each | time zig-zag varint | value f64
/// </code>
/// Authoritative: docs/formats.md#exemplars.
/// </remarks>
internal static class ExemplarFile
{
    /// <summary>The file name in the data directory.</summary>
    public const string Name = "EXEMPLARS";

    private const int FullPayloadBytes = 1 << 20;
    private const ulong Magic = 0x4D455845_42445354; // "TSDBEXEM"
    private const uint Version = 1;

    public static byte[] Encode(IEnumerable<StoredExemplar> exemplars) =>
        [.. RecordFormat.EncodeHeader(Magic, Version), .. EncodeRecords(exemplars, RecordFormat.HeaderBytes)];

    /// <summary>Encodes exemplars as records that start at the given file offset.</summary>
    public static byte[] EncodeRecords(IEnumerable<StoredExemplar> exemplars, long offsetBytes)
    {
        using var records = new MemoryStream();
        var payload = new PayloadBuilder();
        foreach (StoredExemplar exemplar in exemplars)
        {
            payload.WriteVarint((uint)exemplar.Series.Length);
            payload.Write(exemplar.Series);
            payload.WriteVarint((uint)exemplar.Labels.Length);
            payload.Write(exemplar.Labels);
            payload.WriteZigZag(exemplar.TimestampNs);
            payload.WriteDouble(exemplar.Value);
            if (payload.LengthBytes >= FullPayloadBytes)
            {
                records.Write(RecordFormat.EncodeRecord(payload.Payload, offsetBytes + records.Length));
                payload.Clear();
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
    /// <param name="table">Receives the exemplars.</param>
    /// <returns>The number of unreadable bytes; 0 if the file is intact.</returns>
    /// <exception cref="Model.Errors.DataFolderException">The file has a newer format version.</exception>
    public static int Decode(ReadOnlySpan<byte> bytes, string path, ExemplarTable table) =>
        RecordFormat.ReadEach(bytes, Magic, Version, path, payload => TryReadExemplars(payload, table));

    /// <summary>Verifies a file that may still be growing: an incomplete last record is not corruption.</summary>
    /// <exception cref="Model.Errors.CorruptionException">The file is corrupt.</exception>
    /// <exception cref="Model.Errors.DataFolderException">The file has a newer format version.</exception>
    public static void Check(ReadOnlySpan<byte> bytes, string path) => RecordFormat.Check(bytes, Magic, Version, path);

    private static bool TryReadExemplars(ReadOnlySpan<byte> payload, ExemplarTable table)
    {
        int position = 0;
        while (position < payload.Length)
        {
            if (!TryReadLabels(payload, ref position, out byte[] series) || !TryReadLabels(payload, ref position, out byte[] labels)
                || !Varint.TryReadZigZag(payload, ref position, out long timestampNs) || payload.Length - position < sizeof(double))
            {
                return false;
            }

            table.TryAdd(new StoredExemplar(series, labels, timestampNs, BinaryPrimitives.ReadDoubleLittleEndian(payload[position..])));
            position += sizeof(double);
        }

        return true;
    }

    private static bool TryReadLabels(ReadOnlySpan<byte> payload, ref int position, out byte[] labels)
    {
        labels = [];
        if (!Varint.TryReadCount(payload, ref position, payload.Length, out int length) || length > payload.Length - position
            || !CanonicalLabels.IsCanonical(payload.Slice(position, length)))
        {
            return false;
        }

        labels = payload.Slice(position, length).ToArray();
        position += length;
        return true;
    }
}
