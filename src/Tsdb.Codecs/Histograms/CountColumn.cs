using System.Numerics;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Histograms;

/// <summary>
/// Encodes a column of slowly increasing integers, such as one bucket's counts over time, as the first value followed by deltas. Thread-safe.
/// </summary>
/// <remarks>
/// <code>
///  first value: 7 bits for its bit length, then those bits
///  form:        2 bits, see <see cref="CountForm"/>; the fifth form is the fourth followed by six ones, an otherwise unused parameter
///  numbers in the Rice code of a parameter k, 6 bits: n >> k ones, a zero, the lowest k bits of n; or 32 ones and 64 bits
/// </code>
/// Authoritative: docs/formats/chunks.md#count-columns. Event counts between two scrapes have a distribution that decays at least geometrically.
/// For those, Rice codes are within 10% of optimal and need no tables.
/// </remarks>
internal static class CountColumn
{
    /// <summary>Larger numbers are escaped and excluded from the statistics. Part of the format.</summary>
    public const ulong MaxCounted = 1ul << 40;

    private const int LengthBits = 7;
    private const int FormBits = 2;
    private const int ParameterBits = 6;
    private const int EscapedBits = RiceReader.EscapeOnes + 64;
    private const int DriftingMarker = (1 << ParameterBits) - 1;

    /// <summary>Finds the form that takes the fewest bits.</summary>
    public static CountPlan Plan(ReadOnlySpan<ulong> values)
    {
        int headBits = LengthBits + BitsOf(values[0]) + FormBits;
        int count = values.Length - 1;
        int changed = 0;
        ulong increase = 0; // excludes decreases: the rate is unchanged after a counter reset
        bool hasDecreased = false;
        for (int i = 1; i < values.Length; i++)
        {
            ulong rise = unchecked(values[i] - values[i - 1]);
            changed += rise == 0 ? 0 : 1;
            increase += rise < MaxCounted ? rise : 0;
            hasDecreased |= rise >= MaxCounted;
        }

        if (changed == 0)
        {
            return new CountPlan(CountForm.Constant, 0, 0, 0, headBits);
        }

        CountPlan best = WithParameter(new CountPlan(CountForm.Plain, 0, 0, 0, 0), values);
        if (changed <= count / 2)
        {
            CountPlan sparse = WithParameter(new CountPlan(CountForm.Sparse, 0, ParameterFor((ulong)(count - changed), changed), 0, 0), values);
            best = sparse.Bits < best.Bits ? sparse : best;
        }

        if (increase >= (ulong)count || hasDecreased)
        {
            CountPlan centered = WithParameter(new CountPlan(CountForm.Centred, 0, 0, (long)increase / count, 0), values);
            best = centered.Bits < best.Bits ? centered : best;
            CountPlan drifting = WithParameter(WithSmoothing(values), values);
            best = drifting.Bits < best.Bits ? drifting : best;
        }

        return best with { Bits = headBits + best.Bits };
    }

    /// <summary>Writes at least one value as planned.</summary>
    public static void Write(ref LowBitWriter bits, in CountPlan plan, ReadOnlySpan<ulong> values)
    {
        WriteNumber(ref bits, values[0]);
        bits.Put((ulong)(plan.Form == CountForm.Drifting ? CountForm.Centred : plan.Form), FormBits);
        if (plan.Form == CountForm.Constant)
        {
            return;
        }

        if (plan.Form == CountForm.Drifting)
        {
            bits.Put(DriftingMarker, ParameterBits);
            bits.Put((ulong)plan.Smoothing, MovingMean.SmoothingBits);
        }

        bits.Put((ulong)plan.Parameter, ParameterBits);
        if (plan.Form == CountForm.Sparse)
        {
            bits.Put((ulong)plan.GapParameter, ParameterBits);
        }
        else if (plan.Form != CountForm.Plain)
        {
            WriteNumber(ref bits, ZigZag.Encode(plan.Center));
        }

        ulong gap = 0;
        MovingMean mean = plan.FirstMean;
        for (int i = 1; i < values.Length; i++)
        {
            ulong rise = unchecked(values[i] - values[i - 1]);
            if (plan.Form != CountForm.Sparse)
            {
                WriteRice(ref bits, plan.Residual(rise, ref mean), plan.Parameter);
            }
            else if (rise == 0)
            {
                gap++;
            }
            else
            {
                WriteRice(ref bits, gap, plan.GapParameter);
                WriteRice(ref bits, rise - 1, plan.Parameter);
                gap = 0;
            }
        }

        if (gap > 0)
        {
            WriteRice(ref bits, gap, plan.GapParameter);
        }
    }

    /// <summary>
    /// Fills the span, which must not be empty. Safe on any bytes: reads past the end yield zeros, and the caller checks the position afterwards.
    /// </summary>
    public static void Read(ReadOnlySpan<byte> bytes, ref long position, Span<ulong> values)
    {
        ulong value = ReadNumber(bytes, ref position);
        values[0] = value;
        var form = (CountForm)ReadBits(bytes, ref position, FormBits);
        int parameter = form == CountForm.Constant ? 0 : (int)ReadBits(bytes, ref position, ParameterBits);
        switch (form)
        {
            case CountForm.Constant:
                values.Fill(value);
                break;
            case CountForm.Plain:
                ReadRises(bytes, ref position, parameter, values);
                break;
            case CountForm.Sparse:
                ReadSparse(bytes, ref position, parameter, values);
                break;
            case CountForm.Centred when parameter == DriftingMarker:
                ReadDrifting(bytes, ref position, values);
                break;
            default:
                ReadCentered(bytes, ref position, parameter, values);
                break;
        }
    }

    /// <summary>Writes a number of 0 to 64 bits, prefixed with its bit length.</summary>
    public static void WriteNumber(ref LowBitWriter bits, ulong value)
    {
        int length = BitsOf(value);
        bits.Put((ulong)length, LengthBits);
        bits.PutLong(value, length);
    }

    /// <summary>Reads a number written by <see cref="WriteNumber"/>.</summary>
    public static ulong ReadNumber(ReadOnlySpan<byte> bytes, ref long position) =>
        ReadBits(bytes, ref position, Math.Min(64, (int)ReadBits(bytes, ref position, LengthBits)));

    private static void ReadRises(ReadOnlySpan<byte> bytes, ref long position, int parameter, Span<ulong> values)
    {
        ulong value = values[0];
        var rises = new RiceReader(bytes, position);
        for (int i = 1; i < values.Length; i++)
        {
            value = unchecked(value + rises.Next(parameter));
            values[i] = value;
        }

        position = rises.Position;
    }

    private static void ReadCentered(ReadOnlySpan<byte> bytes, ref long position, int parameter, Span<ulong> values)
    {
        ulong center = (ulong)ZigZag.Decode(ReadNumber(bytes, ref position));
        ulong value = values[0];
        var residuals = new RiceReader(bytes, position);
        for (int i = 1; i < values.Length; i++)
        {
            value = unchecked(value + center + (ulong)ZigZag.Decode(residuals.Next(parameter)));
            values[i] = value;
        }

        position = residuals.Position;
    }

    private static void ReadDrifting(ReadOnlySpan<byte> bytes, ref long position, Span<ulong> values)
    {
        int smoothing = (int)ReadBits(bytes, ref position, MovingMean.SmoothingBits);
        int parameter = (int)ReadBits(bytes, ref position, ParameterBits);
        var mean = new MovingMean((ulong)ZigZag.Decode(ReadNumber(bytes, ref position)), smoothing);
        ulong value = values[0];
        var residuals = new RiceReader(bytes, position);
        for (int i = 1; i < values.Length; i++)
        {
            value = unchecked(value + mean.RiseOf(residuals.Next(parameter)));
            values[i] = value;
        }

        position = residuals.Position;
    }

    private static void ReadSparse(ReadOnlySpan<byte> bytes, ref long position, int parameter, Span<ulong> values)
    {
        int gapParameter = (int)ReadBits(bytes, ref position, ParameterBits);
        ulong value = values[0];
        var numbers = new RiceReader(bytes, position);
        for (int i = 1; i < values.Length; i++)
        {
            int gap = (int)Math.Min(numbers.Next(gapParameter), (ulong)(values.Length - i));
            values.Slice(i, gap).Fill(value);
            i += gap;
            if (i < values.Length)
            {
                value = unchecked(value + numbers.Next(parameter) + 1);
                values[i] = value;
            }
        }

        position = numbers.Position;
    }

    private static void WriteRice(ref LowBitWriter bits, ulong value, int parameter)
    {
        ulong ones = value >> parameter;
        if (ones >= RiceReader.EscapeOnes)
        {
            bits.Put(uint.MaxValue, RiceReader.EscapeOnes);
            bits.PutLong(value, 64);
            return;
        }

        bits.Put((1ul << (int)ones) - 1, (int)ones + 1);
        bits.PutLong(value, parameter);
    }

    private static ulong ReadBits(ReadOnlySpan<byte> bytes, ref long position, int length)
    {
        ulong value = LowBitReader.Read(bytes, position, length);
        position += length;
        return value;
    }

    private static long BitsOf(in CountPlan plan, ReadOnlySpan<ulong> values)
    {
        long bits = ParameterBits + plan.Form switch
        {
            CountForm.Sparse => ParameterBits,
            CountForm.Centred => LengthBits + BitsOf(ZigZag.Encode(plan.Center)),
            CountForm.Drifting => ParameterBits + MovingMean.SmoothingBits + LengthBits + BitsOf(ZigZag.Encode(plan.Center)),
            _ => 0,
        };
        ulong gap = 0;
        MovingMean mean = plan.FirstMean;
        for (int i = 1; i < values.Length; i++)
        {
            ulong rise = unchecked(values[i] - values[i - 1]);
            if (plan.Form != CountForm.Sparse)
            {
                bits += RiceBitsOf(plan.Residual(rise, ref mean), plan.Parameter);
            }
            else if (rise == 0)
            {
                gap++;
            }
            else
            {
                bits += RiceBitsOf(gap, plan.GapParameter) + RiceBitsOf(rise - 1, plan.Parameter);
                gap = 0;
            }
        }

        return gap > 0 ? bits + RiceBitsOf(gap, plan.GapParameter) : bits;
    }

    private static long RiceBitsOf(ulong value, int parameter) =>
        value >> parameter >= RiceReader.EscapeOnes ? EscapedBits : (long)(value >> parameter) + 1 + parameter;

    private static int BitsOf(ulong value) => 64 - BitOperations.LeadingZeroCount(value);

    // Increase the smoothing while it helps: more smoothing averages out noise, but tracks load changes more slowly.
    private static CountPlan WithSmoothing(ReadOnlySpan<ulong> values)
    {
        ulong first = unchecked(values[1] - values[0]);
        var plan = new CountPlan(CountForm.Drifting, 0, 0, first < MaxCounted ? (long)first : 0, 0);
        ulong minSum = SumOfResiduals(plan, values);
        for (int smoothing = 1; smoothing < 1 << MovingMean.SmoothingBits; smoothing++)
        {
            ulong sum = SumOfResiduals(plan with { Smoothing = smoothing }, values);
            if (sum >= minSum)
            {
                break;
            }

            (plan, minSum) = (plan with { Smoothing = smoothing }, sum);
        }

        return plan;
    }

    private static ulong SumOfResiduals(in CountPlan plan, ReadOnlySpan<ulong> values)
    {
        ulong sum = 0;
        MovingMean mean = plan.FirstMean;
        for (int i = 1; i < values.Length; i++)
        {
            ulong number = plan.Residual(unchecked(values[i] - values[i - 1]), ref mean);
            sum += number < MaxCounted ? number : 0;
        }

        return sum;
    }

    // Start with the parameter for the mean and decrease it while that helps, since a counter reset inflates the mean.
    private static CountPlan WithParameter(CountPlan plan, ReadOnlySpan<ulong> values)
    {
        int parameter = ParameterFor(SumOfResiduals(plan, values), values.Length - 1);
        plan = plan with { Parameter = parameter, Bits = BitsOf(plan with { Parameter = parameter }, values) };
        while (parameter-- > 0 && BitsOf(plan with { Parameter = parameter }, values) is var bits && bits < plan.Bits)
        {
            plan = plan with { Parameter = parameter, Bits = bits };
        }

        return plan;
    }

    // The optimal parameter for a geometric distribution: log2(mean * ln 2).
    private static int ParameterFor(ulong sum, int count) => Math.Max(0, (int)Math.Round(Math.Log2((sum * 0.69 / count) + 0.3)));
}
