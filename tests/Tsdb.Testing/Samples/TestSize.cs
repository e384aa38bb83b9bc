using System.Globalization;

namespace Tsdb.Testing.Samples;

/// <summary>Chooses between the default short form of a test and the long form (<c>TSDB_LONG=1</c>).</summary>
public static class TestSize
{
    /// <summary>True in the long form.</summary>
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("TSDB_LONG") == "1";

    /// <summary>The seed of this run's random faults, inputs and machines: <c>TSDB_SEED</c>, or 1.</summary>
    public static int Seed { get; } = Override("TSDB_SEED") ?? 1;

    /// <summary>Returns the number of seeds, rounds or items for this run.</summary>
    public static int Of(int quick, int full) => IsLong ? full : quick;

    /// <summary>Like the other overload, unless an environment variable gives the number.</summary>
    public static int Of(int quick, int full, string variable) => Override(variable) ?? Of(quick, full);

    /// <summary>Returns every item in the long form, and every fifth in the short one.</summary>
    public static IEnumerable<T> Sample<T>(IEnumerable<T> items) => items.Where((_, index) => index % Of(quick: 5, full: 1) == 0);

    private static int? Override(string variable) => Environment.GetEnvironmentVariable(variable) switch
    {
        null or "" => null,
        var text when int.TryParse(text, CultureInfo.InvariantCulture, out int number) => number,
        var text => throw new FormatException($"{variable} must be an integer, not {text}."),
    };
}
