using System.Buffers.Binary;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Wal.Format;

/// <summary>An intent of release 0.6.0: the wide integers of a write, as floats and exact copies, which were in different shards.</summary>
/// <param name="Sequence">The write.</param>
/// <param name="DurableThrough">All writes with an intent up to this one were durable in all shards.</param>
/// <param name="PartCount">The number of all samples of the write in this shard, which follow the marker.</param>
/// <param name="Body">The encoded samples.</param>
internal sealed record IntentPayload(SequenceNumber Sequence, SequenceNumber DurableThrough, int PartCount, ReadOnlyMemory<byte> Body)
{
    /// <summary>The version of the layout.</summary>
    public const byte Version = 1;

    private const int HeaderBytes = 2 + (2 * sizeof(ulong)) + sizeof(int);

    /// <summary>Reads a marker's payload; null if it has another kind or version.</summary>
    public static IntentPayload? TryRead(ReadOnlySpan<byte> payload) => payload is not [MarkPayload.Intent, Version, ..] || payload.Length < HeaderBytes
        ? null
        : new IntentPayload(
            new SequenceNumber(BinaryPrimitives.ReadUInt64LittleEndian(payload[2..])),
            new SequenceNumber(BinaryPrimitives.ReadUInt64LittleEndian(payload[10..])),
            BinaryPrimitives.ReadInt32LittleEndian(payload[18..]),
            payload[HeaderBytes..].ToArray());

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
