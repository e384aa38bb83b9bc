using System.Collections.Frozen;
using System.Net;
using NodaTime;
using Tsdb.Model.Time;
using static Tsdb.Rules.Templates.TemplateOperators;

namespace Tsdb.Rules.Templates;

/// <summary>The functions of Go's templates and those that Prometheus and Alertmanager add.</summary>
internal static class TemplateFunctions
{
    private const int Any = int.MaxValue;

    private static readonly FrozenDictionary<string, Function> All = new Dictionary<string, Function>
    {
        ["and"] = new(1, Any, (_, _) => null), // the executor evaluates the arguments of these two lazily
        ["or"] = new(1, Any, (_, _) => null),
        ["not"] = new(1, 1, (a, _) => !TemplateValues.IsTrue(a[0])),
        ["eq"] = new(2, Any, (a, _) => a.Skip(1).Any(other => AreEqual(a[0], other))),
        ["ne"] = new(2, 2, (a, _) => !AreEqual(a[0], a[1])),
        ["lt"] = new(2, 2, (a, _) => IsLess(a[0], a[1])),
        ["le"] = new(2, 2, (a, _) => IsLess(a[0], a[1]) || AreEqual(a[0], a[1])),
        ["gt"] = new(2, 2, (a, _) => !IsLess(a[0], a[1]) && !AreEqual(a[0], a[1])), // true for NaN, as in Go
        ["ge"] = new(2, 2, (a, _) => !IsLess(a[0], a[1])),
        ["len"] = new(1, 1, (a, _) => new GoInteger(Length(a[0]))),
        ["index"] = new(1, Any, (a, _) => a.Skip(1).Aggregate(a[0], TemplateOperators.Index)),
        ["slice"] = new(1, Any, (a, _) => Slice(a[0], a[1..])),
        ["call"] = new(1, Any, (a, _) => throw new ExpansionException($"non-function of type {TemplateValues.TypeOf(a[0])}")),
        ["print"] = new(0, Any, (a, _) => GoFormatter.PrintAll(a)),
        ["println"] = new(0, Any, (a, _) => GoFormatter.PrintLine(a)),
        ["printf"] = new(1, Any, (a, run) => new GoPrintf(Text(a[0]), a[1..], run).Run()),
        ["html"] = Escaping(GoText.EscapeHtml),
        ["js"] = Escaping(GoText.EscapeJavaScript),
        ["urlquery"] = Escaping(GoText.EscapeQuery),

        ["query"] = new(1, 1, (a, run) => run.Query(Text(a[0]))),
        ["first"] = new(1, 1, (a, _) => Samples(a[0]).FirstOrDefault() ?? throw new ExpansionException("first() called on vector with no elements")),
        ["label"] = new(2, 2, (a, _) => Sample(a[1]).Labels[Text(a[0])]),
        ["value"] = new(1, 1, (a, _) => Sample(a[0]).Value),
        ["strvalue"] = new(1, 1, (a, _) => Sample(a[0]).Labels["__value__"]),
        ["sortByLabel"] = new(2, 2, (a, _) => SortByLabel(Text(a[0]), Samples(a[1]))),
        ["args"] = new(0, Any, (a, _) =>
            new SortedDictionary<string, object?>(a.Index().ToDictionary(one => $"arg{one.Index}", one => one.Item), StringComparer.Ordinal)),
        ["match"] = new(2, 2, (a, run) => run.Patterns.IsMatch(Text(a[0]), Text(a[1]), run)),
        ["reReplaceAll"] = new(3, 3, (a, run) => run.Patterns.ReplaceAll(Text(a[0]), Text(a[1]), Text(a[2]), run)),
        ["title"] = OfText(GoText.Title),
        ["toUpper"] = OfText(text => text.ToUpperInvariant()),
        ["toLower"] = OfText(text => text.ToLowerInvariant()),
        ["safeHtml"] = OfText(text => text),
        ["stripPort"] = OfText(text => SplitPort(text).Host),
        ["stripDomain"] = OfText(StripDomain),
        ["urlQueryEscape"] = OfText(GoText.EscapeQuery),
        ["graphLink"] = OfText(expression => $"/graph?g0.expr={GoText.EscapeQuery(expression)}&g0.tab=0"),
        ["tableLink"] = OfText(TableLink),
        ["parseDuration"] = OfText(text => ParseDuration(text)),
        ["externalURL"] = new(0, 0, (_, run) => run.Data.ExternalUrl),
        ["pathPrefix"] = new(0, 0, (_, run) => PathOf(run.Data.ExternalUrl)),
        ["now"] = new(0, 0, (_, run) => run.Data.TimestampMs / 1000.0),
        ["toTime"] = OfNumber(GoTime.FromSeconds),
        ["toDuration"] = OfNumber(seconds => new GoInteger(GoInteger.Truncate(seconds * GoInteger.SecondNs), GoInteger.Duration)),
        ["humanize"] = OfNumber(Humanizer.Metric),
        ["humanize1024"] = OfNumber(Humanizer.Binary),
        ["humanizeDuration"] = OfNumber(Humanizer.Duration),
        ["humanizePercentage"] = OfNumber(Humanizer.Percentage),
        ["humanizeTimestamp"] = OfNumber(Humanizer.Timestamp),

        ["join"] = new(2, 2, (a, run) => Join(Text(a[0]), a[1], run)),
        ["stringSlice"] = new(0, Any, (a, _) => Array.ConvertAll(a, object (item) => Text(item))),
        ["trimSpace"] = OfText(text => text.Trim()),
        ["date"] = new(2, 2, (a, _) => Time(a[1]).Call("Format", [Text(a[0])])),
        ["tz"] = new(2, 2, (a, _) => Time(a[1]) with { Zone = Zone(Text(a[0])) }),
        ["since"] = new(1, 1, (a, run) => new GoTime(run.Data.TimestampMs * Timestamps.NsPerMillisecond).Call("Sub", [Time(a[0])])),
    }.ToFrozenDictionary();

    /// <summary>Returns true for a function of Prometheus or, in a message, of Alertmanager.</summary>
    public static bool IsDefined(string name, bool isMessage) =>
        All.ContainsKey(name) && (isMessage || name is not ("join" or "stringSlice" or "trimSpace" or "date" or "tz" or "since"));

    /// <summary>Returns the path and query of the page that shows the result of an expression as a table.</summary>
    public static string TableLink(string expression) => $"/graph?g0.expr={GoText.EscapeQuery(expression)}&g0.tab=1";

    /// <exception cref="ExpansionException">The function takes another number of arguments.</exception>
    public static void CheckCount(string name, int count)
    {
        (int min, int max, _) = All[name];
        if (count < min || count > max)
        {
            throw new ExpansionException($"wrong number of args for {name}: want {(max == Any ? "at least " : "")}{min} got {count}");
        }
    }

    /// <summary>Calls a function after <see cref="CheckCount"/>.</summary>
    /// <exception cref="ExpansionException">The arguments do not suit the function, or it fails.</exception>
    public static object? Call(string name, object?[] arguments, Expansion expansion)
    {
        object? result = All[name].Body(arguments, expansion);
        long length = result is string text ? text.Length : 0;
        ExpansionException.ThrowIfTooLong(length);
        expansion.CountCharacters(length);
        expansion.CountSteps(result is TemplateSample[] samples ? samples.Length : 0);
        return result;
    }

    private static string Join(string separator, object? list, Expansion expansion)
    {
        string[] items = Array.ConvertAll(list as object[] ?? throw new ExpansionException($"{TemplateValues.TypeOf(list)} is not a list"), Text);
        ExpansionException.ThrowIfTooLong(items.Sum(item => (long)item.Length + separator.Length));
        expansion.CountSteps(items.Length);
        return string.Join(separator, items);
    }

    private static GoTime Time(object? value) => value as GoTime ?? throw new ExpansionException($"{TemplateValues.TypeOf(value)} is not a time");

    private static DateTimeZone Zone(string name) =>
        DateTimeZoneProviders.Tzdb.GetZoneOrNull(name) ?? throw new ExpansionException($"unknown time zone {GoText.Excerpt(name)}");

    private static Function Escaping(Func<string, string> escape) =>
        new(0, Any, (a, _) => escape(GoFormatter.PrintAll([.. a.Select(value => value ?? TemplateValues.NoValue)])));

    private static Function OfText(Func<string, object> body) => new(1, 1, (a, _) => body(Text(a[0])));

    private static Function OfNumber(Func<double, object> body) => new(1, 1, (a, _) => body(a[0] switch
    {
        double number => number,
        string text => GoFloat.Parse(text) ?? throw new ExpansionException($"strconv.ParseFloat: parsing {GoText.Excerpt(text)}: invalid syntax"),
        GoInteger { Type: GoInteger.Duration } duration => duration.Value / (double)GoInteger.SecondNs,
        GoInteger { Type: "int" or "int64" } integer => integer.Value,
        var other => throw new ExpansionException($"can't convert {TemplateValues.TypeOf(other)} to float"),
    }));

    private static string Text(object? value) => value as string ?? throw WrongType("string", value);

    private static TemplateSample Sample(object? value) => value as TemplateSample ?? throw WrongType("*template.sample", value);

    private static TemplateSample[] Samples(object? value) => value as TemplateSample[] ?? throw WrongType("template.queryResult", value);

    private static ExpansionException WrongType(string expected, object? value) =>
        new($"wrong type for value; expected {expected}; got {TemplateValues.TypeOf(value)}") { IsAboutArgument = true };

    // Stable and in place, as in Prometheus.
    private static TemplateSample[] SortByLabel(string name, TemplateSample[] samples)
    {
        samples.OrderBy(sample => sample.Labels[name], Comparer<string>.Create(GoText.Compare)).ToArray().CopyTo(samples, 0);
        return samples;
    }

    private static double ParseDuration(string text) => PrometheusDuration.TryParse(text.AsSpan(text.StartsWith('-') ? 1 : 0), out TimeSpan duration)
        ? (text.StartsWith('-') ? -duration : duration).TotalSeconds
        : throw new ExpansionException($"not a valid duration string: {GoText.Excerpt(text)}");

    private static string PathOf(string url)
    {
        string rest = url.Split('?', '#')[0];
        return Uri.UnescapeDataString(rest.Split("://", 2) is [_, string located] ? string.Concat(located.SkipWhile(letter => letter != '/')) : rest);
    }

    // A text that is not HOST:PORT or [HOST]:PORT is a host.
    private static (string Host, string Port) SplitPort(string address)
    {
        int colon = address.LastIndexOf(':');
        (string host, string port) = (address[..Math.Max(colon, 0)], address[(colon + 1)..]);
        bool isBracketed = host is ['[', .., ']'];
        host = isBracketed ? host[1..^1] : host;
        return colon < 0 || host.AsSpan().ContainsAny(isBracketed ? "[]" : "[]:") || port.AsSpan().ContainsAny('[', ']') ? (address, "") : (host, port);
    }

    private static string StripDomain(string address)
    {
        (string host, string port) = SplitPort(address);

        // The parser of .NET also takes short forms of IPv4, such as "10.1".
        bool isAddress = IPAddress.TryParse(host, out IPAddress? parsed) && (host.Contains(':', StringComparison.Ordinal) || parsed.ToString() == host);
        return isAddress ? address : host.Split('.')[0] + (port.Length > 0 ? $":{port}" : "");
    }

    private sealed record Function(int MinArguments, int MaxArguments, Func<object?[], Expansion, object?> Body);
}
