using System.Buffers;
using System.Buffers.Binary;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>Writes remote-read responses in either form. Not thread-safe; reused.</summary>
/// <remarks>
/// ReadResponse: 1 results, each with 1 series. A frame of the stream: uvarint length, u32 BE CRC-32C of the message, the message ChunkedReadResponse: 1
/// series, 2 index of the query.
/// </remarks>
internal sealed class RemoteReadAnswer
{
    private const int MaxFrameBytes = 1 << 20; // the frame size of Prometheus; its reader accepts up to 50 MB

    private readonly ProtobufWriter _labels = new();
    private readonly ProtobufWriter _label = new();
    private readonly ProtobufWriter _message = new();

    /// <summary>Writes the one message of <see cref="RemoteReadForm.Samples"/> as a Snappy block.</summary>
    /// <param name="results">The series of each query, in the order of the queries.</param>
    public byte[] WriteSamples(IReadOnlyList<IReadOnlyList<RemoteReadSeries>> results)
    {
        ArgumentNullException.ThrowIfNull(results);
        var result = new ProtobufWriter();
        var response = new ProtobufWriter();
        foreach (IReadOnlyList<RemoteReadSeries> series in results)
        {
            result.Clear();
            foreach (RemoteReadSeries one in series)
            {
                WriteLabels(one.Labels);
                result.Head(1, _labels.Length + one.Parts.Sum(part => part.Length));
                result.Raw(_labels.Written);
                foreach (byte[] part in one.Parts)
                {
                    result.Raw(part);
                }
            }

            response.Bytes(1, result.Written);
        }

        return SnappyBlock.Encode(response.Written);
    }

    /// <summary>Writes the frames of one series of <see cref="RemoteReadForm.Chunks"/>: one, or more where it is long.</summary>
    /// <param name="series">The series.</param>
    /// <param name="queryIndex">The index of the query in the request.</param>
    /// <param name="output">Where the frames are written.</param>
    public void WriteFrames(RemoteReadSeries series, int queryIndex, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(series);
        ArgumentNullException.ThrowIfNull(output);
        WriteLabels(series.Labels);
        for (int next = 0; next < series.Parts.Count;)
        {
            int first = next;
            int length = _labels.Length;
            while (next < series.Parts.Count && (next == first || length + series.Parts[next].Length <= MaxFrameBytes))
            {
                length += series.Parts[next++].Length;
            }

            _message.Clear();
            _message.Head(1, length);
            _message.Raw(_labels.Written);
            for (int i = first; i < next; i++)
            {
                _message.Raw(series.Parts[i]);
            }

            _message.Integer(2, (ulong)queryIndex);
            WriteFrame(_message.Written, output);
        }
    }

    private static void WriteFrame(ReadOnlySpan<byte> message, IBufferWriter<byte> output)
    {
        const int maxHeadBytes = 10 + sizeof(uint);
        Span<byte> head = output.GetSpan(maxHeadBytes);
        int position = 0;
        uint length = (uint)message.Length;
        for (; length >= 0x80; length >>= 7)
        {
            head[position++] = (byte)(length | 0x80);
        }

        head[position++] = (byte)length;
        BinaryPrimitives.WriteUInt32BigEndian(head[position..], Castagnoli.Compute(message));
        output.Advance(position + sizeof(uint));
        output.Write(message);
    }

    private void WriteLabels(LabelSet labels)
    {
        _labels.Clear();
        ReadOnlySpan<byte> rest = labels.Canonical;
        while (!rest.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            _label.Clear();
            _label.Bytes(1, label.Name);
            _label.Bytes(2, label.Value);
            _labels.Bytes(1, _label.Written);
        }
    }
}
