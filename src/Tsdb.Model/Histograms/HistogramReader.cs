using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;

namespace Tsdb.Model.Histograms;

/// <summary>Reads the fields of one histogram from untrusted bytes. See <see cref="HistogramCodec"/> for the format.</summary>
internal ref struct HistogramReader(ReadOnlySpan<byte> source)
{
    private readonly ReadOnlySpan<byte> _source = source;
    private int _position;

    /// <summary>The unread bytes.</summary>
    public readonly ReadOnlySpan<byte> Rest => _source[_position..];

    private readonly int Remaining => _source.Length - _position;

    /// <summary>Reads a histogram that must span the whole input.</summary>
    public bool TryRead([NotNullWhen(true)] out NativeHistogram? histogram)
    {
        histogram = null;
        return TryReadHead(out Head head)
            && ((head.Flags & HistogramCodec.FloatFlag) != 0 ? TryReadFloats(head, out histogram) : TryReadIntegers(head, out histogram))
            && Remaining == 0;
    }

    /// <summary>Reads the fields that precede the counts.</summary>
    public bool TryReadHead(out Head head)
    {
        head = default;
        if (!TryReadByte(out byte flags)
            || (flags & HistogramCodec.UnknownFlags) != 0
            || !TryReadZigZag(out long schema)
            || schema is < int.MinValue or > int.MaxValue
            || !TryReadDouble(out double zeroThreshold)
            || !TryReadDouble(out double sum))
        {
            return false;
        }

        head = new Head(flags, (int)schema, zeroThreshold, sum);
        return true;
    }

    /// <summary>Reads a count of either kind as a double.</summary>
    public bool TryReadCount(bool isFloat, out double count)
    {
        if (isFloat)
        {
            return TryReadDouble(out count);
        }

        bool isRead = TryReadVarint(out ulong integer);
        count = integer;
        return isRead;
    }

    /// <summary>Reads the integer counts of buckets as doubles.</summary>
    public bool TryReadCounts(Span<double> counts)
    {
        ReadOnlySpan<byte> source = _source;
        int at = _position;
        ulong before = 0;
        foreach (ref double count in counts)
        {
            // Nearly all deltas take 1 or 2 bytes, unpredictably. Queries read millions of them, so decode without branching on the length.
            ulong folded;
            if (BinaryPrimitives.TryReadUInt16LittleEndian(source[at..], out ushort two) && (two & 0x8080) != 0x8080)
            {
                int continuation = (two >> 7) & 1;
                folded = (ulong)((two & 0x7F) | ((two >> 1) & 0x3F80 & -continuation));
                at += 1 + continuation;
            }
            else
            {
                _position = at;
                if (!TryReadVarint(out folded))
                {
                    return false;
                }

                at = _position;
            }

            before = unchecked(before + ((folded >> 1) ^ (0 - (folded & 1))));
            count = before <= long.MaxValue ? (double)(long)before : before; // without AVX-512, only signed integers convert in one instruction
        }

        _position = at;
        return true;
    }

    public bool TryReadDoubles(Span<double> values)
    {
        foreach (ref double value in values)
        {
            if (!TryReadDouble(out value))
            {
                return false;
            }
        }

        return true;
    }

    public void Skip(int bytes) => _position += bytes;

    private bool TryReadIntegers(Head head, [NotNullWhen(true)] out NativeHistogram? histogram)
    {
        histogram = null;
        if (!TryReadVarint(out ulong count)
            || !TryReadVarint(out ulong zeroCount)
            || !TryReadSpans(out HistogramSpan[] positiveSpans, out int positives)
            || !TryReadCounts(positives, out ulong[] positiveCounts)
            || !TryReadSpans(out HistogramSpan[] negativeSpans, out int negatives)
            || !TryReadCounts(negatives, out ulong[] negativeCounts)
            || !TryReadCustomBounds(head.Flags, out double[] customBounds))
        {
            return false;
        }

        histogram = new IntegerHistogram
        {
            Schema = head.Schema,
            ResetHint = head.ResetHint,
            ZeroThreshold = head.ZeroThreshold,
            Sum = head.Sum,
            Count = count,
            ZeroCount = zeroCount,
            PositiveSpans = positiveSpans,
            PositiveCounts = positiveCounts,
            NegativeSpans = negativeSpans,
            NegativeCounts = negativeCounts,
            CustomBounds = customBounds,
        };
        return true;
    }

    private bool TryReadFloats(Head head, [NotNullWhen(true)] out NativeHistogram? histogram)
    {
        histogram = null;
        if (!TryReadDouble(out double count)
            || !TryReadDouble(out double zeroCount)
            || !TryReadSpans(out HistogramSpan[] positiveSpans, out int positives)
            || !TryReadDoubles(positives, out double[] positiveCounts)
            || !TryReadSpans(out HistogramSpan[] negativeSpans, out int negatives)
            || !TryReadDoubles(negatives, out double[] negativeCounts)
            || !TryReadCustomBounds(head.Flags, out double[] customBounds))
        {
            return false;
        }

        histogram = new FloatHistogram
        {
            Schema = head.Schema,
            ResetHint = head.ResetHint,
            ZeroThreshold = head.ZeroThreshold,
            Sum = head.Sum,
            Count = count,
            ZeroCount = zeroCount,
            PositiveSpans = positiveSpans,
            PositiveCounts = positiveCounts,
            NegativeSpans = negativeSpans,
            NegativeCounts = negativeCounts,
            CustomBounds = customBounds,
        };
        return true;
    }

    /// <summary>Reads the spans of one side. Their count is checked against the remaining input before allocating.</summary>
    public bool TryReadSpans(out HistogramSpan[] spans, out int buckets)
    {
        spans = [];
        buckets = 0;
        if (!TryReadVarint(out ulong count) || count > (ulong)(Remaining / 2))
        {
            return false;
        }

        spans = count == 0 ? [] : new HistogramSpan[count];
        long total = 0;
        for (int i = 0; i < spans.Length; i++)
        {
            if (!TryReadZigZag(out long offset) || offset is < int.MinValue or > int.MaxValue || !TryReadVarint(out ulong length) || length > int.MaxValue)
            {
                return false;
            }

            spans[i] = new HistogramSpan((int)offset, (uint)length);
            total += (long)length;
        }

        buckets = (int)Math.Min(total, int.MaxValue); // exceeds any input, so reading the counts rejects it
        return true;
    }

    private bool TryReadCounts(int buckets, out ulong[] counts)
    {
        counts = [];
        if (buckets > Remaining)
        {
            return false;
        }

        counts = buckets == 0 ? [] : new ulong[buckets];
        ulong before = 0;
        for (int i = 0; i < counts.Length; i++)
        {
            if (!TryReadZigZag(out long difference))
            {
                return false;
            }

            before = unchecked(before + (ulong)difference);
            counts[i] = before;
        }

        return true;
    }

    private bool TryReadDoubles(int count, out double[] values)
    {
        values = [];
        if (count > Remaining / sizeof(double))
        {
            return false;
        }

        values = count == 0 ? [] : new double[count];
        for (int i = 0; i < values.Length; i++)
        {
            TryReadDouble(out values[i]);
        }

        return true;
    }

    /// <summary>Reads the custom bounds if their flag is set.</summary>
    public bool TryReadCustomBounds(byte flags, out double[] bounds)
    {
        bounds = [];
        return (flags & HistogramCodec.CustomBoundsFlag) == 0
            || (TryReadVarint(out ulong count) && count is > 0 and <= int.MaxValue && TryReadDoubles((int)count, out bounds));
    }

    private bool TryReadDouble(out double value)
    {
        bool isAvailable = Remaining >= sizeof(double);
        value = isAvailable ? BinaryPrimitives.ReadDoubleLittleEndian(_source[_position..]) : 0;
        _position += isAvailable ? sizeof(double) : 0;
        return isAvailable;
    }

    private bool TryReadZigZag(out long value)
    {
        bool isRead = TryReadVarint(out ulong folded);
        value = (long)(folded >> 1) ^ -(long)(folded & 1);
        return isRead;
    }

    private bool TryReadVarint(out ulong value)
    {
        value = 0;
        for (int shift = 0; shift < 64 && TryReadByte(out byte part); shift += 7)
        {
            if (shift == 63 && part > 1)
            {
                return false; // only one bit of the tenth byte is usable
            }

            value |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
            {
                return true;
            }
        }

        return false;
    }

    private bool TryReadByte(out byte value)
    {
        bool isAvailable = Remaining > 0;
        value = isAvailable ? _source[_position] : (byte)0;
        _position += isAvailable ? 1 : 0;
        return isAvailable;
    }

    /// <summary>The fields that precede the counts.</summary>
    public readonly record struct Head(byte Flags, int Schema, double ZeroThreshold, double Sum)
    {
        public CounterResetHint ResetHint => (CounterResetHint)((Flags >> HistogramCodec.ResetHintShift) & HistogramCodec.ResetHintMask);
    }
}
