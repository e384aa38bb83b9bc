using System.Globalization;
using System.Text;

namespace Tsdb.Client.Reading;

/// <summary>Formats the arguments of the Prometheus API.</summary>
internal static class PromArguments
{
    // A sample is visible at its own time only if that is not rounded down.
    public static string? RoundedUp(DateTimeOffset time) =>
        Seconds(time.ToUnixTimeMilliseconds() + (time.UtcTicks % TimeSpan.TicksPerMillisecond > 0 ? 1 : 0));

    public static string? Seconds(long? milliseconds) => (milliseconds / 1000m)?.ToString(CultureInfo.InvariantCulture);

    public static string Duration(TimeSpan step) => string.Create(CultureInfo.InvariantCulture, $"{step.Ticks / TimeSpan.TicksPerMillisecond}ms");

    // Prometheus' "values" escaping: unlike percent-encoding, it survives the normalization of slashes and dots.
    public static string PathSegment(string name) => $"U__{string.Concat(name.EnumerateRunes().Select(Escaped))}";

    private static string Escaped(Rune rune) => rune.IsAscii && Rune.IsLetterOrDigit(rune) ? $"{rune}" : rune.Value == '_' ? "__" : $"_{rune.Value:x}_";
}
