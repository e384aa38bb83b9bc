using System.Buffers.Binary;
using System.IO.Hashing;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Exemplars;

/// <summary>Encodes exemplars as state records, keyed by the hash of their value, and as the on-disk EXEMPLARS file.</summary>
/// <remarks>
/// <code>
///  value: series labels, exemplar labels: varint length and bytes each | time zig-zag varint | value f64
/// </code>
/// Authoritative: docs/formats/state-records.md#exemplars.
/// </remarks>
internal static class ExemplarFile
{
    public static StateFormat Format { get; } = new("EXEMPLARS", 0x4D455845_42445354, StateKind.Exemplar, TryDecode); // "TSDBEXEM"

    public static StateRecord RecordOf(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value)
    {
        var payload = new PayloadBuilder();
        payload.WriteSized(series);
        payload.WriteSized(labels);
        payload.WriteZigZag(timestampNs);
        payload.WriteDouble(value);
        return new StateRecord(StateKind.Exemplar, SeriesNamespace.OwnerOf(series), XxHash128.Hash(payload.Payload), payload.Payload.ToArray())
        {
            Shard = SeriesPlacement.VirtualShardOf(series),
        };
    }

    public static StoredExemplar Read(StateRecord record)
    {
        int position = 0;
        return TryRead(record.Value, ref position)!.Value;
    }

    private static List<StateRecord>? TryDecode(ReadOnlySpan<byte> payload)
    {
        (byte[] bytes, List<StateRecord> records) = (payload.ToArray(), []);
        for (int position = 0; position < bytes.Length;)
        {
            if (TryRead(bytes, ref position) is not var (series, labels, timestampNs, value)
                || !CanonicalLabels.IsCanonical(series.Span) || !CanonicalLabels.IsCanonical(labels.Span))
            {
                return null;
            }

            records.Add(RecordOf(series.Span, labels.Span, timestampNs, value));
        }

        return records;
    }

    private static StoredExemplar? TryRead(ReadOnlyMemory<byte> payload, ref int position) =>
        TryReadLabels(payload, ref position, out ReadOnlyMemory<byte> series) && TryReadLabels(payload, ref position, out ReadOnlyMemory<byte> labels)
        && Varint.TryReadZigZag(payload.Span, ref position, out long timestampNs) && (position += sizeof(double)) <= payload.Length
            ? new StoredExemplar(series, labels, timestampNs, BinaryPrimitives.ReadDoubleLittleEndian(payload.Span[(position - sizeof(double))..]))
            : null;

    private static bool TryReadLabels(ReadOnlyMemory<byte> payload, ref int position, out ReadOnlyMemory<byte> labels)
    {
        bool isValid = PayloadBuilder.TryReadSized(payload.Span, ref position, out ReadOnlySpan<byte> bytes);
        labels = isValid ? payload[(position - bytes.Length)..position] : default;
        return isValid;
    }
}
