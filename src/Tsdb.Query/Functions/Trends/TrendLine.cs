namespace Tsdb.Query.Functions.Trends;

/// <summary>A line through the samples of a window, with an estimate of its rounding error.</summary>
/// <param name="Slope">The slope per second.</param>
/// <param name="Intercept">The value at the origin.</param>
/// <param name="SlopeSize">The magnitude of the terms that cancel to give the slope. The slope's error is about 2^-52 times this.</param>
/// <param name="Reach">Seconds from the origin to the sample that is farthest from it.</param>
internal readonly record struct TrendLine(double Slope, double Intercept, double SlopeSize, double Reach)
{
    /// <summary>The rounding error of plain sums relative to compensated ones.</summary>
    public const double PlainSums = 1 << 8;

    private const double SmallestPart = 1.0 / (1 << 21); // leaves more than nine digits

    /// <summary>True if the slope has enough significant digits.</summary>
    public bool HasExactSlope => !(Math.Abs(Slope) < SlopeSize * SmallestPart);

    /// <summary>The value a given number of seconds after the origin. Returns false if it has too few significant digits.</summary>
    public bool TryGetValue(double seconds, out double value)
    {
        value = (Slope * seconds) + Intercept;
        double size = SlopeSize * (Reach + Math.Abs(seconds));
        return double.IsFinite(size) && !(Math.Abs(value) < size * SmallestPart);
    }
}
