using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the panels of one Grafana dashboard.</summary>
/// <param name="dashboard">The dashboard.</param>
/// <param name="skipped">Receives what was left out or changed. What changes the meaning of a panel is also in its notes; styling is in neither.</param>
internal sealed class GrafanaPanel(JsonElement dashboard, List<string> skipped)
{
    public GrafanaOmissions Omissions { get; } = new();

    /// <summary>Converts a row, without its panels.</summary>
    public static Panel Section(JsonElement row)
    {
        string title = row.Member("title").Text() ?? "";
        return new Panel(Panel.Section, title, Repeat: RepeatOf(row), Collapsed: Flag(row.Member("collapsed").IsTrue() || row.Member("collapse").IsTrue()));
    }

    /// <summary>Returns the type of a panel's or a target's data source. An export for sharing replaces its name with ${INPUT}.</summary>
    public static string? SourceTypeOf(JsonElement dashboard, JsonElement owner) =>
        owner.Member("datasource", "type").Text() ?? dashboard.Member("__inputs").Items()
            .FirstOrDefault(input => $"${{{input.Member("name").Text()}}}" == owner.Member("datasource").Text()).Member("pluginId").Text();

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
        (PanelQuery Query, JsonElement Target)[] converted = QueriesOf(source, notes);
        PanelQuery[] queries = [.. converted.Select(one => one.Query)];
        string? type = GrafanaOptions.TypeOf(source, queries, notes);
        var placed = new Panel(type ?? "", title, source.Member("description").Text())
        {
            Width = (int)Math.Clamp(width ?? 12, 1, Panel.Columns),
            Height = (int)Math.Clamp(height ?? 8, Panel.MinHeight, Panel.MaxHeight),
        };

        if (original == Panel.Text && GrafanaText.Of(source) is { } text)
        {
            skipped.Add($"Panel \"{title}\" is shown as plain text, without formatting, links or images.");
            return [placed with { Type = Panel.Text, Description = text, Repeat = RepeatOf(source) }];
        }

        // The panel keeps its place, because its query can be rewritten in InfluxQL.
        if (type is not null && queries.Length == 0
            && source.Member("targets").Items().Select(GrafanaInfluxQuery.OtherLanguageOf).FirstOrDefault(name => name is not null) is { } language)
        {
            string what = language == "SQL" ? "SQL for other data sources than InfluxDB" : language;
            skipped.Add($"Panel \"{title}\" is empty: {what} is not supported.");
            return [placed with { Notes = [$"{what} is not supported. Edit the panel to enter InfluxQL or PromQL."] }];
        }

        if (type is null && original is not (null or "text") && queries.Length > 0)
        {
            skipped.Add($"Panel \"{title}\" is empty: the type {original} is not supported.");
            return [placed with { Type = Panel.Stat, Notes = [$"The type {original} is not supported."] }];
        }

        if (type is null || queries.Length == 0)
        {
            string reason = type is not null ? "it has no PromQL or InfluxQL query"
                : original is null ? "it has no type, or its library panel is missing"
                : $"the type {original} is not supported";
            skipped.Add($"Panel \"{title}\" was skipped: {reason}.");
            return [];
        }

        Panel panel = placed with { Repeat = RepeatOf(source), Queries = queries };
        if (IsSql(source, converted[0].Target))
        {
            panel = panel with { Language = Dashboard.SqlLanguage };
            notes.AddRange(queries.SelectMany(query => GrafanaSql.NotesOn(query.Query)));
        }

        notes.AddRange(GrafanaMacros.NotesOn(panel));
        panel = WithStep(panel, source, notes);
        Omissions.Add(source, title);
        panel = new GrafanaOptions(source, [.. converted.Select(one => one.Target)], notes).AddTo(panel);
        panel = panel with { Notes = notes.Count > 0 ? [.. notes.Distinct().Select(note => $"{char.ToUpperInvariant(note[0])}{note[1..]}.")] : null };
        notes.AddRange(source.Member("targets").Items().Where(IsHidden).Select(target => $"skipped query {target.Member("refId").Text()}, which is hidden"));
        if (source.Member("links").Items().Length > 0)
        {
            notes.Add("skipped links");
        }

        if (notes.Count > 0)
        {
            skipped.Add($"Panel \"{title}\": {string.Join("; ", notes.Distinct())}.");
        }

        return [panel];
    }

    private static bool? Flag(bool value) => value ? true : null;

    private static bool IsHidden(JsonElement target) => target.Member("hide").IsTrue();

    private static string? RepeatOf(JsonElement source) => source.Member("repeat").Text() is var name && DashboardRules.IsVariableName(name) ? name : null;

    // Without an interval, Grafana's steps of PromQL are at least 15 s. Old stats all have maxDataPoints, so it is kept only where it has an effect.
    private static Panel WithStep(Panel panel, JsonElement source, List<string> notes)
    {
        bool usesStep = panel.Queries!.Any(query => GrafanaInfluxQuery.UsesStep(query.Query));
        if (usesStep && source.Member("targets").Items().Any(target => target.Member("intervalFactor").Number() > 1))
        {
            notes.Add("the step is not multiplied by the query's resolution");
        }

        double? steps = usesStep || panel.Type is Panel.TimeSeries or Panel.Heatmap ? source.Member("maxDataPoints").Number() : null;
        return panel with
        {
            Interval = IntervalOf(source) ?? GrafanaInfluxQuery.DefaultInterval(panel) ?? (usesStep ? "15s" : null),
            Steps = steps >= 1 ? (int)Math.Min(steps.Value, Panel.MaxSteps) : null,
        };
    }

    // A query's minimum interval precedes the panel's. Old versions write it as >10s.
    private static string? IntervalOf(JsonElement source) => source.Member("targets").Items().Where(target => !IsHidden(target)).Append(source)
        .Select(owner => owner.Member("interval").Text()?.TrimStart('>', ' ')).FirstOrDefault(DashboardRules.IsInterval);

    private bool IsSql(JsonElement source, JsonElement target) => GrafanaSql.Of(dashboard, source, target) is not null;

    private (PanelQuery, JsonElement)[] QueriesOf(JsonElement source, List<string> notes)
    {
        var queries = new List<(PanelQuery Query, JsonElement Target)>();
        foreach (JsonElement target in source.Member("targets").Items().Where(target => !IsHidden(target) && target.Member("expr").Scalar() != ""))
        {
            string? sourceType = SourceTypeOf(dashboard, target) ?? SourceTypeOf(dashboard, source);
            string? promQL = sourceType is "loki" or "__expr__" or "influxdb" ? null : target.Member("expr").Text(); // others have no member expr
            string? sql = GrafanaSql.Of(dashboard, source, target);
            string? query = sql ?? promQL ?? (sourceType is null or "influxdb" ? GrafanaInfluxQuery.Of(target) : null);
            string? language = GrafanaInfluxQuery.OtherLanguageOf(target);
            string? reason = query is null ? language is null ? "is not PromQL or InfluxQL" : $"is {language} and not supported"
                : queries.Count > 0 && IsSql(source, queries[0].Target) != IsSql(source, target) ? "has another language: SQL and others cannot share a panel"
                : queries.Count == Panel.MaxQueries ? $"exceeds the limit of {Panel.MaxQueries}"
                : null;
            if (reason is null)
            {
                string? legend = target.Member(promQL is null ? "alias" : "legendFormat").Text();
                queries.Add((new PanelQuery(query!, legend == "__auto" || sql is not null ? null : legend), target));
            }
            else
            {
                notes.Add($"skipped query {target.Member("refId").Text()}, which {reason}");
            }
        }

        return [.. queries];
    }
}
