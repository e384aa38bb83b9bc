namespace Tsdb.LoadGenerator.Tenants;

/// <summary>Measures a baseline and a variant alternately, and prints the median of each metric and of the pairwise ratios.</summary>
internal static class Pairs
{
    /// <summary>Runs the measurements and prints the comparison.</summary>
    /// <param name="count">The number of pairs.</param>
    /// <param name="names">The metric names.</param>
    /// <param name="measure">Returns the metrics of the baseline (false) or the variant (true).</param>
    public static void Compare(int count, string[] names, Func<bool, double[]> measure)
    {
        var pairs = new List<(double[] Base, double[] Other)>();
        for (int pair = 0; pair < count; pair++)
        {
            bool isOtherFirst = pair % 2 == 1; // alternate the order so that drift cancels out
            (double[] first, double[] second) = (measure(isOtherFirst), measure(!isOtherFirst));
            pairs.Add(isOtherFirst ? (second, first) : (first, second));
        }

        Print(names, pairs);
    }

    /// <summary>Prints the comparison of existing measurements.</summary>
    public static void Print(string[] names, IReadOnlyList<(double[] Base, double[] Other)> pairs)
    {
        foreach ((int i, string name) in names.Index())
        {
            double[] ratios = [.. pairs.Select(pair => pair.Other[i] / pair.Base[i])];
            Console.WriteLine(
                $"{name}: {Median(pairs.Select(pair => pair.Other[i])):0.00} against {Median(pairs.Select(pair => pair.Base[i])):0.00}, " +
                $"ratio {Median(ratios):0.000} ({ratios.Min():0.00} to {ratios.Max():0.00})");
        }
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
