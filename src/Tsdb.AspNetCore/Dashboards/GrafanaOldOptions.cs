using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the options of the panels that preceded <c>fieldConfig</c>: graph, singlestat and the old table.</summary>
internal static class GrafanaOldOptions
{
    public static Panel OfGraph(Panel panel, JsonElement source, List<string> notes)
    {
        JsonElement[] axes = [.. source.Member("yaxes").Items(), default, default];
        JsonElement[] formats = [.. source.Member("y_formats").Items(), default, default]; // before Grafana 3
        Threshold[] lines = GrafanaValues.Ascending(
            from threshold in source.Member("thresholds").Items()
            where threshold.Member("value").Number() is not null
            select new Threshold(ColorOf(threshold), threshold.Member("value").Number()));
        if (source.Member("thresholds").Items().Any(threshold => threshold.Member("yaxis").Text() == "right"))
        {
            notes.Add("skipped the thresholds, which use the right axis");
            lines = [];
        }

        bool isStacked = source.Member("stack").IsTrue();
        return panel.WithDefaults(AxisOf(0) with { Stack = isStacked, Thresholds = lines, Bars = source.Member("bars").Flag() }) with
        {
            Normalize = isStacked && source.Member("percentage").IsTrue() ? true : null,
            Overrides =
            [
                .. source.Member("aliasColors").Members().Select(color => new Override(color.Name, Color: GrafanaColors.Exact(color.Value))),
                .. source.Member("seriesOverrides").Items().Where(series => series.Member("alias").Text() is not null).Select(OverrideOf),
            ],
        };

        bool IsLog(int index) => axes[index].Member("logBase").Number() > 1;

        Override AxisOf(int index) => new Override(Log: IsLog(index) || IsLog(0) ? IsLog(index) : null)
            .WithUnit(axes[index].Member("format").Text() ?? formats[index].Text() ?? source.Member("fieldConfig", "defaults", "unit").Text(), notes)
            .WithLimits(axes[index].Member("min"), axes[index].Member("max"));

        Override OverrideOf(JsonElement series)
        {
            string alias = series.Member("alias").Text()!;
            JsonElement stack = series.Member("stack");
            bool isDrawn = ((string[])["lines", "bars", "points"]).Any(style => series.Member(style).Flag() ?? source.Member(style).Flag() ?? style == "lines");
            Override options = series.Member("yaxis").Number() switch
            {
                2 => AxisOf(1) with { Axis = "right" },
                1 => AxisOf(0) with { Axis = "left" },
                _ => new(),
            };
            return options with
            {
                Name = GrafanaPatterns.IsDelimited(alias) ? null : alias,
                Pattern = GrafanaPatterns.IsDelimited(alias) ? GrafanaPatterns.Of(alias) : null,
                Hidden = series.Member("hiddenSeries").IsTrue() || !isDrawn ? true : null,
                Color = GrafanaColors.Exact(series.Member("color")),
                Stack = stack.Text() is null ? stack.Flag() : true,
                Group = stack.Text(),
                Negative = series.Member("transform").Text() == "negative-Y" ? true : null,
            };
        }
    }

    public static Panel OfSinglestat(Panel panel, JsonElement source, List<string> notes)
    {
        JsonElement gauge = source.Member("gauge");
        Override options = new Override().WithUnit(source.Member("format").Text(), notes).WithMappings(MappingsOf(source), notes);
        string affixes = $"{source.Member("prefix").Text()} {source.Member("postfix").Text()}".Trim();
        if (affixes != "" && options.Unit is null or "number" && source.Member("prefix").Text() is null)
        {
            options = options with { Unit = DashboardRules.SuffixUnit + affixes };
        }
        else if (affixes != "")
        {
            notes.Add($"skipped the text \"{affixes}\" beside the value");
        }

        if (panel.Type == Panel.Gauge || source.Member("colorValue").IsTrue() || source.Member("colorBackground").IsTrue())
        {
            options = options with { Thresholds = GrafanaValues.Between(source.Member("thresholds"), source.Member("colors")) };
        }

        return panel.WithDefaults(panel.Type == Panel.Gauge ? options.WithLimits(gauge.Member("minValue"), gauge.Member("maxValue")) : options);
    }

    public static Panel OfTable(Panel panel, JsonElement source, List<string> notes)
    {
        double? sorted = source.Member("sort", "col").Number() is > 0 and var column ? column : null; // column 0 is the time

        // Only the first style that matches applies, so each resets what those after it have set.
        JsonElement[] styles = [.. source.Member("styles").Items().DistinctBy(style => style.Member("pattern").Text()).Reverse()];
        if (source.Member("transform").Text() is null or "table")
        {
            return panel with
            {
                Overrides = [.. styles.SelectMany(OverridesOf)],
                SortBy = sorted is null ? null : $"#{(int)sorted}",
                Descending = sorted is not null && source.Member("sort", "desc").IsTrue() ? true : null,
            };
        }

        if (sorted is not null)
        {
            notes.Add("skipped the sort order");
        }

        // The other transforms name their columns differently, so only the style of the values applies.
        string?[] valueColumns = ["/.*/", "Value", source.Member("columns").Items().FirstOrDefault().Member("text").Text()];
        IEnumerable<Override> ofValues = styles.Where(style => valueColumns.Contains(style.Member("pattern").Text())).SelectMany(OverridesOf);
        return panel.WithDefaults((ofValues.LastOrDefault() ?? new()) with { Rename = null, Hidden = null });

        IEnumerable<Override> OverridesOf(JsonElement style)
        {
            if (style.Member("pattern").Text() is not { } pattern || pattern == "Time")
            {
                yield break;
            }

            string? type = style.Member("type").Text();
            Threshold[] thresholds = style.Member("colorMode").Text() is null ? [] : GrafanaValues.Between(style.Member("thresholds"), style.Member("colors"));
            string unit = type switch { "date" => "dateTimeAsIso", "number" => style.Member("unit").Text() ?? "none", _ => "none" };
            var options = new Override(Pattern: GrafanaPatterns.Of(pattern), Hidden: type == "hidden");
            yield return type == "hidden" ? options : (options with { Rename = style.Member("alias").Text(), Thresholds = thresholds })
                .WithUnit(unit, notes).WithMappings(type == "string" ? MappingsOf(style) : [], notes);
        }
    }

    private static JsonElement[] MappingsOf(JsonElement owner) => owner.Member(owner.Member("mappingType").Number() == 2 ? "rangeMaps" : "valueMaps").Items();

    private static string ColorOf(JsonElement threshold) => threshold.Member("colorMode").Text() switch
    {
        "ok" => "green",
        "warning" => "orange",
        "custom" => GrafanaColors.Named(threshold.Member("lineColor")) ?? GrafanaColors.Named(threshold.Member("fillColor")) ?? "red",
        _ => "red",
    };
}
