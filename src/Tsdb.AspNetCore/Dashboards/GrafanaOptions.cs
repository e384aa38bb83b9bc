using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts how a Grafana panel shows the results of its queries.</summary>
/// <param name="source">Grafana's panel.</param>
/// <param name="targets">The source of each converted query.</param>
/// <param name="notes">Receives a description of everything that changes the panel's meaning and is not converted.</param>
internal sealed partial class GrafanaOptions(JsonElement source, JsonElement[] targets, List<string> notes)
{
    private readonly ILookup<string?, string> _letters = targets.Index().ToLookup(one => one.Item.Member("refId").Text(), one => $"{(char)('A' + one.Index)}");

    private bool IsInstant => targets.All(target => target.Member("instant").IsTrue() && !target.Member("range").IsTrue());

    /// <summary>Returns null for a type that cannot be shown.</summary>
    public static string? TypeOf(JsonElement source, PanelQuery[] queries, List<string> notes)
    {
        switch (source.Member("type").Text())
        {
            case "graph" when source.Member("xaxis", "mode").Text() == "series":
                return Panel.BarGauge;
            case "timeseries" or "graph":
            case "barchart" when queries.All(one => Bins().IsMatch(one.Query))
                && source.Member("transformations").Items().All(one => one.Member("id").Text() != "reduce"):
                return Panel.TimeSeries;
            case "stat" or "singlestat" or "grafana-singlestat-panel":
                return source.Member("gauge", "show").IsTrue() ? Panel.Gauge : Panel.Stat;
            case "table" or "table-old":
                return Panel.Table;
            case (Panel.Gauge or Panel.BarGauge or Panel.Heatmap) and var same:
                return same;
            case "piechart" or "grafana-piechart-panel" or "barchart":
                notes.Add("the chart is shown as a bar gauge, with one value for each series");
                return Panel.BarGauge;
            case "state-timeline" or "status-history":
                notes.Add("the states are shown as a time series");
                return Panel.TimeSeries;
            default:
                return null;
        }
    }

    /// <summary>Adds the options to a panel that has its type and its queries.</summary>
    public Panel AddTo(Panel panel)
    {
        if ((source.Member("timeFrom").Text() ?? source.Member("timeShift").Text()) is not null)
        {
            notes.Add("it shows the dashboard's time range, not its own");
        }

        if (source.Member("xaxis", "mode").Text() == "histogram")
        {
            notes.Add("the values are shown over time, not as a histogram");
        }

        bool hasBuckets = source.Member("dataFormat").Text() == "tsbuckets" || source.Member("options", "calculate").Flag() == false;
        if (panel.Type == Panel.Heatmap && hasBuckets && panel.Queries!.Any(query => GrafanaInfluxQuery.IsStatement(query.Query)))
        {
            notes.Add("series without the tag le are not shown as rows: their values are counted");
        }

        var fields = new GrafanaFieldConfig(panel, source, _letters, notes);
        panel = source.Member("type").Text() switch
        {
            "heatmap" => panel.WithDefaults(
                new Override().WithUnit(source.Member("options", "yAxis", "unit").Text() ?? source.Member("yAxis", "format").Text(), notes)),
            "graph" => fields.WithOverrides(GrafanaOldOptions.OfGraph(panel, source, notes)),
            "singlestat" or "grafana-singlestat-panel" or "grafana-piechart-panel" => GrafanaOldOptions.OfSinglestat(panel, source, notes),
            "table" or "table-old" when source.Member("styles").Items().Length > 0 => GrafanaOldOptions.OfTable(panel, source, notes),
            _ => fields.Convert(),
        };
        panel = GrafanaTransformations.Convert(panel, source, notes);
        panel = panel.Type switch
        {
            Panel.Table => AsTable(panel),
            Panel.TimeSeries when source.Member("type").Text() == "barchart" =>
                panel with { Bars = true, Stack = source.Member("options", "stacking").Text() is "normal" or "percent" ? true : null },
            Panel.Stat or Panel.Gauge or Panel.BarGauge => AsValues(panel),
            _ => panel,
        };
        Override[] overrides = [.. panel.Overrides!.Where(one => one != new Override(one.Name, one.Pattern, one.Query))];
        return panel with { Overrides = overrides.Length > 0 ? overrides : null };
    }

    private static bool HasPromQl(Panel panel) => panel.Language is null && !panel.Queries!.All(query => GrafanaInfluxQuery.IsStatement(query.Query));

    private static bool IsTable(JsonElement target) => target.Member("expr").Text() is not null && target.Member("format").Text() == "table";

    [GeneratedRegex(@"^/?\^?(\w+)\$?/?$")]
    private static partial Regex SingleField();

    // A query in any language that has a row for each bin of time.
    [GeneratedRegex(
        @"group\s+by\s.*\btime\s*\(|date_?bin|date_trunc|\[\$\{?__interval",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex Bins();

    // An InfluxQL statement that groups by time, or that selects no function.
    [GeneratedRegex(@"\btime\s*\(|^\s*select[^(]*\sfrom\b", RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex RowsOverTime();

    // An InfluxQL statement with several columns or measurements, a wildcard, or a tag in GROUP BY.
    [GeneratedRegex(
        @"(,|(select|\()\s*[*/]).*\sfrom\s|\sfrom\s+\S*[/,]|group\s+by\s+(.*,|[^\s(]+(\s|$))|;\s*\S",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex SeveralSeries();

    // Grafana ignores the legend of such a query, and its overrides refer to this name.
    private string ValueColumnOf(JsonElement target) => targets.Count(IsTable) > 1 ? $"Value #{target.Member("refId").Text()}" : "Value";

    private Panel AsTable(Panel panel)
    {
        panel = panel with
        {
            Queries = [.. panel.Queries!.Zip(targets, (query, target) => IsTable(target) ? query with { Legend = ValueColumnOf(target) } : query)],
        };
        if (source.Member("options", "footer", "show").IsTrue())
        {
            notes.Add("skipped the footer");
        }

        if (source.Member("transform").Text() == "timeseries_aggregations" && source.Member("columns").Items() is [var first, .. var others])
        {
            notes.AddRange(others.Select(column => $"skipped the column {column.Member("text").Text()}"));
            return panel with { Reduce = ReductionOf(first.Member("value").Text(), panel) };
        }

        if (panel is { Language: not null, Queries.Count: > 1 })
        {
            notes.Add("the rows of its queries are not joined");
        }

        if (HasPromQl(panel) && panel.Queries.Any(one => GrafanaInfluxQuery.IsStatement(one.Query) ? RowsOverTime().IsMatch(one.Query) : !IsInstant))
        {
            notes.Add("it shows the last value of each series, not a row for each time");
        }

        return panel;
    }

    private Panel AsValues(Panel panel)
    {
        JsonElement options = source.Member("options", "reduceOptions") is { ValueKind: not 0 } current ? current : source.Member("options", "fieldOptions");
        string? reduction = options.Member("values").IsTrue() ? null
            : options.Member("calcs").Items().Concat(source.Member("xaxis", "values").Items()).FirstOrDefault().Text() ?? source.Member("valueName").Text();
        if (options.Member("values").IsTrue() && !IsInstant)
        {
            notes.Add("it shows the last value of each series, not all values");
        }

        bool isNameOnly = reduction == "name" || source.Member("options", "textMode").Text() == "name";
        string? field = options.Member("fields").Text() ?? (targets.Any(IsTable) ? source.Member("tableColumn").Text() : null);
        if (field is not (null or "/.*/") && !(field.Contains("Value", StringComparison.Ordinal) && targets.Length == 1))
        {
            if (panel.Type == Panel.Stat && targets.All(IsTable) && SingleField().Match(field) is { Success: true, Groups: [_, { Value: not "Time" } label] })
            {
                (isNameOnly, panel) = (true, panel with { Queries = [.. panel.Queries!.Select(query => query with { Legend = $"{{{{{label}}}}}" })] });
            }
            else if (panel.Queries is not [var only] || !GrafanaInfluxQuery.IsStatement(only.Query) || SeveralSeries().IsMatch(only.Query))
            {
                notes.Add($"it shows all values, not only the field {field}");
            }
        }

        return panel with
        {
            Reduce = reduction == "name" ? null : ReductionOf(reduction, panel),
            NameOnly = isNameOnly && panel.Type == Panel.Stat ? true : null,
            Overrides = [.. panel.Overrides!.Select(OfValueColumn)],
        };
    }

    private Override OfValueColumn(Override options) => Array.FindIndex(targets, one => IsTable(one) && ValueColumnOf(one) == options.Name) is >= 0 and var at
        ? options with { Name = null, Query = $"{(char)('A' + at)}" }
        : options;

    // An instant query has one value, which most calculations return unchanged.
    private string? ReductionOf(string? name, Panel panel)
    {
        string? reduction = name switch
        {
            "mean" or "avg" => "mean",
            "sum" or "total" => "sum",
            "first" or "firstNotNull" => "first",
            "lastNotNull" or "current" when HasPromQl(panel) => "last",
            "diff" => "difference",
            "min" or "max" or "range" => name,
            _ => null,
        };
        if (reduction is null && name is not (null or "last" or "lastNotNull" or "current"))
        {
            notes.Add($"the last value is shown in place of {name}");
        }
        else if (reduction == "sum" && HasPromQl(panel) && !IsInstant
            && !panel.Queries!.All(query => query.Query.Contains("interval", StringComparison.Ordinal)))
        {
            notes.Add("the sum counts each sample once, whereas Grafana's counts it at each step");
        }

        return IsInstant && reduction is not ("difference" or "range") ? null : reduction;
    }
}
