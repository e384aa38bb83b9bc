using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Kernels;

namespace Tsdb.Sql.Functions;

/// <summary>Makes kernels from functions of one row.</summary>
internal static class Kernels
{
    private const int RecentBins = 256;

    public static Span<int> Sequence(Span<int> rows)
    {
        for (int i = 0; i < rows.Length; i++)
        {
            rows[i] = i;
        }

        return rows;
    }

    public static Kernel Copy(SqlType type) => (arguments, result, _) => arguments[0].Bits.CopyTo(result.Extend(arguments[0].Count, type.Storage));

    /// <summary>Maps the bits of the first and the last argument, which may be the same.</summary>
    public static Kernel OfBits(SqlType type, Func<long, long, long> function) => (arguments, result, _) =>
    {
        ReadOnlySpan<long> first = arguments[0].Bits;
        ReadOnlySpan<long> last = arguments[^1].Bits;
        Span<long> bits = result.Extend(first.Length, type.Storage);
        for (int row = 0; row < bits.Length; row++)
        {
            bits[row] = function(first[row], last[row]);
        }
    };

    /// <summary>Like <see cref="OfBits"/>, for floats.</summary>
    public static Kernel OfFloats(Func<double, double, double> function) => (arguments, result, _) =>
    {
        ReadOnlySpan<double> first = arguments[0].Floats;
        ReadOnlySpan<double> last = arguments[^1].Floats;
        Span<double> floats = MemoryMarshal.Cast<long, double>(result.Extend(first.Length, FieldType.Float64));
        for (int row = 0; row < floats.Length; row++)
        {
            floats[row] = function(first[row], last[row]);
        }
    };

    public static Kernel OfVectors<TKernel>(SqlType type, TKernel kernel)
        where TKernel : struct, IKernel =>
        (arguments, result, _) => Vectorized.Apply(kernel, arguments[0].Bits, arguments[^1].Bits, result.Extend(arguments[0].Count, type.Storage));

    public static Kernel OfRows(SqlType type, Func<ArgumentRow, long> function) => (arguments, result, context) =>
    {
        using var row = new ArgumentRow(arguments, result, context);
        foreach (ref long bits in result.Extend(arguments[0].Count, type.Storage))
        {
            row.MoveNext();
            bits = function(row);
        }
    };

    public static Kernel OfText(Func<ArgumentRow, ReadOnlySpan<byte>> function) => OfRows(SqlType.Text, row => row.CodeOf(function(row)));

    /// <summary>Calls a function of time that is constant within bins once for each run of times in a bin.</summary>
    public static Kernel PerBin(Bins bins, Func<long, long> function) => (arguments, result, _) =>
    {
        ReadOnlySpan<long> timesNs = arguments[0].Bits;
        Span<long> bits = result.Extend(timesNs.Length, FieldType.Signed64);

        // Short series return to the same bins again and again. A slot stands for 1/8 of a bin or less, so most have the times of only one.
        Span<(long StartNs, long EndNs, long Result)> recent = stackalloc (long, long, long)[RecentBins];
        recent.Clear();
        int shift = BitOperations.Log2((ulong)(bins.Months > 0 ? 28 * WallClock.DayNs : bins.StepNs) / 8);
        for (int row = 0; row < bits.Length; row++)
        {
            ref (long StartNs, long EndNs, long Result) bin = ref recent[(int)((ulong)(timesNs[row] >> shift) % RecentBins)];
            if (timesNs[row] >= bin.StartNs && timesNs[row] < bin.EndNs)
            {
                bits[row] = bin.Result;
                continue;
            }

            long startNs = bins.Floor(timesNs[row]);
            long endNs = bins.IsFixed && startNs <= long.MaxValue - bins.StepNs ? startNs + bins.StepNs : bins.Next(timesNs[row]);
            bin = (startNs, endNs, function(startNs));
            int others = timesNs[(row + 1)..].IndexOfAnyExceptInRange(startNs, endNs - 1);
            int count = others < 0 ? bits.Length - row : others + 1;
            bits.Slice(row, count).Fill(bin.Result);
            row += count - 1;
        }
    };
}
