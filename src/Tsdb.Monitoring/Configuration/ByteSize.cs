using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Configuration;

/// <summary>Reads sizes as Prometheus writes them: units are powers of 1,024, with or without the i.</summary>
internal static partial class ByteSize
{
    public const string Expected = "expected a size such as 512MB";

    /// <summary>Returns the bytes; null if the text is not a size.</summary>
    public static long? Parse(string text) => text == "0" ? 0
        : Pattern().Match(text) is { Success: true } size
        ? long.CreateSaturating(size.Groups["number"].Captures.Zip(size.Groups["unit"].Captures).Sum(part =>
            double.Parse(part.First.Value, CultureInfo.InvariantCulture) * Math.Pow(1024, "BKMGTPE".IndexOf(part.Second.Value[0], StringComparison.Ordinal))))
        : null;

    /// <summary>Returns the bytes; 0 if the value is absent.</summary>
    public static long Read(YamlValue value) => value.Text() is not { } text ? 0 : Parse(text) ?? throw value.Error($"\"{text}\" is not a size such as 10MB");

    [GeneratedRegex(@"^(?:(?<number>[0-9]+(?:\.[0-9]+)?)(?<unit>B|[KMGTPE]i?B))+\z")]
    private static partial Regex Pattern();
}
