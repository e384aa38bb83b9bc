using Tsdb.Model.Histograms;

namespace Tsdb.Query.Histograms;

/// <summary>The arithmetic of histograms.</summary>
internal static class HistogramArithmetic
{
    /// <summary>Adds or subtracts a histogram.</summary>
    /// <param name="left">One histogram.</param>
    /// <param name="right">The other.</param>
    /// <param name="sign">1 to add, -1 to subtract.</param>
    /// <param name="areBoundsJoined">True if custom bounds differed and were reduced to their intersection.</param>
    /// <returns>Null when only one of them has custom bounds.</returns>
    public static Histogram? Combine(Histogram left, Histogram right, double sign, out bool areBoundsJoined)
    {
        CounterResetHint hint = sign < 0 ? CounterResetHint.Gauge : HintOfSum(left.ResetHint, right.ResetHint);
        return !HistogramLayout.TryMatch(ref left, ref right, out areBoundsJoined) ? null : left with
        {
            ResetHint = hint,
            Count = left.Count + (sign * right.Count),
            Sum = left.Sum + (sign * right.Sum),
            ZeroCount = left.ZeroCount + (sign * right.ZeroCount),
            Positive = left.Positive.Plus(right.Positive, sign),
            Negative = left.Negative.Plus(right.Negative, sign),
        };
    }

    /// <summary>The difference between two histograms with the same layout, times a factor. The result is a gauge.</summary>
    public static Histogram Change(Histogram before, Histogram after, double factor) => new()
    {
        Schema = after.Schema,
        ResetHint = CounterResetHint.Gauge,
        ZeroThreshold = after.ZeroThreshold,
        ZeroCount = (after.ZeroCount - before.ZeroCount) * factor,
        Count = (after.Count - before.Count) * factor,
        Sum = (after.Sum - before.Sum) * factor,
        Positive = after.Positive.ChangeSince(before.Positive, factor),
        Negative = after.Negative.ChangeSince(before.Negative, factor),
        Bounds = after.Bounds,
    };

    /// <summary>Multiplies all counts and the sum; a negative factor makes a gauge.</summary>
    public static Histogram Multiply(Histogram histogram, double factor) => histogram with
    {
        ResetHint = factor < 0 ? CounterResetHint.Gauge : histogram.ResetHint,
        Count = histogram.Count * factor,
        Sum = histogram.Sum * factor,
        ZeroCount = histogram.ZeroCount * factor,
        Positive = histogram.Positive.Times(factor),
        Negative = histogram.Negative.Times(factor),
    };

    /// <summary>Divides all counts and the sum. Division by zero removes all buckets except the zero bucket.</summary>
    public static Histogram Divide(Histogram histogram, double divisor) => histogram with
    {
        ResetHint = divisor < 0 ? CounterResetHint.Gauge : histogram.ResetHint,
        Count = histogram.Count / divisor,
        Sum = histogram.Sum / divisor,
        ZeroCount = histogram.ZeroCount / divisor,
        Positive = divisor == 0 ? Buckets.None : Divide(histogram.Positive, divisor),
        Negative = divisor == 0 ? Buckets.None : Divide(histogram.Negative, divisor),
    };

    /// <summary>The reset hint of a sum: gauge if either operand is a gauge, and unknown if they disagree.</summary>
    public static CounterResetHint HintOfSum(CounterResetHint left, CounterResetHint right) =>
        left == right ? left
        : left == CounterResetHint.Gauge || right == CounterResetHint.Gauge ? CounterResetHint.Gauge
        : CounterResetHint.Unknown;

    /// <summary>True if one hint reports a reset and the other reports no reset.</summary>
    public static bool AreInConflict(CounterResetHint left, CounterResetHint right) =>
        (left, right) is (CounterResetHint.Reset, CounterResetHint.NotReset) or (CounterResetHint.NotReset, CounterResetHint.Reset);

    private static Buckets Divide(Buckets buckets, double divisor)
    {
        double[] counts = new double[buckets.Counts.Length];
        for (int i = 0; i < counts.Length; i++)
        {
            counts[i] = buckets.Counts[i] == 0 ? 0 : buckets.Counts[i] / divisor;
        }

        return new Buckets(buckets.Indexes, counts);
    }
}
