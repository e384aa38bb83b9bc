using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Reads the exemplars of a series into the sink. The two protocol versions differ only in how labels are encoded. Not thread-safe.</summary>
/// <remarks>Exemplar fields: 1 labels, 2 value, 3 timestamp.</remarks>
/// <param name="sink">Receives the exemplars.</param>
/// <param name="exemplarTag">The field of an exemplar.</param>
internal sealed class ExemplarReader(SampleSink sink, uint exemplarTag)
{
    private const uint LabelsTag = (1 << 3) | 2;
    private const uint ValueTag = (2 << 3) | 1;
    private const uint TimestampTag = 3 << 3;

    private readonly ExemplarLabels _labels = new();

    /// <summary>Reads all exemplars of a series; false when one is malformed.</summary>
    /// <param name="message">The series, or the part of it that has its exemplars.</param>
    /// <param name="series">Its labels, canonical.</param>
    /// <param name="form">Reads the labels of an exemplar.</param>
    public bool TryTakeAll<TLabels>(ReadOnlySpan<byte> message, ReadOnlySpan<byte> series, scoped TLabels form)
        where TLabels : struct, IExemplarLabels, allows ref struct
    {
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && (tag == exemplarTag
                ? reader.TryReadBytes(out ReadOnlySpan<byte> exemplar) && TryTake(exemplar, series, form)
                : reader.TrySkip(tag));
        }

        return isRead;
    }

    private bool TryTake<TLabels>(ReadOnlySpan<byte> message, ReadOnlySpan<byte> series, scoped TLabels form)
        where TLabels : struct, IExemplarLabels, allows ref struct
    {
        _labels.Begin();
        double value = 0;
        ulong timestampMs = 0;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                LabelsTag => reader.TryReadBytes(out ReadOnlySpan<byte> labels) && form.TryRead(labels, _labels),
                ValueTag => reader.TryReadDouble(out value),
                TimestampTag => reader.TryReadVarint(out timestampMs),
                _ => reader.TrySkip(tag),
            };
        }

        if (isRead && _labels.TryFinish(out ReadOnlySpan<byte> canonical))
        {
            sink.AddExemplar(series, canonical, (long)timestampMs, value);
        }
        else if (isRead)
        {
            sink.Tally.ExemplarsDropped++;
        }

        return isRead;
    }
}
