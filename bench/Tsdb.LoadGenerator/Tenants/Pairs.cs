namespace Tsdb.LoadGenerator.Tenants;

/// <summary>Measures two sides by turns, and prints the medians of each figure and of the pairs' ratios.</summary>
internal static class Pairs
{
    /// <summary>Measures and prints.</summary>
    /// <param name="count">How many pairs.</param>
    /// <param name="names">Of the figures.</param>
    /// <param name="measure">Gives the figures of a side: false is the one that the other is compared with.</param>
    public static void Compare(int count, string[] names, Func<bool, double[]> measure)
    {
        var pairs = new List<(double[] Base, double[] Other)>();
        for (int pair = 0; pair < count; pair++)
        {
            bool isOtherFirst = pair % 2 == 1; // whatever drifts favours neither
            (double[] first, double[] second) = (measure(isOtherFirst), measure(!isOtherFirst));
            pairs.Add(isOtherFirst ? (second, first) : (first, second));
        }

        Print(names, pairs);
    }

    /// <summary>Prints pairs that are measured already.</summary>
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
