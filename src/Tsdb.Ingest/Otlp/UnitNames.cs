using System.Text;

namespace Tsdb.Ingest.Otlp;

/// <summary>Expands UCUM unit abbreviations, as Prometheus does.</summary>
internal static class UnitNames
{
    /// <summary>The prefix of a denominator unit.</summary>
    public const string Per = "per_";

    private static readonly Dictionary<string, string> Names = new()
    {
        ["d"] = "days",
        ["h"] = "hours",
        ["min"] = "minutes",
        ["s"] = "seconds",
        ["ms"] = "milliseconds",
        ["us"] = "microseconds",
        ["ns"] = "nanoseconds",
        ["By"] = "bytes",
        ["KiBy"] = "kibibytes",
        ["MiBy"] = "mebibytes",
        ["GiBy"] = "gibibytes",
        ["TiBy"] = "tibibytes",
        ["KBy"] = "kilobytes",
        ["MBy"] = "megabytes",
        ["GBy"] = "gigabytes",
        ["TBy"] = "terabytes",
        ["m"] = "meters",
        ["V"] = "volts",
        ["A"] = "amperes",
        ["J"] = "joules",
        ["W"] = "watts",
        ["g"] = "grams",
        ["Cel"] = "celsius",
        ["Hz"] = "hertz",
        ["1"] = "",
        ["%"] = "percent",
    };

    // After a slash, m means minute, not meter.
    private static readonly Dictionary<string, string> NamesAfterSlash = new()
    {
        ["s"] = "second",
        ["m"] = "minute",
        ["h"] = "hour",
        ["d"] = "day",
        ["w"] = "week",
        ["mo"] = "month",
        ["y"] = "year",
    };

    /// <summary>The two parts of a unit such as <c>By/s</c>: <c>bytes</c> and <c>per_second</c>. Either may be empty; unknown ones stay as they are.</summary>
    public static (string Main, string Per) Translate(string unit)
    {
        int slash = unit.IndexOf('/', StringComparison.Ordinal);
        string main = Name(slash < 0 ? unit : unit[..slash], Names);
        string per = slash < 0 ? "" : Name(unit[(slash + 1)..], NamesAfterSlash);
        return (main, per.Length > 0 ? Per + per : "");
    }

    /// <summary>Replaces each run of invalid characters with one <c>_</c>, dropping a leading run.</summary>
    public static string Escape(string unit)
    {
        var escaped = new StringBuilder(unit.Length);
        foreach (char c in unit)
        {
            if (char.IsAsciiLetterOrDigit(c) || c == ':')
            {
                escaped.Append(c);
            }
            else if (escaped.Length > 0 && escaped[^1] != '_')
            {
                escaped.Append('_');
            }
        }

        return escaped.ToString();
    }

    // Braces mark an annotation, such as {requests}, which is not a unit.
    private static string Name(string part, Dictionary<string, string> names)
    {
        string unit = part.Trim();
        return unit.AsSpan().ContainsAny('{', '}') ? "" : names.GetValueOrDefault(unit, unit);
    }
}
