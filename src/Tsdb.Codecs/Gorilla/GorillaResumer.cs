using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Gorilla;

/// <summary>Reconstructs the encoder state from a chunk's bytes, so that appending can resume. Thread-safe.</summary>
/// <remarks>See <see cref="GorillaEncoder"/> for the bit layout.</remarks>
internal static class GorillaResumer
{
    /// <summary>Reads the first <paramref name="count"/> samples of a chunk and returns the encoder state after them.</summary>
    /// <param name="payload">The chunk's bytes; trailing bytes are ignored.</param>
    /// <param name="unit">The unit of the chunk's timestamps.</param>
    /// <param name="count">The number of samples, at least 1.</param>
    /// <param name="state">The encoder state. Appending continues in words that start with the chunk's bytes.</param>
    /// <returns>False if the bytes are not a chunk of that many samples; the state is then undefined.</returns>
    public static bool TryResume(ReadOnlySpan<byte> payload, TimeUnit unit, int count, out GorillaState state)
    {
        state = default;
        long bitCount = (long)payload.Length * 8;
        if (count < 1
            || !GorillaUnits.IsKnown(unit)
            || bitCount < GorillaDecoder.FirstSampleBits + ((long)GorillaDecoder.MinSampleBits * (count - 1)))
        {
            return false;
        }

        state.TimeUnit = unit;
        state.Timestamp = (long)BitReader.Read(payload, 0, 64);
        state.ValueBits = BitReader.Read(payload, 64, 64);
        state.WindowLength = 64;
        long position = GorillaDecoder.FirstSampleBits;
        for (int left = count - 1; left > 0;)
        {
            // Samples with unchanged delta and value are all zero bits, and most series consist of them.
            ulong bits = BitReader.Peek(payload, position);
            int run = Math.Min(BitOperations.LeadingZeroCount(bits) / GorillaDecoder.MinSampleBits, Math.Min(left, GorillaDecoder.RunLength));
            if (run > 0)
            {
                state.Timestamp = unchecked(state.Timestamp + (run * state.Delta));
                position += run * GorillaDecoder.MinSampleBits;
                left -= run;
                continue;
            }

            ReadTimestamp(payload, bits, ref position, ref state);
            if (!TryReadValue(payload, ref position, ref state))
            {
                return false;
            }

            left--;
        }

        if (position > bitCount)
        {
            return false;
        }

        int started = (int)position & 63;
        state.BitCount = (int)position;
        state.Pending = started == 0 ? 0 : BitReader.Read(payload, position - started, started) << (64 - started);
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void ReadTimestamp(ReadOnlySpan<byte> payload, ulong bits, ref long position, ref GorillaState state)
    {
        int ones = BitOperations.LeadingZeroCount(~bits);
        if (ones > 0)
        {
            state.Delta = unchecked(state.Delta + GorillaDecoder.ReadDelta(payload, position, bits, ones));
        }

        state.Timestamp = unchecked(state.Timestamp + state.Delta);
        position += GorillaDecoder.DeltaCodeLength(ones);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryReadValue(ReadOnlySpan<byte> payload, ref long position, ref GorillaState state)
    {
        ulong bits = BitReader.Peek(payload, position);
        if ((long)bits >= 0)
        {
            position++;
            return true;
        }

        position += 2;
        if ((bits & (1ul << 62)) != 0)
        {
            state.WindowLeading = (byte)((int)(bits >> 57) & GorillaEncoder.MaxLeading);
            state.WindowLength = (byte)((((int)(bits >> 51) - 1) & 63) + 1); // 0 stands for 64
            position += GorillaEncoder.WindowHeaderBits;
        }

        int trailing = 64 - state.WindowLeading - state.WindowLength;
        if (trailing < 0)
        {
            return false;
        }

        state.ValueBits ^= BitReader.Read(payload, position, state.WindowLength) << trailing;
        position += state.WindowLength;
        return true;
    }
}
