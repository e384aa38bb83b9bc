using System.Numerics;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Gorilla;

/// <summary>Decodes samples while the XOR window is short, as for integer values. Thread-safe.</summary>
/// <remarks>
/// Whether such a value repeats is unpredictable, so masks replace branches. One peek covers several samples, which amortizes the load latency. Branches handle
/// only the rare cases: a new delta or a new window.
/// </remarks>
internal static class ShortWindows
{
    /// <summary>The longest window handled here, enough for integers up to a few thousand. Counters have longer windows and rarely repeat.</summary>
    public const int MaxLength = 13;

    // A sample with unchanged delta and window starts with 00 (same value) or 010 plus the window's bits. All other prefixes are greater.
    private const int SampleBits = 3;
    private const int MaxDeltaBits = BitReader.PeekBits - MaxLength - 2; // after a longer delta code, one peek may not cover the whole value
    private const ulong FirstOther = 0b011ul << 61;
    private const ulong FirstNewWindow = 0b11ul << 62;

    /// <summary>Reads until the columns are full or the window is long.</summary>
    /// <param name="payload">The chunk's bytes.</param>
    /// <param name="state">The read state; advanced by this call.</param>
    /// <param name="nsPerUnit">Nanoseconds in the unit of its timestamps.</param>
    /// <param name="timestampsNs">Receives the timestamps, from the state's count onward.</param>
    /// <param name="values">Receives the values; same length.</param>
    /// <returns>False if the chunk is invalid.</returns>
    public static bool TryRead(ReadOnlySpan<byte> payload, ref GorillaReadState state, long nsPerUnit, Span<long> timestampsNs, Span<double> values)
    {
        (long position, long timestampNs, long deltaNs, ulong value) = (state.Position, state.TimestampNs, state.DeltaNs, state.Value);
        (int windowLength, int windowTrailing) = (state.WindowLength, state.WindowTrailing);
        int samplesPerPeek = SamplesPerPeek(windowLength);
        values = values[..timestampsNs.Length];
        int i = state.Count;
        while (i < timestampsNs.Length)
        {
            ulong bits = BitReader.Peek(payload, position);
            if (bits < FirstOther)
            {
                if (GorillaDecoder.IsRun(bits) && timestampsNs.Length - i >= GorillaDecoder.RunLength)
                {
                    timestampNs = GorillaDecoder.Repeat(timestampsNs.Slice(i, GorillaDecoder.RunLength), timestampNs, deltaNs);
                    values.Slice(i, GorillaDecoder.RunLength).Fill(BitConverter.UInt64BitsToDouble(value));
                    position += GorillaDecoder.RunLength * GorillaDecoder.MinSampleBits;
                    i += GorillaDecoder.RunLength;
                    continue;
                }

                int end = Math.Min(i + samplesPerPeek, timestampsNs.Length);
                do
                {
                    ulong changes = (ulong)((long)(bits << 1) >> 63);
                    value ^= ((bits << SampleBits >> (64 - windowLength)) & changes) << windowTrailing;
                    int length = GorillaDecoder.MinSampleBits + ((int)changes & (windowLength + SampleBits - GorillaDecoder.MinSampleBits));
                    timestampNs += deltaNs;
                    timestampsNs[i] = timestampNs;
                    values[i] = BitConverter.UInt64BitsToDouble(value);
                    bits <<= length;
                    position += length;
                    i++;
                }
                while (i < end && bits < FirstOther);
                continue;
            }

            if ((long)bits >= 0)
            {
                bits <<= 1;
                position++;
            }
            else
            {
                int ones = BitOperations.LeadingZeroCount(~bits);
                deltaNs += nsPerUnit * GorillaDecoder.ReadDelta(payload, position, bits, ones);
                int codeLength = GorillaDecoder.DeltaCodeLength(ones);
                position += codeLength;
                bits = codeLength <= MaxDeltaBits ? bits << codeLength : BitReader.Peek(payload, position);
            }

            if (bits >= FirstNewWindow)
            {
                (windowLength, windowTrailing) = GorillaDecoder.Window(bits);
                if (windowTrailing < 0)
                {
                    return false;
                }

                samplesPerPeek = SamplesPerPeek(windowLength);
                position += 2 + GorillaEncoder.WindowHeaderBits;
                value ^= BitReader.Read(payload, position, windowLength) << windowTrailing;
                position += windowLength;
            }
            else
            {
                ulong changes = (ulong)((long)bits >> 63);
                value ^= ((bits << (SampleBits - 1) >> (64 - windowLength)) & changes) << windowTrailing;
                position += 1 + ((int)changes & (windowLength + 1));
            }

            timestampNs += deltaNs;
            timestampsNs[i] = timestampNs;
            values[i++] = BitConverter.UInt64BitsToDouble(value);
            if (windowLength > MaxLength)
            {
                break;
            }
        }

        state = new GorillaReadState
        {
            Position = position,
            Count = i,
            TimestampNs = timestampNs,
            DeltaNs = deltaNs,
            Value = value,
            WindowLength = windowLength,
            WindowTrailing = windowTrailing,
        };
        return true;
    }

    private static int SamplesPerPeek(int windowLength) => BitReader.PeekBits / (SampleBits + windowLength);
}
