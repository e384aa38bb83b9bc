namespace Tsdb.Query.Histograms;

/// <summary>Computes the bucket boundaries of a schema.</summary>
internal static class BucketBounds
{
    /// <summary>The highest-resolution schema.</summary>
    public const int FinestSchema = 8;

    private const int EndExponent = 1024; // 2^1024 is the first power of two that a double cannot hold

    // The ratio of adjacent bounds by schema, starting at 1. Schema 1 uses the double just below the nearest one to sqrt(2), to match the bounds that
    // Prometheus prints.
    private static readonly double[] Factors =
    [
        1.414213562373095, 1.189207115002721, 1.0905077326652577, 1.0442737824274138,
        1.0218971486541166, 1.0108892860517005, 1.0054299011128027, 1.0027112750502025,
    ];

    private static readonly double[][] Fractions = ComputeFractions(); // by schema: the bounds in [0.5, 1)

    /// <summary>The magnitude of a bucket's upper bound. The lower bound is the previous bucket's upper bound.</summary>
    public static double UpperOf(Histogram histogram, int index) => histogram.HasCustomBounds
        ? index < 0 ? double.NegativeInfinity : index < histogram.Bounds.Length ? histogram.Bounds[index] : double.PositiveInfinity
        : UpperOf(histogram.Schema, index);

    /// <summary>The upper bound of an exponential bucket. The last representable bucket ends at the largest double.</summary>
    public static double UpperOf(int schema, int index)
    {
        if (schema <= 0)
        {
            long exponent = (long)index << Math.Min(-schema, 31);
            return exponent == EndExponent ? double.MaxValue : Math.ScaleB(1, (int)Math.Clamp(exponent, -2 * EndExponent, 2 * EndExponent));
        }

        int fraction = index & ((1 << schema) - 1);
        int power = (index >> schema) + 1;
        return fraction == 0 && power == EndExponent + 1 ? double.MaxValue : Math.ScaleB(Fractions[schema][fraction], power);
    }

    // Each bound is the previous one times the factor. Bounds shared with a coarser schema are copied, so that equal bounds are equal doubles.
    private static double[][] ComputeFractions()
    {
        double[][] fractions = new double[FinestSchema + 1][];
        fractions[0] = [0.5];
        for (int schema = 1; schema <= FinestSchema; schema++)
        {
            double[] bounds = new double[1 << schema];
            for (int i = 0; i < bounds.Length; i++)
            {
                bounds[i] = i % 2 == 0 ? fractions[schema - 1][i / 2] : bounds[i - 1] * Factors[schema - 1];
            }

            fractions[schema] = bounds;
        }

        return fractions;
    }
}
