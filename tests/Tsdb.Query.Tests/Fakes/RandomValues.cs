namespace Tsdb.Query.Tests.Fakes;

/// <summary>Generators of typical and pathological sample values.</summary>
internal static class RandomValues
{
    /// <summary>Generates values deterministically from a random source.</summary>
    internal delegate double[] Shape(Random random, int count);

    /// <summary>The shapes by name.</summary>
    public static IReadOnlyDictionary<string, Shape> Shapes { get; } = new Dictionary<string, Shape>
    {
        ["whole numbers"] = static (random, count) => Make(count, _ => random.Next(0, 100)),
        ["one digit"] = static (random, count) => Make(count, _ => random.Next(-500, 500) / 10.0),
        ["two digits"] = static (random, count) => Walk(random, count, 50, 0.01, 300),
        ["three digits"] = static (random, count) => Make(count, _ => random.Next(0, 100_000) / 1000.0),
        ["four digits"] = static (random, count) => Walk(random, count, -3, 0.0001, 5000),
        ["full precision"] = static (random, count) => Make(count, _ => random.NextDouble() - 0.2),
        ["counter"] = static (random, count) => Counter(random, count, 0, 1, 0.01),
        ["counter of a year"] = static (random, count) => Counter(random, count, 3.1e12, 1, 0.005),
        ["counter of seconds"] = static (random, count) => Counter(random, count, 8e6, 0.01, 0.2),
        ["bytes"] = static (random, count) => Walk(random, count, 8_589_934_592, 4096, 1000),
        ["nearly equal and large"] = static (random, count) => Walk(random, count, 1e9, 0.001, 3),
        ["nearly equal and larger"] = static (random, count) => Walk(random, count, 1e15, 0.125, 3),
        ["mostly constant"] = static (random, count) => Runs(random, count, () => random.Next(0, 30) / 10.0),
        ["mostly zero"] = static (random, count) => Runs(random, count, () => random.Next(0, 3) == 0 ? random.NextDouble() * 1000 : 0),
        ["constant"] = static (_, count) => Make(count, static _ => 0.1),
        ["of all sizes"] = static (random, count) => Make(count, _ => (random.NextDouble() - 0.3) * Math.Pow(10, random.Next(-20, 20))),
        ["one giant"] = static (random, count) => Sprinkle(random, Make(count, _ => random.Next(0, 1000) / 100.0), 0.01, 1e18),
        ["with NaN"] = static (random, count) => Sprinkle(random, Make(count, _ => random.Next(0, 50) / 10.0), 0.02, double.NaN),
        ["with infinities"] = static (random, count) => Sprinkle(
            random, Sprinkle(random, Make(count, _ => random.Next(0, 50) / 10.0), 0.01, double.PositiveInfinity), 0.01, double.NegativeInfinity),
        ["beyond sums"] = static (random, count) => Make(count, _ => (random.NextDouble() - 0.5) * double.MaxValue),
        ["zeros of both signs"] = static (random, count) => Make(count, _ => random.Next(0, 5) switch { 0 => 0.5, 1 or 2 => -0.0, _ => 0.0 }),
    };

    private static double[] Make(int count, Func<int, double> value) => [.. Enumerable.Range(0, count).Select(value)];

    private static double[] Walk(Random random, int count, double start, double unit, int maxStep)
    {
        double offset = 0;
        return Make(count, _ => start + (unit * (offset += random.Next(-maxStep, maxStep + 1))));
    }

    private static double[] Counter(Random random, int count, double start, double unit, double resets)
    {
        double value = start;
        return Make(count, _ => value = random.NextDouble() < resets ? random.Next(0, 20) * unit : value + (random.Next(0, 300) * unit));
    }

    private static double[] Runs(Random random, int count, Func<double> next)
    {
        double value = next();
        return Make(count, _ => random.Next(0, 25) == 0 ? value = next() : value);
    }

    private static double[] Sprinkle(Random random, double[] values, double share, double odd) =>
        [.. values.Select(value => random.NextDouble() < share ? odd : value)];
}
