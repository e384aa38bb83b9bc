using System.Globalization;
using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the options that all Grafana versions have: limits, thresholds and value mappings.</summary>
internal static class GrafanaValues
{
    /// <summary>Sets the options of all series. Those that a panel does not have become an override without a condition.</summary>
    public static Panel WithDefaults(this Panel panel, Override defaults) => panel with
    {
        Unit = defaults.Unit,
        Scale = defaults.Scale,
        Min = defaults.Min,
        Max = defaults.Max,
        Color = defaults.Color,
        Thresholds = defaults.Thresholds is [] ? null : defaults.Thresholds,
        Mappings = defaults.Mappings is [] ? null : defaults.Mappings,
        NoValue = defaults.NoValue,
        Stack = defaults.Stack == true ? true : null,
        Log = defaults.Log == true ? true : null,
        Bars = defaults.Bars == true ? true : null,
        Overrides = [new(Rename: defaults.Rename, Hidden: defaults.Hidden == true ? true : null, Negative: defaults.Negative)],
    };

    /// <summary>Sets the limits, and drops a max that is not above the min.</summary>
    public static Override WithLimits(this Override options, JsonElement min, JsonElement max) =>
        options with { Min = min.Number(), Max = min.Number() >= max.Number() ? null : max.Number() };

    /// <summary>Sorts thresholds. Of several with the same limit, the last applies.</summary>
    public static Threshold[] Ascending(IEnumerable<Threshold> thresholds) =>
        [.. thresholds.Reverse().DistinctBy(threshold => threshold.From).OrderBy(threshold => threshold.From)];

    /// <summary>Converts a singlestat's or an old table's limits, which lie between its colors.</summary>
    public static Threshold[] Between(JsonElement limits, JsonElement colors)
    {
        double?[] numbers = limits.Text() is { } text
            ? [.. text.Split(',').Select(part => double.TryParse(part, CultureInfo.InvariantCulture, out double limit) ? limit : double.NaN)]
            : [.. limits.Items().Select(limit => limit.Number() ?? double.NaN)];
        Threshold[] steps = Ascending(
            colors.Items().Zip(numbers.Prepend(null), (color, from) => new Threshold(GrafanaColors.Named(color) ?? "text", from))
                .Where(threshold => double.IsFinite(threshold.From ?? 0)));
        return steps.Length > 1 ? steps : [];
    }

    /// <summary>Puts the mappings before those of the unit, and sets the text of a missing value if one of them has it.</summary>
    public static Override WithMappings(this Override options, IEnumerable<JsonElement> sources, List<string> notes)
    {
        var mappings = new List<ValueMapping>();
        foreach (JsonElement source in sources)
        {
            JsonElement details = source.Member("options");
            switch (source.Member("type").Text())
            {
                case "value":
                    mappings.AddRange(details.Members().Select(member => WithResult(new(member.Name), member.Value)));
                    break;
                case "range":
                    mappings.Add(WithResult(RangeOf(details), details.Member("result")));
                    break;
                case "special" when details.Member("match").Text() is "null" or "nan" or "null+nan":
                    mappings.Add(WithResult(new("null"), details.Member("result")));
                    break;
                case "special":
                    mappings.Add(WithResult(new(details.Member("match").Text() is var match && match == "empty" ? "" : match), details.Member("result")));
                    break;
                case { } other:
                    notes.Add($"skipped a value mapping of the type {other}");
                    break;
                default: // before Grafana 8
                    string? value = source.Member("type").Number() == 2 ? null : source.Member("value").Scalar();
                    mappings.Add(WithResult(source.Member("from").Text() == "null" ? new("null") : value is null ? RangeOf(source) : new(value), source));
                    break;
            }
        }

        mappings.RemoveAll(mapping => mapping is { Value: null, From: null, To: null } or { Text: null, Color: null } || mapping.From > mapping.To);
        return options with
        {
            Mappings = [.. mappings.Where(mapping => mapping.Value != "null"), .. options.Mappings ?? []],
            NoValue = mappings.Find(mapping => mapping.Value == "null")?.Text ?? options.NoValue,
        };
    }

    private static ValueMapping RangeOf(JsonElement range) => new(From: range.Member("from").Number(), To: range.Member("to").Number());

    private static ValueMapping WithResult(ValueMapping mapping, JsonElement result) =>
        mapping with { Text = result.Member("text").Text(), Color = GrafanaColors.Named(result.Member("color")) };
}
