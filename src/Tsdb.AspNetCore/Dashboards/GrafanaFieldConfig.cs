using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the <c>fieldConfig</c> of one panel: the defaults of its series or columns, and their overrides.</summary>
/// <param name="panel">The panel so far.</param>
/// <param name="source">Grafana's panel.</param>
/// <param name="letters">The letter of each converted query, by its <c>refId</c>.</param>
/// <param name="notes">Receives what is not converted.</param>
internal sealed partial class GrafanaFieldConfig(Panel panel, JsonElement source, ILookup<string?, string> letters, List<string> notes)
{
    // Grafana 6 has it among the options.
    private readonly JsonElement _defaults = source.Member("options", "fieldOptions", "defaults") is { ValueKind: not 0 } old
        ? old
        : source.Member("fieldConfig", "defaults");

    private bool IsGraph => panel.Type == Panel.TimeSeries;

    private JsonElement[] Overrides => source.Member("fieldConfig", "overrides").Items();

    /// <summary>Converts the defaults and the overrides.</summary>
    public Panel Convert()
    {
        Override defaults = OptionsOf(DefaultOf, isDefault: true);
        return WithOverrides(panel.WithDefaults(defaults)) with
        {
            Normalize = IsGraph && _defaults.Member("custom", "stacking", "mode").Text() == "percent" ? true : null,
        };
    }

    /// <summary>Adds only the overrides, which an old graph may have as well.</summary>
    public Panel WithOverrides(Panel converted) => converted with { Overrides = [.. converted.Overrides ?? [], .. Overrides.SelectMany(OverridesOf)] };

    private static JsonElement PropertyOf(JsonElement entry, string id) =>
        entry.Member("properties").Items().LastOrDefault(property => property.Member("id").Text() == id).Member("value");

    private static string? CellTypeOf(Func<string, JsonElement> property) =>
        property("custom.cellOptions").Member("type").Text() ?? property("custom.displayMode").Text();

    private static bool? IsHidden(Func<string, JsonElement> property) =>
        property("custom.hidden").Flag() ?? property("custom.hideFrom").Member("viz").Flag() ?? property("custom.hideFrom.viz").Flag();

    private static bool IsColoredCell(string? type) => type is not (null or "auto" or "json-view" or "image" or "data-links" or "actions");

    [GeneratedRegex(@"\$\{__field\.labels\.(\w+)\}")]
    private static partial Regex LabelReference();

    private JsonElement DefaultOf(string id) => _defaults.Member(id.Split('.'));

    private IEnumerable<Override> OverridesOf(JsonElement entry)
    {
        Override options = OptionsOf(id => PropertyOf(entry, id), isDefault: false);
        JsonElement matcher = entry.Member("matcher");

        // A column whose cells an override colors has the panel's thresholds, unless another override gives it its own.
        if (IsColoredCell(CellTypeOf(id => PropertyOf(entry, id))) && options.Thresholds is null && IsColoredByValue(_defaults.Member("color"))
            && !Overrides.Any(other => PropertyOf(other, "thresholds").ValueKind != default && other.Member("matcher").IsSameAs(matcher)))
        {
            options = options with { Thresholds = ThresholdsOf(_defaults.Member("thresholds"), options) };
        }

        JsonElement argument = matcher.Member("options");
        switch (matcher.Member("id").Text())
        {
            case var _ when options == new Override():
            case "byType" when argument.Text() == "time":
                return [];
            case "byName" when argument.Text() is { } name:
                return [options with { Name = name }];
            case "byRegexp" when argument.Text() is { } text:
                return [options with { Pattern = options.Rename is null ? GrafanaPatterns.Of(text) : GrafanaPatterns.Whole(GrafanaPatterns.Of(text)) }];
            case "byNames":
                string names = GrafanaPatterns.AnyOf(argument.Member("names").Items().Select(item => item.Text()).OfType<string>());
                return [options with { Pattern = argument.Member("mode").Text() == "exclude" ? GrafanaPatterns.NoneOf(names) + ".*" : names }];
            case "byFrameRefID":
                return letters[argument.Text()].Select(letter => options with { Query = letter });
            case "byType" when argument.Text() == "number":
                return letters.SelectMany(group => group).Select(letter => options with { Query = letter });
            case var id:
                notes.Add($"skipped an override that selects {id}");
                return [];
        }
    }

    private Override OptionsOf(Func<string, JsonElement> property, bool isDefault)
    {
        Override options = new Override(
                Rename: NameOf(property("displayName").Text()),
                Hidden: IsHidden(property) is var hidden && (hidden == true || IsHidden(DefaultOf) == true) ? hidden : null,
                NoValue: property("noValue").Text())
            .WithUnit(property("unit").Text(), notes)
            .WithLimits(property("min"), property("max"));
        if (property("mappings").Items() is var mappings && (mappings.Length > 0 || (property("mappings").ValueKind != default && !isDefault)))
        {
            options = options.WithMappings(mappings, notes);
        }

        return IsGraph ? WithGraphOptions(options, property, isDefault) : WithColors(options, property, isDefault);
    }

    // Grafana gives every panel thresholds, but a graph or a table shows them only on request.
    private Override WithColors(Override options, Func<string, JsonElement> property, bool isDefault)
    {
        JsonElement color = property("color");
        bool isPlain = panel.Type == Panel.Table
            ? isDefault ? !IsColoredCell(CellTypeOf(property)) : CellTypeOf(property) == "auto"
            : source.Member("options", "colorMode").Text() == "none";
        if (isPlain || !IsColoredByValue(color))
        {
            return options with { Thresholds = [], Color = isPlain || panel.Type == Panel.Table ? null : FixedColorOf(color, GrafanaColors.Named) };
        }

        return property("thresholds").ValueKind == default ? options : options with { Thresholds = ThresholdsOf(property("thresholds"), options) };
    }

    private static bool IsColoredByValue(JsonElement color) => color.Member("mode").Text() is null or "thresholds";

    private static string? FixedColorOf(JsonElement color, Func<JsonElement, string?> convert) =>
        color.Member("mode").Text() is "fixed" or "shades" ? convert(color.Member("fixedColor")) : null;

    private Override WithGraphOptions(Override options, Func<string, JsonElement> property, bool isDefault)
    {
        if (property("custom.transform").Text() is not (null or "negative-Y") and var transform)
        {
            notes.Add($"skipped the transform {transform}");
        }

        // Grafana stacks only series of the same group and style. It migrates "not stacked" to the group false.
        JsonElement stacking = property("custom.stacking");
        JsonElement custom = _defaults.Member("custom");
        string? Own(string? value, string? usual) => isDefault || value == usual ? null : value;
        bool hasLines = (property("custom.thresholdsStyle").Member("mode").Text() ?? custom.Member("thresholdsStyle", "mode").Text()) is not (null or "off");
        bool isStacked = (stacking.Member("mode").Text() ?? custom.Member("stacking", "mode").Text()) is "normal" or "percent";
        return options with
        {
            NoValue = null,
            Color = isDefault ? null : FixedColorOf(property("color"), GrafanaColors.Exact),
            Thresholds = hasLines && property("thresholds").ValueKind != default ? ThresholdsOf(property("thresholds"), options) : null,
            Stack = stacking.ValueKind == default ? null : isStacked && stacking.Member("group").Flag() != false,
            Group = !isStacked ? null : Own(stacking.Member("group").Text(), custom.Member("stacking", "group").Text() ?? "A")
                ?? Own(property("custom.drawStyle").Text(), custom.Member("drawStyle").Text() ?? "line"),
            Axis = !isDefault && property("custom.axisPlacement").Text() is "left" or "right" ? property("custom.axisPlacement").Text() : null,
            Log = property("custom.scaleDistribution").Member("type").Text() is { } scale ? scale == "log" : null,
            Negative = property("custom.transform").Text() == "negative-Y" ? true : null,
            Bars = property("custom.drawStyle").Text() is { } style && (style == "bars" || custom.Member("drawStyle").Text() == "bars")
                ? style == "bars"
                : null,
        };
    }

    private Threshold[] ThresholdsOf(JsonElement thresholds, Override options)
    {
        (double low, double? span) = (0, 100);
        if (thresholds.Member("mode").Text() == "percentage")
        {
            low = options.Min ?? _defaults.Member("min").Number() ?? 0;
            span = (options.Max ?? _defaults.Member("max").Number() ?? _defaults.Member("unit").Text() switch
            {
                "percent" => 100,
                "percentunit" => 1,
                _ => (double?)null,
            }) - low;
        }

        JsonElement[] steps = [.. thresholds.Member("steps").Items(), .. thresholds.Items()];
        if (span is null && steps.Length > 1)
        {
            notes.Add("skipped the thresholds, which are percentages of an automatic maximum");
            return [];
        }

        // The first step has no lower limit, whatever its value.
        return GrafanaValues.Ascending(
            steps.Select((step, index) => new Threshold(GrafanaColors.Named(step.Member("color")) ?? "text", index == 0 ? null : LimitOf(step)))
                .Where(threshold => double.IsFinite(threshold.From ?? 0)));

        double? LimitOf(JsonElement step) => span == 100 ? low + step.Member("value").Number() : low + (step.Member("value").Number() * span / 100);
    }

    private string? NameOf(string? displayName)
    {
        string? name = displayName is null ? null : LabelReference().Replace(displayName, "{{$1}}");
        if (name?.Contains("${__", StringComparison.Ordinal) != true)
        {
            return name;
        }

        if (name is not ("${__series.name}" or "${__field.name}" or "${__field.displayName}"))
        {
            notes.Add($"skipped the display name {name}");
        }

        return null;
    }
}
