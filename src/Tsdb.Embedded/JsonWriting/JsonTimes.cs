using System.Buffers.Binary;
using System.Buffers.Text;
using System.Runtime.Intrinsics;
using Tsdb.Model.Formatting;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.JsonWriting;

/// <summary>Writes timestamps as comma-separated milliseconds after an opening bracket. Used by one request.</summary>
/// <remarks>
/// All but the last 8 digits stay the same for about a day and are cached as text. The last 8 are formatted for 2 timestamps at a time with SIMD.
/// </remarks>
internal sealed class JsonTimes
{
    private const ulong NsPerMs = Timestamps.NsPerMillisecond;
    private const int MaxTimeBytes = 24; // including the separator and overwritten slack
    private const int TimesPerBuffer = JsonText.MaxSpanBytes / MaxTimeBytes;

    private ulong _start = ulong.MaxValue / 2; // the cached time, with its last 8 digits zero; initially none
    private ulong _upper; // a comma and the leading digits of that time, as text
    private int _upperBytes;

    /// <summary>Writes ascending timestamps.</summary>
    public void Write(JsonText output, ReadOnlySpan<long> timestampsNs)
    {
        byte separator = (byte)'[';
        while (!timestampsNs.IsEmpty)
        {
            int count = Math.Min(TimesPerBuffer, timestampsNs.Length);
            Span<byte> buffer = output.GetSpan(MaxTimeBytes * count);
            int length = Write(timestampsNs[..count], buffer);
            buffer[0] = separator;
            output.Advance(length);
            timestampsNs = timestampsNs[count..];
            separator = (byte)',';
        }
    }

    // Writes a comma before each timestamp.
    private int Write(ReadOnlySpan<long> timestampsNs, Span<byte> buffer)
    {
        int at = 0;
        int i = 0;
        while (i < timestampsNs.Length)
        {
            ulong first = ((ulong)timestampsNs[i] / NsPerMs) - _start;
            ulong second = ((ulong)timestampsNs[Math.Min(i + 1, timestampsNs.Length - 1)] / NsPerMs) - _start;
            if (timestampsNs[i] >= 0 && Math.Max(first, second) < DigitBlocks.EightDigitsEnd)
            {
                Vector128<ulong> digits = DigitBlocks.Sixteen(first, second).AsUInt64() | Vector128.Create(DigitBlocks.Zeros);
                at += WriteEight(digits.ToScalar(), buffer[at..]);
                if (i + 1 < timestampsNs.Length)
                {
                    at += WriteEight(digits.GetElement(1), buffer[at..]);
                }

                i += 2;
            }
            else
            {
                at += WriteAny(Timestamps.ToMilliseconds(timestampsNs[i]), buffer[at..]);
                i++;
            }
        }

        return at;
    }

    private int WriteEight(ulong digits, Span<byte> text)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(text, _upper);
        BinaryPrimitives.WriteUInt64LittleEndian(text[_upperBytes..], digits);
        return _upperBytes + 8;
    }

    // Slow path for a timestamp with other leading digits, or none. Caches the new leading digits.
    private int WriteAny(long timestampMs, Span<byte> text)
    {
        text[0] = (byte)',';
        Utf8Formatter.TryFormat(timestampMs, text[1..], out int length);
        if (timestampMs >= (long)DigitBlocks.EightDigitsEnd)
        {
            _start = (ulong)timestampMs / DigitBlocks.EightDigitsEnd * DigitBlocks.EightDigitsEnd;
            _upper = BinaryPrimitives.ReadUInt64LittleEndian(text);
            _upperBytes = 1 + length - 8;
        }

        return 1 + length;
    }
}
