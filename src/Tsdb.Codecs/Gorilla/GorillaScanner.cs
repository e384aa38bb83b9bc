using System.Numerics;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Gorilla;

/// <summary>Finds one sample of a chunk without storing the others. Like <see cref="GorillaDecoder"/>, it is safe on any bytes, and thread-safe.</summary>
internal static class GorillaScanner
{
    /// <summary>Finds the last sample at or before a time, or the first sample if all are later.</summary>
    /// <param name="payload">The chunk's bytes.</param>
    /// <param name="unit">The unit of its timestamps.</param>
    /// <param name="count">The number of its samples.</param>
    /// <param name="maxTimeNs">The time.</param>
    /// <param name="sample">The sample.</param>
    /// <returns>False if the bytes up to that sample are not a chunk.</returns>
    public static bool TryFindLatest(ReadOnlySpan<byte> payload, TimeUnit unit, int count, long maxTimeNs, out Sample sample)
    {
        sample = default;
        if (count < 1 || !GorillaUnits.IsKnown(unit))
        {
            return false;
        }

        long nsPerUnit = GorillaUnits.NsPer(unit);
        long timestampNs = (long)BitReader.Read(payload, 0, 64) * nsPerUnit;
        ulong value = BitReader.Read(payload, 64, 64);
        (long position, long deltaNs) = (GorillaDecoder.FirstSampleBits, 0);
        (int windowLength, int windowTrailing) = (64, 0);
        for (int left = count - 1; left > 0 && timestampNs < maxTimeNs;)
        {
            ulong bits = BitReader.Peek(payload, position);
            if (bits < 1ul << (64 - GorillaDecoder.MinSampleBits))
            {
                // Skips all the following samples with unchanged delta and value at once. Timestamps ascend, so unsigned differences are exact.
                int run = Math.Min(Math.Min(BitOperations.LeadingZeroCount(bits) / GorillaDecoder.MinSampleBits, GorillaDecoder.RunLength), left);
                ulong roomNs = (ulong)(maxTimeNs - timestampNs);
                if ((ulong)(run * deltaNs) > roomNs)
                {
                    left = run = (int)(roomNs / (ulong)deltaNs);
                }

                timestampNs += run * deltaNs;
                position += run * GorillaDecoder.MinSampleBits;
                left -= run;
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
                position += GorillaDecoder.DeltaCodeLength(ones);
                bits = BitReader.Peek(payload, position);
            }

            if (timestampNs + deltaNs > maxTimeNs)
            {
                break;
            }

            timestampNs += deltaNs;
            left--;
            position++;
            if ((long)bits < 0)
            {
                position++;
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
        }

        sample = new Sample(timestampNs, BitConverter.UInt64BitsToDouble(value));
        return position <= (long)payload.Length * 8;
    }
}
