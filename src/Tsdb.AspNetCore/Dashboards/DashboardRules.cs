using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>The conditions on a dashboard that its JSON types do not express. Queries are checked when they run, because they contain variables.</summary>
internal static class DashboardRules
{
    /// <summary>Starts a unit whose remaining text follows each number.</summary>
    public const string SuffixUnit = "suffix:";

    private const int MaxTitleLength = 200;
    private const int MaxDescriptionLength = 10_000; // the list of dashboards includes it
    private const int MaxPanels = 500;
    private const int MaxVariables = 50;

    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];
    private static readonly string[] Types = [Panel.TimeSeries, Panel.Stat, Panel.Gauge, Panel.BarGauge, Panel.Table, Panel.Heatmap, Panel.Text, Panel.Section];
    private static readonly string[] Reductions = ["mean", "min", "max", "sum", "first", "difference", "range", "last"];
    private static readonly string[] Units =
        ["number", "per-second", "bytes", "bytes-per-second", "bits", "bits-per-second", "seconds", "milliseconds", "ratio", "percent", "time"];

    public static string[] Colors { get; } = ["green", "yellow", "orange", "red", "blue", "purple", "gray", "text"];

    public static bool IsDuration([NotNullWhen(true)] string? text) =>
        text is not null && PrometheusDuration.TryParse(text, out TimeSpan duration) && duration > TimeSpan.Zero;

    /// <summary>Parses a time that names its zone, within the years that the web UI can show.</summary>
    public static bool TryParseTime([NotNullWhen(true)] string? text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time)
        && time.Year is > 1000 and < 8999;

    public static bool IsInterval([NotNullWhen(true)] string? text) => IsDuration(text) || text is ['$', _, ..] or ['[', '[', _, ..];

    public static bool IsVariableName([NotNullWhen(true)] string? name) =>
        name is [not (>= '0' and <= '9'), ..] and not ['_', '_', ..] && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');

    /// <exception cref="DashboardException">A condition does not hold.</exception>
    public static void Check(Dashboard dashboard)
    {
        Require(dashboard.Title.Trim().Length > 0 && dashboard.Title.Length <= MaxTitleLength, "title", $"must have 1 to {MaxTitleLength} characters");
        Require(dashboard.Description is not { Length: > MaxDescriptionLength }, "description", $"must have at most {MaxDescriptionLength} characters");
        Require(dashboard.Range is null || IsDuration(dashboard.Range), "range", "must be a duration, such as 1h");
        Require(dashboard.End is null || TryParseTime(dashboard.End, out _), "end", "must be a time with a zone, such as 2026-11-24T10:55:00Z");
        Require(dashboard.Refresh is null || IsDuration(dashboard.Refresh), "refresh", "must be a duration, such as 30s");
        CheckEach(dashboard.Panels, "panels", MaxPanels, Check);
        var names = new HashSet<string>();
        CheckEach(dashboard.Variables, "variables", MaxVariables, (variable, path) =>
        {
            Require(IsVariableName(variable.Name), $"{path}.name", "must consist of letters, digits and _, and not start with a digit or __");
            Require(names.Add(variable.Name), $"{path}.name", "is used by another variable");
            Require(variable.Label is not "", $"{path}.label", "must not be empty");
            Require(variable.Label is null || variable.Values is null, path, "must not have both a label and values");
            Require(variable.Query is null || (variable.Label is null && variable.Values is null), path, "must not have a query beside a label or values");
            Require(variable.Query?.Trim() is not "", $"{path}.query", "must not be empty");
            RequireOneOf([Dashboard.SqlLanguage], variable.Language, $"{path}.language");
            Require(variable.Language is null || variable.Query is not null, $"{path}.language", "needs a query");
            Require(variable.Regex is null || (variable.Label ?? variable.Query) is not null, $"{path}.regex", "needs a label or a query");
            Require(variable.Match is null || variable.Label is not null, $"{path}.match", "needs a label");
            CheckEach(variable.Values, $"{path}.values", int.MaxValue);
            CheckEach(variable.Default, $"{path}.default", variable.Multiple == true ? int.MaxValue : 1);
        });
    }

    private static void Check(Panel panel, string path)
    {
        RequireOneOf(Types, panel.Type, $"{path}.type");
        RequireOneOf([Dashboard.SqlLanguage], panel.Language, $"{path}.language");
        RequireOneOf(Reductions, panel.Reduce, $"{path}.reduce");
        Require(panel.Width is null or (>= 1 and <= Panel.Columns), $"{path}.width", $"must be 1 to {Panel.Columns}");
        Require(panel.Height is null or (>= Panel.MinHeight and <= Panel.MaxHeight), $"{path}.height", $"must be {Panel.MinHeight} to {Panel.MaxHeight}");
        Require(panel.Interval is null || IsInterval(panel.Interval), $"{path}.interval", "must be a duration, such as 1m, or a variable");
        Require(panel.Repeat is null || IsVariableName(panel.Repeat), $"{path}.repeat", "must be the name of a variable");
        Require(panel.Steps is null or (>= 1 and <= Panel.MaxSteps), $"{path}.steps", $"must be 1 to {Panel.MaxSteps}");
        bool isStatic = panel.Type is Panel.Section or Panel.Text;
        Require(!isStatic || panel.Queries is null or [], $"{path}.queries", $"must be omitted for a {panel.Type}");
        Require(isStatic || panel.Queries?.Count > 0 || panel.Notes?.Count > 0, $"{path}.queries", "must have a query");
        CheckEach(panel.Queries, $"{path}.queries", Panel.MaxQueries, (query, at) => Require(query.Query.Trim() != "", $"{at}.query", "must not be empty"));
        var defaults = new Override(Unit: panel.Unit, Scale: panel.Scale, Min: panel.Min, Max: panel.Max, Color: panel.Color);
        Check(defaults with { Thresholds = panel.Thresholds, Mappings = panel.Mappings }, panel, path);
        CheckEach(panel.Overrides, $"{path}.overrides", int.MaxValue, (options, at) => Check(options, panel, at));
        CheckEach(panel.Join, $"{path}.join", int.MaxValue);
        CheckEach(panel.Order, $"{path}.order", int.MaxValue);
        CheckEach(panel.Notes, $"{path}.notes", int.MaxValue);
    }

    // Patterns are checked by the web UI, whose dialect they have.
    private static void Check(Override options, Panel panel, string path)
    {
        bool hasSuffix = options.Unit?.Length > SuffixUnit.Length && options.Unit.StartsWith(SuffixUnit, StringComparison.Ordinal);
        RequireOneOf([.. Units, $"{SuffixUnit}TEXT"], hasSuffix ? null : options.Unit, $"{path}.unit");
        RequireOneOf(["left", "right"], options.Axis, $"{path}.axis");
        Require(options.Query is null || (options.Query is [>= 'A' and var letter] && letter - 'A' < panel.Queries?.Count), $"{path}.query", "names no query");
        Require(options.Scale is null or (> 0 and <= double.MaxValue), $"{path}.scale", "must be above 0");
        Require(AreFinite(options.Min, options.Max) && !(options.Min >= options.Max), path, "must have a min below its max");
        CheckColor(options.Color, path);
        double? previous = null;
        CheckEach(options.Thresholds, $"{path}.thresholds", int.MaxValue, (threshold, at) =>
        {
            double from = threshold.From ?? double.NegativeInfinity;
            Require(AreFinite(threshold.From) && !(from <= previous), $"{at}.from", "must be a number above that of the previous threshold");
            CheckColor(threshold.Color, at);
            previous = from;
        });
        CheckEach(options.Mappings, $"{path}.mappings", int.MaxValue, (mapping, at) =>
        {
            Require((mapping.Value is null) != ((mapping.From ?? mapping.To) is null), at, "must have either a value or a range");
            Require(AreFinite(mapping.From, mapping.To) && !(mapping.From > mapping.To), $"{at}.from", "must be a number up to that of to");
            CheckColor(mapping.Color, at);
        });
    }

    private static bool AreFinite(params double?[] numbers) => numbers.All(number => double.IsFinite(number ?? 0));

    private static void CheckColor(string? color, string path) => Require(
        color is null || Colors.Contains(color) || (color is ['#', .. { Length: 6 } digits] && digits.All(char.IsAsciiHexDigit)),
        $"{path}.color",
        $"must be #rrggbb or one of {string.Join(", ", Colors)}");

    private static void CheckEach<T>(IReadOnlyList<T>? items, string path, int maxCount, Action<T, string>? check = null)
    {
        Require(!(items?.Count > maxCount), path, $"has {items?.Count} items, and may have {maxCount}");
        foreach ((int index, T item) in (items ?? []).Index())
        {
            Require(item is not null, $"{path}[{index}]", "must not be null");
            check?.Invoke(item, $"{path}[{index}]");
        }
    }

    private static void RequireOneOf(string[] allowed, string? value, string path) =>
        Require(value is null || allowed.Contains(value), path, $"must be one of {string.Join(", ", allowed)}");

    private static void Require([DoesNotReturnIf(false)] bool condition, string path, string reason)
    {
        if (!condition)
        {
            throw new DashboardException($"{path} {reason}.");
        }
    }
}
