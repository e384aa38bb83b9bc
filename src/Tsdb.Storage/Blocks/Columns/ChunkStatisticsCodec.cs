using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>Writes and reads a chunk's statistics. Values with few decimals, as most are, take a few bytes; others are kept raw.</summary>
/// <remarks>
/// <code>
///  form u8       bits 0..3: decimals 0..4 of first, last, min, max, or 15: raw; bit 4: the sum is in decimals too
///  decimals      zig-zag varint first, zig-zag varint last - first, varint first - min, varint max - first, each times 10^decimals
///  raw           first, last, min, max: f64 each
///  sum           zig-zag varint, times 10^decimals; or f64
///  resets        varint
/// </code>
/// The form m / 10^decimals is used only if the division reproduces the value bit for bit. Authoritative: docs/formats/blocks.md#chunk-index.
/// </remarks>
internal static class ChunkStatisticsCodec
{
    private const int MaxDecimals = 4;
    private const byte RawForm = 15;
    private const byte DecimalSumBit = 16;
    private const double MaxMantissa = 1L << 53; // beyond it not every integer is a double

    private static readonly double[] PowersOfTen = [1, 10, 100, 1_000, 10_000];

    /// <summary>Appends the statistics.</summary>
    public static void Write(PayloadBuilder section, in ChunkStatistics statistics)
    {
        int decimals = FindDecimals(statistics, out long first, out long last, out long min, out long max);
        bool isDecimal = decimals <= MaxDecimals;
        long sum = 0;
        bool isSumDecimal = isDecimal && TryScale(statistics.Sum, decimals, out sum);
        section.WriteByte((byte)((isDecimal ? decimals : RawForm) | (isSumDecimal ? DecimalSumBit : 0)));
        if (isDecimal)
        {
            section.WriteZigZag(first);
            section.WriteZigZag(last - first);
            section.WriteVarint((ulong)(first - min));
            section.WriteVarint((ulong)(max - first));
        }
        else
        {
            section.WriteDouble(statistics.First);
            section.WriteDouble(statistics.Last);
            section.WriteDouble(statistics.Min);
            section.WriteDouble(statistics.Max);
        }

        if (isSumDecimal)
        {
            section.WriteZigZag(sum);
        }
        else
        {
            section.WriteDouble(statistics.Sum);
        }

        section.WriteVarint((uint)statistics.ResetCount);
    }

    /// <summary>Reads statistics written by <see cref="Write"/>.</summary>
    public static ChunkStatistics Read(ref SectionCursor cursor)
    {
        (int decimals, bool isSumDecimal) = ReadForm(ref cursor);
        double first, last, min, max;
        if (decimals <= MaxDecimals)
        {
            double scale = PowersOfTen[decimals];
            long scaledFirst = cursor.ReadZigZag();
            first = scaledFirst / scale;
            last = unchecked(scaledFirst + cursor.ReadZigZag()) / scale;
            min = unchecked(scaledFirst - (long)cursor.ReadVarint()) / scale;
            max = unchecked(scaledFirst + (long)cursor.ReadVarint()) / scale;
        }
        else
        {
            first = cursor.ReadDouble();
            last = cursor.ReadDouble();
            min = cursor.ReadDouble();
            max = cursor.ReadDouble();
        }

        double sum = isSumDecimal ? cursor.ReadZigZag() / PowersOfTen[decimals] : cursor.ReadDouble();
        return new ChunkStatistics(first, last, min, max, sum, cursor.ReadCount(int.MaxValue));
    }

    /// <summary>Skips statistics written by <see cref="Write"/>.</summary>
    public static void Skip(ref SectionCursor cursor)
    {
        (int decimals, bool isSumDecimal) = ReadForm(ref cursor);
        if (isSumDecimal)
        {
            cursor.SkipVarints(6);
            return;
        }

        cursor.SkipVarints(decimals <= MaxDecimals ? 4 : 0);
        cursor.ReadBytes((decimals <= MaxDecimals ? 1 : 5) * sizeof(double));
        cursor.SkipVarints(1);
    }

    private static (int Decimals, bool IsSumDecimal) ReadForm(ref SectionCursor cursor)
    {
        byte form = cursor.ReadByte();
        int decimals = form & RawForm;
        cursor.Require(form < 2 * DecimalSumBit && (decimals <= MaxDecimals || form == RawForm), "a chunk's statistics have an unknown form");
        return (decimals, (form & DecimalSumBit) != 0);
    }

    private static int FindDecimals(in ChunkStatistics statistics, out long first, out long last, out long min, out long max)
    {
        first = last = min = max = 0;
        int decimals = 0;
        while (decimals <= MaxDecimals
            && !(TryScale(statistics.First, decimals, out first) && TryScale(statistics.Last, decimals, out last)
                && TryScale(statistics.Min, decimals, out min) && TryScale(statistics.Max, decimals, out max)))
        {
            decimals++;
        }

        return decimals;
    }

    // Compare bit patterns after the round trip through the integer. This rejects -0, which would decode as +0.
    private static bool TryScale(double value, int decimals, out long scaled)
    {
        double rounded = Math.Round(value * PowersOfTen[decimals]);
        scaled = Math.Abs(rounded) < MaxMantissa ? (long)rounded : 0;
        return BitConverter.DoubleToInt64Bits(scaled / PowersOfTen[decimals]) == BitConverter.DoubleToInt64Bits(value);
    }
}
