using System.Buffers;
using Google.Protobuf;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Groups;

/// <summary>Encodes a list of label sets, each as its difference from the one before. Reusable; not thread-safe.</summary>
/// <remarks>
/// Consecutive series usually differ only in their metric name or in one label. Each is three varints (the bytes shared at its start, those shared at its
/// end, and those between) followed by the bytes between.
/// </remarks>
internal sealed class PackedLabels
{
    private readonly ArrayBufferWriter<byte> _packed = new();
    private readonly ArrayBufferWriter<byte> _previous = new();

    /// <summary>The number of label sets since the last <see cref="Take"/>.</summary>
    public int Count { get; private set; }

    /// <summary>Their encoded size.</summary>
    public int SizeBytes => _packed.WrittenCount;

    /// <summary>Decodes a list. Each label set is valid until the next is read.</summary>
    /// <exception cref="CorruptionException">The list is malformed.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> Read(ByteString packed)
    {
        (ArrayBufferWriter<byte> previous, ArrayBufferWriter<byte> labels) = (new(), new());
        for (int position = 0; position < packed.Length; (previous, labels) = (labels, previous))
        {
            labels.ResetWrittenCount();
            ReadNext(packed.Span, ref position, previous.WrittenSpan, labels);
            yield return labels.WrittenMemory;
        }
    }

    public void Add(ReadOnlySpan<byte> labels)
    {
        ReadOnlySpan<byte> previous = _previous.WrittenSpan;
        int start = labels.CommonPrefixLength(previous);
        int end = CommonSuffixLength(labels[start..], previous);
        ReadOnlySpan<byte> between = labels[start..^end];
        foreach (int length in (ReadOnlySpan<int>)[start, end, between.Length])
        {
            _packed.Advance(Varint.Write(_packed.GetSpan(Varint.MaxLength32), (uint)length));
        }

        _packed.Write(between);
        _previous.ResetWrittenCount();
        _previous.Write(labels);
        Count++;
    }

    /// <summary>Returns the list, and starts the next.</summary>
    public ByteString Take()
    {
        ByteString packed = ByteString.CopyFrom(_packed.WrittenSpan);
        _packed.ResetWrittenCount();
        _previous.ResetWrittenCount();
        Count = 0;
        return packed;
    }

    private static void ReadNext(ReadOnlySpan<byte> packed, ref int position, ReadOnlySpan<byte> previous, ArrayBufferWriter<byte> labels)
    {
        if (!Varint.TryReadUInt32(packed, ref position, out uint start) || start > previous.Length
            || !Varint.TryReadUInt32(packed, ref position, out uint end) || end > previous.Length
            || !Varint.TryReadUInt32(packed, ref position, out uint between) || between > packed.Length - position)
        {
            throw new CorruptionException("a message from another node", position, "the labels are malformed");
        }

        labels.Write(previous[..(int)start]);
        labels.Write(packed.Slice(position, (int)between));
        labels.Write(previous[^(int)end..]);
        position += (int)between;
    }

    private static int CommonSuffixLength(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        int length = 0;
        for (int step = 32, limit = Math.Min(left.Length, right.Length); step > 0; step /= 2)
        {
            while (length + step <= limit && left[^(length + step)..^length].SequenceEqual(right[^(length + step)..^length]))
            {
                length += step;
            }
        }

        return length;
    }
}
