using Tsdb.Query.Numerics;

namespace Tsdb.Query.Tests.Numerics;

public sealed class ExtremesTests
{
    private static readonly double[] Special = [double.NaN, 0.0, -0.0, double.PositiveInfinity, double.NegativeInfinity, 1, -1];

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool MaxAndMin_AnyValues_ReturnFirstExtremeBitForBit(double first, double[] others, byte[] special)
    {
        double[] values = [first, .. others, .. special.Select(static i => Special[i % Special.Length]), .. others];

        return HasBitsOf(Extremes.Max(values), Best(values, static (value, best) => value > best))
            && HasBitsOf(Extremes.Min(values), Best(values, static (value, best) => value < best));
    }

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public bool OfEach_WindowsOfAnyLength_AreTheirExtremes(int head, int[] tail)
    {
        double[] numbers = [head, .. tail.Select(static number => (double)number)];
        int[] end = [.. Enumerable.Range(1, numbers.Length)];
        int[] first = [.. end.Select(static end => Math.Max(0, end - 1 - (end % 11)))];
        (double[] largest, double[] smallest) = (new double[end.Length], new double[end.Length]);

        Extremes.MaxOfEach(numbers, first, end, largest);
        Extremes.MinOfEach(numbers, first, end, smallest);

        double[][] windows = [.. first.Zip(end, (first, end) => numbers[first..end])];
        return largest.SequenceEqual(windows.Select(static window => window.Max())) && smallest.SequenceEqual(windows.Select(static window => window.Min()));
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool OfSliding_WindowsThatGrowShrinkAndEmpty_AreTheirExtremes(int seed)
    {
        var random = new Random(seed);
        double[] numbers = [.. Enumerable.Range(0, 100).Select(_ => random.NextDouble() - 0.5)];
        int[] Ascending() => [.. Enumerable.Range(0, 60).Select(_ => random.Next(numbers.Length + 1)).Order()];
        int[] end = Ascending();
        int[] first = [.. Ascending().Zip(end, Math.Min)];
        (double[] largest, double[] smallest) = (new double[end.Length], new double[end.Length]);

        Extremes.MaxOfSliding(numbers, first, end, new double[numbers.Length], largest);
        Extremes.MinOfSliding(numbers, first, end, new double[numbers.Length], smallest);

        return first.Zip(end, (first, end) => numbers[first..end])
            .Select((window, step) => window.Length == 0 || (largest[step], smallest[step]) == (window.Max(), window.Min()))
            .All(static isRight => isRight);
    }

    [Test]
    public void AreOrdered_SpecialValueAtAnyIndex_IsDetected(
        [Values(double.NaN, -0.0, 0.0, double.NegativeInfinity)] double value, [Values(0, 7, 10)] int place)
    {
        double[] values = new double[11];
        values[place] = value;

        Assert.That(Extremes.AreOrdered(values), Is.EqualTo(double.IsInfinity(value) || BitConverter.DoubleToInt64Bits(value) == 0));
    }

    private static double Best(double[] values, Func<double, double, bool> isBetter) =>
        values.Aggregate((best, value) => isBetter(value, best) || double.IsNaN(best) ? value : best);

    private static bool HasBitsOf(double left, double right) =>
        BitConverter.DoubleToInt64Bits(left) == BitConverter.DoubleToInt64Bits(right) || (double.IsNaN(left) && double.IsNaN(right));
}
