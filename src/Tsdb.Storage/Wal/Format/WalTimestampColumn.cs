using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Wal.Format;

/// <summary>The timestamps of a SAMPLES record, as runs of equal timestamps in the coarsest unit that divides them all.</summary>
/// <remarks>
/// In order (authoritative: docs/formats/wal.md#wal):
/// <code>
///  unit     u8               a <see cref="TimeUnit"/>
///  first    zig-zag varint   the first run's timestamp, in units
///  runs     varint           samples of the first run, then for each further run:
///           zig-zag varint     its delta from the previous run, minus the previous delta (0 for the first)
///           varint             samples in the run
/// </code>
/// Evenly spaced timestamps cost two bytes a run. Arithmetic wraps, so every 64-bit timestamp round-trips.
/// </remarks>
internal static class WalTimestampColumn
{
    /// <summary>The maximum encoded size per sample.</summary>
    public const int MaxBytesPerSample = Varint.MaxLength + 1;

    /// <summary>The fixed overhead of the column.</summary>
    public const int MaxExtraBytes = 1;

    /// <summary>Writes the column of at least one timestamp and returns its length.</summary>
    public static int Write(ReadOnlySpan<long> timestampsNs, Span<byte> destination)
    {
        TimeUnit unit = CoarsestUnit(timestampsNs);
        destination[0] = (byte)unit;
        int length = 1;
        long previous = InUnits(timestampsNs[0], unit);
        long previousDistance = 0;
        length += Varint.WriteZigZag(destination[length..], previous);
        int end = EndOfRun(timestampsNs, 0);
        length += Varint.Write(destination[length..], (ulong)end);
        while (end < timestampsNs.Length)
        {
            int start = end;
            long timestamp = InUnits(timestampsNs[start], unit);
            long distance = unchecked(timestamp - previous);
            end = EndOfRun(timestampsNs, start);
            length += Varint.WriteZigZag(destination[length..], unchecked(distance - previousDistance));
            length += Varint.Write(destination[length..], (ulong)(end - start));
            previousDistance = distance;
            previous = timestamp;
        }

        return length;
    }

    /// <summary>Fills <paramref name="timestampsNs"/> from the bytes at <paramref name="position"/>. Returns false if they are malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, ref int position, Span<long> timestampsNs)
    {
        if (position >= source.Length || source[position] > (byte)TimeUnit.Seconds)
        {
            return false;
        }

        long nsPerUnit = Timestamps.NsPer((TimeUnit)source[position++]);
        if (!Varint.TryReadZigZag(source, ref position, out long value))
        {
            return false;
        }

        long distance = 0;
        while (true)
        {
            if (!Varint.TryReadCount(source, ref position, timestampsNs.Length, out int count) || count == 0)
            {
                return false;
            }

            timestampsNs[..count].Fill(unchecked(value * nsPerUnit));
            timestampsNs = timestampsNs[count..];
            if (timestampsNs.IsEmpty)
            {
                return true;
            }

            if (!Varint.TryReadZigZag(source, ref position, out long change))
            {
                return false;
            }

            distance = unchecked(distance + change);
            value = unchecked(value + distance);
        }
    }

    private static TimeUnit CoarsestUnit(ReadOnlySpan<long> timestampsNs)
    {
        var unit = TimeUnit.Seconds;
        long nsPerUnit = Timestamps.NsPer(unit);
        for (int start = 0; start < timestampsNs.Length && unit != TimeUnit.Nanoseconds; start = EndOfRun(timestampsNs, start))
        {
            while (InUnits(timestampsNs[start], unit) * nsPerUnit != timestampsNs[start])
            {
                unit--;
                nsPerUnit = Timestamps.NsPer(unit);
            }
        }

        return unit;
    }

    // Division by a constant compiles to a multiplication; division by a variable would double the encoding time.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long InUnits(long timestampNs, TimeUnit unit) => unit switch
    {
        TimeUnit.Seconds => timestampNs / Timestamps.NsPerSecond,
        TimeUnit.Milliseconds => timestampNs / Timestamps.NsPerMillisecond,
        TimeUnit.Microseconds => timestampNs / Timestamps.NsPerMicrosecond,
        _ => timestampNs,
    };

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int EndOfRun(ReadOnlySpan<long> timestampsNs, int start)
    {
        int second = start + 1;
        if (second == timestampsNs.Length || timestampsNs[second] != timestampsNs[start])
        {
            return second; // common when the samples of one series are consecutive
        }

        int next = timestampsNs[second..].IndexOfAnyExcept(timestampsNs[start]);
        return next < 0 ? timestampsNs.Length : second + next;
    }
}
