using System.Numerics;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Gorilla;

/// <summary>Decodes samples while the XOR window is long, as for real-valued measurements and at the start of a chunk. Thread-safe.</summary>
/// <remarks>
/// Uses branches, which are faster here than masks or conditional moves, even with mispredictions. Such values rarely repeat, so the position depends on branch
/// prediction instead of the previous load.
/// </remarks>
internal static class LongWindows
{
    // After a longer delta code, one peek may not cover a new window header.
    private const int MaxDeltaBits = BitReader.PeekBits - 2 - GorillaEncoder.WindowHeaderBits;

    /// <summary>Reads until the columns are full or the window is short.</summary>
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
        values = values[..timestampsNs.Length];
        int i = state.Count;
        while (i < timestampsNs.Length)
        {
            ulong bits = BitReader.Peek(payload, position);
            if ((long)bits >= 0)
            {
                if (GorillaDecoder.IsRun(bits) && timestampsNs.Length - i >= GorillaDecoder.RunLength)
                {
                    timestampNs = GorillaDecoder.Repeat(timestampsNs.Slice(i, GorillaDecoder.RunLength), timestampNs, deltaNs);
                    values.Slice(i, GorillaDecoder.RunLength).Fill(BitConverter.UInt64BitsToDouble(value));
                    position += GorillaDecoder.RunLength * GorillaDecoder.MinSampleBits;
                    i += GorillaDecoder.RunLength;
                    continue;
                }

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

            timestampNs += deltaNs;
            if ((long)bits >= 0)
            {
                position++;
            }
            else
            {
                position += 2;
                if ((bits & (1ul << 62)) != 0)
                {
                    (windowLength, windowTrailing) = GorillaDecoder.Window(bits);
                    position += GorillaEncoder.WindowHeaderBits;
                    if (windowTrailing < 0)
                    {
                        return false;
                    }
                }

                value ^= BitReader.Read(payload, position, windowLength) << windowTrailing;
                position += windowLength;
            }

            timestampsNs[i] = timestampNs;
            values[i++] = BitConverter.UInt64BitsToDouble(value);
            if (windowLength <= ShortWindows.MaxLength)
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
}
