using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Gorilla;

/// <summary>Reads the chunks that <see cref="GorillaEncoder"/> writes; see that class for the bit layout.</summary>
/// <remarks>
/// Safe on any bytes: it reads none outside the span and writes none outside the columns. It may read a chunk that is still being appended to,
/// up to the count of samples published. Thread-safe.
/// </remarks>
internal static class GorillaDecoder
{
    // The size of the first sample, and the minimum size of any other, in bits.
    internal const int FirstSampleBits = 128;
    internal const int MinSampleBits = 2;

    // A sample with unchanged delta and value is 2 zero bits; one peek covers this many of them.
    internal const int RunLength = BitReader.PeekBits / MinSampleBits;

    /// <summary>Decodes the first <paramref name="count"/> samples of a chunk.</summary>
    /// <param name="payload">The chunk's bytes; trailing bytes are ignored.</param>
    /// <param name="unit">The unit of the chunk's timestamps.</param>
    /// <param name="count">The number of samples, at least 1.</param>
    /// <param name="timestampsNs">Receives the timestamps; at least <paramref name="count"/> long.</param>
    /// <param name="values">Receives the values; at least <paramref name="count"/> long.</param>
    /// <returns>
    /// False if the bytes are not a chunk of that many samples; the columns are then undefined. Corruption that decodes to different samples is detected by the
    /// checksum, not here.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException">A column is shorter than <paramref name="count"/>.</exception>
    public static bool TryDecode(ReadOnlySpan<byte> payload, TimeUnit unit, int count, Span<long> timestampsNs, Span<double> values)
    {
        long bitCount = (long)payload.Length * 8;
        if (count < 1 || !GorillaUnits.IsKnown(unit) || bitCount < FirstSampleBits + ((long)MinSampleBits * (count - 1)))
        {
            return false;
        }

        timestampsNs = timestampsNs[..count];
        values = values[..count];

        // All arithmetic wraps around, and multiplication distributes over it: sums of nanoseconds equal the nanoseconds of sums.
        long nsPerUnit = GorillaUnits.NsPer(unit);
        var state = new GorillaReadState
        {
            Position = FirstSampleBits,
            Count = 1,
            TimestampNs = (long)BitReader.Read(payload, 0, 64) * nsPerUnit,
            Value = BitReader.Read(payload, 64, 64),
            WindowLength = 64,
        };
        timestampsNs[0] = state.TimestampNs;
        values[0] = BitConverter.UInt64BitsToDouble(state.Value);
        while (state.Count < count)
        {
            bool isChunk = state.WindowLength <= ShortWindows.MaxLength
                ? ShortWindows.TryRead(payload, ref state, nsPerUnit, timestampsNs, values)
                : LongWindows.TryRead(payload, ref state, nsPerUnit, timestampsNs, values);
            if (!isChunk)
            {
                return false;
            }
        }

        return state.Position <= bitCount;
    }

    /// <summary>Returns true if the bits start with <see cref="RunLength"/> samples of unchanged delta and value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool IsRun(ulong bits) => bits < 1ul << (64 - (RunLength * MinSampleBits));

    /// <summary>Fills a column with evenly spaced timestamps and returns the last. A fast path for constant series, which are common.</summary>
    internal static long Repeat(Span<long> timestampsNs, long timestampNs, long deltaNs)
    {
        for (int i = 0; i < timestampsNs.Length; i++)
        {
            timestampNs += deltaNs;
            timestampsNs[i] = timestampNs;
        }

        return timestampNs;
    }

    /// <summary>
    /// Decodes the window from the XOR code at the start of <paramref name="bits"/>. The trailing count is negative if the window is invalid.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static (int Length, int Trailing) Window(ulong bits)
    {
        int leading = (int)(bits >> 57) & GorillaEncoder.MaxLeading;
        int length = (((int)(bits >> 51) - 1) & 63) + 1; // 0 stands for 64
        return (length, 64 - leading - length);
    }

    /// <summary>Decodes the delta-of-delta at <paramref name="position"/>, given the peeked <paramref name="bits"/> and their leading ones.</summary>
    internal static long ReadDelta(ReadOnlySpan<byte> payload, long position, ulong bits, int ones) =>
        ones > GorillaEncoder.MaxDeltaOnes
            ? (long)BitReader.Read(payload, position + GorillaEncoder.WideDeltaOnes, 64)
            : (long)(bits << (ones + 1)) >> (64 - (ones * GorillaEncoder.DeltaBitsPerOne));

    /// <summary>Returns the bit length of a delta-of-delta code with the given number of leading ones.</summary>
    internal static int DeltaCodeLength(int ones) =>
        ones > GorillaEncoder.MaxDeltaOnes ? GorillaEncoder.WideDeltaOnes + 64 : 1 + (ones * (1 + GorillaEncoder.DeltaBitsPerOne));
}
