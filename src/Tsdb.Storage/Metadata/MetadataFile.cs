using Tsdb.Model.Metadata;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Metadata;

/// <summary>Encodes metric metadata as state records, keyed by the stored name of the family, and as the on-disk METADATA file.</summary>
/// <remarks>
/// <code>
///  value: type u8 | family, help, unit: varint length and bytes each
/// </code>
/// Authoritative: docs/formats/state-records.md#metadata.
/// </remarks>
internal static class MetadataFile
{
    public static StateFormat Format { get; } = new("METADATA", 0x4154454D_42445354, StateKind.Metadata, TryDecode); // "TSDBMETA"

    public static void Write(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit, PayloadBuilder value)
    {
        value.WriteByte((byte)type);
        value.WriteSized(family);
        value.WriteSized(help);
        value.WriteSized(unit);
    }

    public static StateRecord RecordOf(ReadOnlySpan<byte> family, ReadOnlySpan<byte> value) =>
        new(StateKind.Metadata, SeriesNamespace.OwnerOfName(family), family.ToArray(), value.ToArray());

    /// <summary>Decodes a record, with the name of the family as stored.</summary>
    public static MetricMetadata Read(StateRecord record)
    {
        int position = 1;
        return new MetricMetadata(Next(), (MetricType)record.Value![0], Next(), Next());

        string Next() => PayloadBuilder.TryReadSized(record.Value, ref position, out ReadOnlySpan<byte> text) ? Text.UTF8.GetString(text) : "";
    }

    private static List<StateRecord>? TryDecode(ReadOnlySpan<byte> payload)
    {
        var records = new List<StateRecord>();
        for (int end = 1; !payload.IsEmpty; payload = payload[end..], end = 1)
        {
            if (payload[0] > (byte)MetricType.StateSet || !PayloadBuilder.TryReadSized(payload, ref end, out ReadOnlySpan<byte> family)
                || !PayloadBuilder.TryReadSized(payload, ref end, out _) || !PayloadBuilder.TryReadSized(payload, ref end, out _))
            {
                return null;
            }

            records.Add(RecordOf(family, payload[..end]));
        }

        return records;
    }
}
