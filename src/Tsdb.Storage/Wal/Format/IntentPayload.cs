using System.Buffers.Binary;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Wal.Format;

/// <summary>An intent marker: the wide integers of a write, as floats and exact copies, from which recovery completes that write in other shards.</summary>
/// <param name="Sequence">The write.</param>
/// <param name="DurableThrough">All writes with an intent up to this one were durable in all shards.</param>
/// <param name="PartCount">The number of all samples of the write in this shard, which follow the marker.</param>
/// <param name="Body">The encoded samples.</param>
internal sealed record IntentPayload(SequenceNumber Sequence, SequenceNumber DurableThrough, int PartCount, ReadOnlyMemory<byte> Body)
{
    /// <summary>The version of the layout.</summary>
    public const byte Version = 1;

    private const int HeaderBytes = 2 + (2 * sizeof(ulong)) + sizeof(int);
    private const int BodyBytes = 1 << 20; // a longer intent continues in another marker

    /// <summary>Encodes samples as one or more bodies. A series has one array of labels, which is written once for each body.</summary>
    public static List<byte[]> Encode(IEnumerable<WideSample> samples)
    {
        var bodies = new List<byte[]>();
        var body = new PayloadBuilder();
        var numbers = new Dictionary<byte[], int>(ReferenceEqualityComparer.Instance);
        long previousNs = 0;
        foreach (WideSample sample in samples)
        {
            if (body.LengthBytes >= BodyBytes)
            {
                bodies.Add(body.Payload.ToArray());
                body.Clear();
                numbers.Clear();
                previousNs = 0;
            }

            bool isNew = numbers.TryAdd(sample.Labels, numbers.Count);
            body.WriteVarint((uint)numbers[sample.Labels]);
            if (isNew)
            {
                body.WriteSized(sample.Labels);
            }

            body.WriteZigZag(unchecked(sample.TimestampNs - previousNs));
            body.WriteByte(sample.Tag);
            body.WriteUInt64(sample.Bits);
            previousNs = sample.TimestampNs;
        }

        return body.LengthBytes == 0 ? bodies : [.. bodies, body.Payload.ToArray()];
    }

    /// <summary>Reads a marker's payload; null if it has another kind or version.</summary>
    public static IntentPayload? TryRead(ReadOnlySpan<byte> payload) => payload is not [MarkPayload.Intent, Version, ..] || payload.Length < HeaderBytes
        ? null
        : new IntentPayload(
            new SequenceNumber(BinaryPrimitives.ReadUInt64LittleEndian(payload[2..])),
            new SequenceNumber(BinaryPrimitives.ReadUInt64LittleEndian(payload[10..])),
            BinaryPrimitives.ReadInt32LittleEndian(payload[18..]),
            payload[HeaderBytes..].ToArray());

    public MarkPayload ToMark()
    {
        byte[] bytes = new byte[HeaderBytes + Body.Length];
        (bytes[0], bytes[1]) = (MarkPayload.Intent, Version);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(2), Sequence.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(10), DurableThrough.Value);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(18), PartCount);
        Body.Span.CopyTo(bytes.AsSpan(HeaderBytes));
        return new MarkPayload(bytes);
    }

    /// <summary>Returns null if the body is malformed.</summary>
    public List<WideSample>? TryDecode()
    {
        ReadOnlySpan<byte> body = Body.Span;
        var samples = new List<WideSample>();
        var series = new List<byte[]>();
        long timestampNs = 0;
        for (int at = 0; at < body.Length; at += OpaqueValue.IntegerBytes)
        {
            if (!Varint.TryReadCount(body, ref at, series.Count, out int number))
            {
                return null;
            }

            if (number == series.Count)
            {
                if (!PayloadBuilder.TryReadSized(body, ref at, out ReadOnlySpan<byte> labels) || !CanonicalLabels.IsCanonical(labels))
                {
                    return null;
                }

                series.Add(labels.ToArray());
            }

            if (!Varint.TryReadZigZag(body, ref at, out long deltaNs) || body.Length - at < OpaqueValue.IntegerBytes
                || body[at] is not (WideSample.FloatTag or OpaqueValue.SignedTag or OpaqueValue.UnsignedTag))
            {
                return null;
            }

            timestampNs = unchecked(timestampNs + deltaNs);
            samples.Add(new WideSample(series[number], timestampNs, body[at], BinaryPrimitives.ReadUInt64LittleEndian(body[(at + 1)..])));
        }

        return samples;
    }
}
