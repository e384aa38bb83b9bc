namespace Tsdb.Ingest.Otlp;

/// <summary>Turns names and units of metrics into names of series, as Prometheus does.</summary>
/// <remarks>Source: https://opentelemetry.io/docs/specs/otel/compatibility/prometheus_and_openmetrics, and Prometheus 3.5.</remarks>
internal static class MetricNames
{
    private const string Total = "total";
    private const string Ratio = "ratio";
    private const string DimensionlessUnit = "1";

    /// <summary>The base name of a metric's series, without suffixes such as <c>_bucket</c>; empty if normalization removes every character.</summary>
    public static string Translate(string name, string unit, MetricKind kind, OtlpTranslation translation) => translation switch
    {
        OtlpTranslation.NoTranslation => name,
        OtlpTranslation.NoUtf8EscapingWithSuffixes => WithSuffixes(name, unit, kind),
        OtlpTranslation.UnderscoreEscapingWithoutSuffixes => WithoutLeadingDigit(string.Join('_', Words(name, static c => c == '_'))),
        _ => Escaped(name, unit, kind),
    };

    private static string WithSuffixes(string name, string unit, MetricKind kind)
    {
        if (name.Length == 0)
        {
            return name;
        }

        (string main, string per) = UnitNames.Translate(unit);
        string[] parts = [name, main, per, Ending(unit, kind)];
        return string.Join('_', parts.Where(static part => part.Length > 0));
    }

    private static string Escaped(string name, string unit, MetricKind kind)
    {
        List<string> words = Words(name, static _ => false);
        AddUnit(words, unit);
        string ending = Ending(unit, kind);
        if (ending.Length > 0 && words.Count > 0)
        {
            words.RemoveAll(word => word == ending);
            words.Add(ending);
        }

        return WithoutLeadingDigit(string.Join('_', words));
    }

    // Some programs use the unit 1 for counts, so it means a ratio only for gauges.
    private static string Ending(string unit, MetricKind kind) =>
        kind == MetricKind.Counter ? Total : kind == MetricKind.Gauge && unit == DimensionlessUnit ? Ratio : "";

    private static void AddUnit(List<string> words, string unit)
    {
        if (words.Count == 0)
        {
            return; // a unit alone is not a name
        }

        (string main, string per) = UnitNames.Translate(unit);
        main = UnitNames.Escape(main);
        per = UnitNames.Escape(per);
        per = per == UnitNames.Per ? "" : WithoutTrailingUnderscore(per);
        per = words.Contains(per) ? "" : per;
        main = words.Contains(main) ? "" : per.Length > 0 ? WithoutTrailingUnderscore(main) : main;
        words.AddRange(new[] { main, per }.Where(static part => part.Length > 0));
    }

    private static string WithoutTrailingUnderscore(string text) => text.EndsWith('_') ? text[..^1] : text;

    private static string WithoutLeadingDigit(string name) => name.Length > 0 && char.IsAsciiDigit(name[0]) ? "_" + name : name;

    // Any character other than letters, digits, colons and the other preserved characters separates words.
    private static List<string> Words(string name, Func<char, bool> isKept)
    {
        List<string> words = [];
        int start = 0;
        for (int i = 0; i <= name.Length; i++)
        {
            if (i < name.Length && (char.IsAsciiLetterOrDigit(name[i]) || name[i] == ':' || isKept(name[i])))
            {
                continue;
            }

            if (i > start)
            {
                words.Add(name[start..i]);
            }

            start = i + 1;
        }

        return words;
    }
}
