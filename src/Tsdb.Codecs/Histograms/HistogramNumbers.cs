using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Histograms;

/// <summary>Splits an encoded integer histogram into its numbers and its <see cref="HistogramLayout"/> bytes. Reusable; not thread-safe.</summary>
internal sealed class HistogramNumbers
{
    private readonly List<ulong> _buckets = [];
    private byte[] _layout = [];
    private int _layoutBytes;

    /// <summary>The sum of the observations.</summary>
    public double Sum { get; private set; }

    /// <summary>The number of observations.</summary>
    public ulong Count { get; private set; }

    /// <summary>The number of observations in the zero bucket.</summary>
    public ulong ZeroCount { get; private set; }

    /// <summary>The count of each bucket, positive ones first.</summary>
    public ReadOnlySpan<ulong> Buckets => CollectionsMarshal.AsSpan(_buckets);

    /// <summary>The bytes of the layout.</summary>
    public ReadOnlySpan<byte> Layout => _layout.AsSpan(0, _layoutBytes);

    /// <summary>Splits a histogram; returns false if it is not an integer histogram.</summary>
    public bool TryRead(ReadOnlySpan<byte> encoded)
    {
        _buckets.Clear();
        _layoutBytes = 0;
        _layout = _layout.Length < encoded.Length ? new byte[encoded.Length] : _layout;
        int position = HistogramLayout.HeadLengthOf(encoded);
        if (position == 0 || encoded.Length - position < sizeof(double))
        {
            return false;
        }

        AddToLayout(encoded[..position]);
        Sum = BinaryPrimitives.ReadDoubleLittleEndian(encoded[position..]);
        position += sizeof(double);
        if (!Varint.TryRead(encoded, ref position, out ulong count)
            || !Varint.TryRead(encoded, ref position, out ulong zeroCount)
            || !TryReadSide(encoded, ref position)
            || !TryReadSide(encoded, ref position))
        {
            return false;
        }

        (Count, ZeroCount) = (count, zeroCount);
        AddToLayout(encoded[position..]);
        return true;
    }

    /// <summary>Encodes a histogram from its layout and numbers, and returns its length.</summary>
    /// <param name="layout">The layout.</param>
    /// <param name="sum">The sum.</param>
    /// <param name="count">The number of observations.</param>
    /// <param name="zeroCount">The number of observations in the zero bucket.</param>
    /// <param name="buckets">The count of each bucket.</param>
    /// <param name="destination">At least <see cref="MaxLengthOf"/> bytes.</param>
    public static int Write(HistogramLayout layout, double sum, ulong count, ulong zeroCount, ReadOnlySpan<ulong> buckets, Span<byte> destination)
    {
        layout.Head.CopyTo(destination);
        int length = layout.Head.Length;
        BinaryPrimitives.WriteDoubleLittleEndian(destination[length..], sum);
        length += sizeof(double);
        length += Varint.Write(destination[length..], count);
        length += Varint.Write(destination[length..], zeroCount);
        length += WriteSide(layout.PositiveSpans, buckets[..layout.Positives], destination[length..]);
        length += WriteSide(layout.NegativeSpans, buckets[layout.Positives..], destination[length..]);
        layout.Bounds.CopyTo(destination[length..]);
        return length + layout.Bounds.Length;
    }

    /// <summary>Returns the maximum encoded size of a histogram with this layout.</summary>
    public static int MaxLengthOf(HistogramLayout layout) => layout.Bytes.Length + sizeof(double) + ((2 + layout.Buckets.Count) * Varint.MaxLength);

    private static int WriteSide(ReadOnlySpan<byte> spans, ReadOnlySpan<ulong> counts, Span<byte> destination)
    {
        spans.CopyTo(destination);
        int length = spans.Length;
        ulong before = 0;
        foreach (ulong count in counts)
        {
            ulong difference = ZigZag.Encode(unchecked((long)(count - before)));
            if (difference < 0x80)
            {
                destination[length++] = (byte)difference;
            }
            else
            {
                length += Varint.Write(destination[length..], difference);
            }

            before = count;
        }

        return length;
    }

    private bool TryReadSide(ReadOnlySpan<byte> encoded, ref int position)
    {
        int start = position;
        if (!Varint.TryReadCount(encoded, ref position, encoded.Length, out int spans))
        {
            return false;
        }

        long buckets = 0;
        for (int i = 0; i < spans; i++)
        {
            if (!Varint.TryReadZigZag(encoded, ref position, out _) || !Varint.TryReadCount(encoded, ref position, encoded.Length, out int length))
            {
                return false;
            }

            buckets += length;
        }

        AddToLayout(encoded[start..position]);
        ulong count = 0;
        for (; buckets > 0; buckets--)
        {
            if (!Varint.TryReadZigZag(encoded, ref position, out long difference))
            {
                return false;
            }

            count = unchecked(count + (ulong)difference);
            _buckets.Add(count);
        }

        return true;
    }

    private void AddToLayout(ReadOnlySpan<byte> part)
    {
        part.CopyTo(_layout.AsSpan(_layoutBytes));
        _layoutBytes += part.Length;
    }
}
