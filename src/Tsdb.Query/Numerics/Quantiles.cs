using System.Globalization;

namespace Tsdb.Query.Numerics;

/// <summary>Quantiles of a set of values, interpolated linearly between the two nearest.</summary>
internal static class Quantiles
{
    /// <summary>The quantile <paramref name="q"/> of the values, which it reorders; NaN is below every number.</summary>
    /// <returns>NaN without values or when q is NaN; -Inf below 0, +Inf above 1.</returns>
    public static double Of(double q, Span<double> values)
    {
        if (values.IsEmpty || IsOutOfRange(q))
        {
            return values.IsEmpty ? double.NaN : OutOfRangeResult(q);
        }

        (int lower, double weight) = RankOf(q, values.Length);
        RankSelection.Select(values, lower);
        double next = lower + 1 < values.Length ? Extremes.Min(values[(lower + 1)..]) : values[lower]; // the maximum has no successor, so it is used twice
        return (values[lower] * (1 - weight)) + (next * weight);
    }

    /// <summary>The rank at or below a quantile in [0, 1], and the interpolation weight of the next rank.</summary>
    public static (int Lower, double Weight) RankOf(double q, int count)
    {
        double rank = q * (count - 1);
        return ((int)rank, rank - (int)rank);
    }

    /// <summary>The result for an out-of-range <paramref name="q"/>, which does not depend on the values.</summary>
    public static double OutOfRangeResult(double q) => double.IsNaN(q) ? q : q < 0 ? double.NegativeInfinity : double.PositiveInfinity;

    /// <summary>Returns true if <paramref name="q"/> is NaN or outside [0, 1].</summary>
    public static bool IsOutOfRange(double q) => double.IsNaN(q) || q is < 0 or > 1;

    /// <summary>Formats a quantile as an OpenMetrics label value: <c>1.0</c>, <c>0.25</c>, <c>1e-05</c>.</summary>
    public static string LabelFor(double q)
    {
        string text = Math.Abs(q) is > 0 and < 1e-4
            ? q.ToString("R", CultureInfo.InvariantCulture).Replace('E', 'e')
            : Results.PrometheusNumber.ToText(q);
        return double.IsFinite(q) && text.AsSpan().IndexOfAny('.', 'e') < 0 ? text + ".0" : text;
    }

    /// <summary>The warning for an out-of-range quantile.</summary>
    public static string WarningFor(double q) =>
        $"quantile value should be between 0 and 1, got {Results.PrometheusNumber.ToText(q)}";
}
