using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the panels of one Grafana dashboard.</summary>
/// <param name="dashboard">The dashboard.</param>
/// <param name="skipped">Receives a description of everything that changes what a panel shows. Styling is dropped silently.</param>
internal sealed class GrafanaPanel(JsonElement dashboard, List<string> skipped)
{
    private static readonly (string Name, string[] Path)[] UnsupportedLists =
    [
        ("transformations", ["transformations"]), ("field overrides", ["fieldConfig", "overrides"]), ("series overrides", ["seriesOverrides"]),
        ("value mappings", ["fieldConfig", "defaults", "mappings"]), ("links", ["links"]),
    ];

    /// <summary>Converts a row, without its panels.</summary>
    public Panel Section(JsonElement row)
    {
        string title = row.Member("title").Text() ?? "";
        return new Panel(Panel.Section, title, Repeat: RepeatOf(row), Collapsed: Flag(row.Member("collapsed").IsTrue() || row.Member("collapse").IsTrue()));
    }

    /// <summary>Returns the converted panel, or none.</summary>
    public IEnumerable<Panel> Convert(JsonElement source, double? width, double? height)
    {
        string title = source.Member("title").Text() ?? source.Member("libraryPanel", "name").Text() ?? "";
        if (source.Member("libraryPanel", "uid").Text() is { } uid && dashboard.Member("__elements", uid, "model") is { ValueKind: not 0 } model)
        {
            source = model;
        }

        var notes = new List<string>();
        string? original = source.Member("type").Text();
        string? type = TypeOf(original, notes);
        PanelQuery[] queries = QueriesOf(source, notes);
        if (type is null || queries.Length == 0)
        {
            string reason = type is not null ? "it has no PromQL or InfluxQL query"
                : original is null ? "it has no type, or its library panel is missing"
                : $"the type {original} is not supported";
            skipped.Add($"Panel \"{title}\" was skipped: {reason}.");
            return [];
        }

        string? interval = IntervalOf(source) ?? GrafanaInfluxQuery.DefaultInterval(queries);
        var panel = new Panel(type, title, source.Member("description").Text(), interval, RepeatOf(source), Queries: queries);
        panel = WithOptions(panel, source, notes);
        NoteUnsupported(source, notes);
        if (notes.Count > 0)
        {
            skipped.Add($"Panel \"{title}\": {string.Join("; ", notes)}.");
        }

        return [panel with { Width = (int)Math.Clamp(width ?? 12, 1, Panel.Columns), Height = (int)Math.Clamp(height ?? 8, Panel.MinHeight, Panel.MaxHeight) }];
    }

    private static bool? Flag(bool value) => value ? true : null;

    private static string? TypeOf(string? type, List<string> notes)
    {
        if (type is "gauge" or "bargauge")
        {
            notes.Add($"the {type} is shown as a stat");
        }

        return type switch
        {
            "timeseries" or "graph" => Panel.TimeSeries,
            "stat" or "singlestat" or "gauge" or "bargauge" => Panel.Stat,
            "table" or "table-old" => Panel.Table,
            "heatmap" => Panel.Heatmap,
            _ => null,
        };
    }

    private static Panel WithOptions(Panel panel, JsonElement source, List<string> notes)
    {
        JsonElement field = source.Member("fieldConfig", "defaults");
        JsonElement axis = source.Member("yaxes").Items().FirstOrDefault();
        string? unit = panel.Type == Panel.Heatmap
            ? source.Member("options", "yAxis", "unit").Text() ?? source.Member("yAxis", "format").Text()
            : axis.Member("format").Text() ?? field.Member("unit").Text() ?? source.Member("format").Text();
        panel = panel with { Unit = UnitOf(unit, notes) };
        if (panel.Type != Panel.TimeSeries)
        {
            return panel.Type == Panel.Stat ? panel with { Reduce = ReductionOf(source, notes) } : panel;
        }

        string? stacking = source.Member("stack").IsTrue()
            ? source.Member("percentage").IsTrue() ? "percent" : "normal"
            : field.Member("custom", "stacking", "mode").Text();
        if (stacking == "percent")
        {
            notes.Add("values are stacked as they are, not to 100 %");
        }

        (double? min, double? max) = (axis.Member("min").Number() ?? field.Member("min").Number(), axis.Member("max").Number() ?? field.Member("max").Number());
        return panel with
        {
            Stack = Flag(stacking is "normal" or "percent"),
            Log = Flag(axis.Member("logBase").Number() > 1 || field.Member("custom", "scaleDistribution", "type").Text() == "log"),
            Min = min,
            Max = min >= max ? null : max,
        };
    }

    private static string? UnitOf(string? unit, List<string> notes)
    {
        string? converted = unit switch
        {
            "none" or "short" or "locale" or "sishort" => "number",
            "cps" or "ops" or "reqps" or "rps" or "wps" or "iops" or "pps" or "eps" or "mps" or "recps" or "rowsps" => "per-second",
            "bytes" or "decbytes" => "bytes",
            "Bps" or "binBps" => "bytes-per-second",
            "bps" or "binbps" => "bits-per-second",
            "s" or "dtdurations" or "dthms" or "dtdhms" or "clocks" => "seconds",
            "ms" or "dtdurationms" or "clockms" => "milliseconds",
            "percentunit" => "ratio",
            "percent" => "percent",
            _ => null,
        };
        if (unit is not null && converted is null)
        {
            notes.Add($"the unit {unit} is shown as a plain number");
        }

        return unit is null ? null : converted ?? "number";
    }

    private static string? ReductionOf(JsonElement source, List<string> notes)
    {
        string? name = source.Member("options", "reduceOptions", "calcs").Items().FirstOrDefault().Text() ?? source.Member("valueName").Text();
        if (name is not (null or "last" or "lastNotNull" or "current" or "mean" or "avg" or "min" or "max"))
        {
            notes.Add($"the last value is shown in place of {name}");
        }

        return name switch { "mean" or "avg" => "mean", "min" or "max" => name, _ => null };
    }

    private static void NoteUnsupported(JsonElement source, List<string> notes)
    {
        string[] ignored =
        [
            .. UnsupportedLists.Where(list => source.Member(list.Path).Items().Length > 0).Select(list => list.Name),
            .. HasVisibleThresholds(source) ? ["thresholds"] : Array.Empty<string>(),
            .. (source.Member("timeFrom").Text() ?? source.Member("timeShift").Text()) is null ? Array.Empty<string>() : ["its own time range"],
        ];
        if (ignored.Length > 0)
        {
            notes.Add($"skipped {string.Join(", ", ignored)}");
        }
    }

    private static string? RepeatOf(JsonElement source) => source.Member("repeat").Text() is var name && DashboardRules.IsVariableName(name) ? name : null;

    // A query's minimum interval precedes the panel's. Old versions write it as >10s.
    private static string? IntervalOf(JsonElement source) => source.Member("targets").Items().Where(target => !target.Member("hide").IsTrue()).Append(source)
        .Select(owner => owner.Member("interval").Text()?.TrimStart('>', ' ')).FirstOrDefault(DashboardRules.IsInterval);

    // Grafana gives every panel thresholds, but a graph draws them only on request.
    private static bool HasVisibleThresholds(JsonElement source)
    {
        JsonElement field = source.Member("fieldConfig", "defaults");
        bool isDrawn = source.Member("type").Text() is "stat" or "gauge" or "bargauge"
            || field.Member("custom", "thresholdsStyle", "mode").Text() is not (null or "off");
        return (isDrawn && field.Member("thresholds", "steps").Items().Length > 1)
            || source.Member("thresholds").Items().Length > 0 || source.Member("thresholds").Text() is not null;
    }

    private PanelQuery[] QueriesOf(JsonElement source, List<string> notes)
    {
        var queries = new List<PanelQuery>();
        foreach (JsonElement target in source.Member("targets").Items())
        {
            string? sourceType = SourceTypeOf(target) ?? SourceTypeOf(source);
            string? promQL = sourceType is "loki" or "__expr__" or "influxdb" ? null : target.Member("expr").Text(); // others have no member expr
            string? query = promQL ?? (sourceType is null or "influxdb" ? GrafanaInfluxQuery.Of(target) : null);
            string? reason = target.Member("hide").IsTrue() ? "is hidden"
                : query is null ? GrafanaInfluxQuery.OtherLanguageOf(target) is { } language ? $"is {language}" : "is not PromQL or InfluxQL"
                : queries.Count == Panel.MaxQueries ? $"exceeds the limit of {Panel.MaxQueries}"
                : null;
            if (reason is null)
            {
                string? legend = target.Member(promQL is null ? "alias" : "legendFormat").Text();
                queries.Add(new PanelQuery(query!, legend == "__auto" ? null : legend));
            }
            else
            {
                notes.Add($"skipped query {target.Member("refId").Text()}, which {reason}");
            }
        }

        return [.. queries];
    }

    // An export for sharing replaces the name of each data source with ${INPUT}.
    private string? SourceTypeOf(JsonElement owner) => owner.Member("datasource", "type").Text() ?? dashboard.Member("__inputs").Items()
        .FirstOrDefault(input => $"${{{input.Member("name").Text()}}}" == owner.Member("datasource").Text()).Member("pluginId").Text();
}
