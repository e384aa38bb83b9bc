using System.ComponentModel;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>A dashboard, as it is stored, exported and sent to the web UI. Specification: docs/using/dashboards.md#format.</summary>
[Description("A dashboard.")]
internal sealed record Dashboard(
    [property: Description("1 to 4. The server stores 4.")] int FormatVersion,
    string Title,
    [property: Description("In reading order. They fill rows of 24 columns.")] IReadOnlyList<Panel> Panels,
    string? Description = null,
    [property: Description("The default time range, such as 1h.")] string? Range = null,
    [property: Description("The default refresh interval, such as 30s.")] string? Refresh = null,
    IReadOnlyList<Variable>? Variables = null,
    [property: Description("The database of InfluxQL and SQL queries. Default: one that has their measurements.")] string? Database = null,
    [property: Description("The end of the default time range, such as 2026-11-24T10:55:00Z. Default: now.")] string? End = null)
{
    public const int CurrentFormat = 4;
    public const string SqlLanguage = "sql";
}

/// <summary>A panel, or the heading of a section.</summary>
internal sealed record Panel(
    [property: Description("timeseries, stat, gauge, bargauge, table, heatmap, text for its description, or section for a heading.")] string Type,
    string Title = "",
    string? Description = null,
    [property: Description("The smallest step, such as 1m, or a variable.")] string? Interval = null,
    [property: Description("The name of a variable. The panel or section is shown once for each selected value.")] string? Repeat = null,
    [property: Description("The database of InfluxQL and SQL queries. Default: the dashboard's.")] string? Database = null,
    [property: Description("In columns, 1 to 24. Default: 12.")] int? Width = null,
    [property: Description("In rows of 38 px, 2 to 40. Default: 8.")] int? Height = null,
    IReadOnlyList<PanelQuery>? Queries = null,
    [property: Description("By default it is inferred from the metric names.")] string? Unit = null,
    [property: Description("The value of a stat, gauge or table, such as mean over the time range. Default: the last value.")] string? Reduce = null,
    bool? Stack = null,
    bool? Log = null,
    double? Min = null,
    double? Max = null,
    [property: Description("For a section: true to hide its panels at first.")] bool? Collapsed = null,
    [property: Description("Multiplies the values to convert them to the unit.")] double? Scale = null,
    [property: Description("True to scale each stack to 100 %.")] bool? Normalize = null,
    [property: Description("The name of a color, or #rrggbb.")] string? Color = null,
    IReadOnlyList<Threshold>? Thresholds = null,
    IReadOnlyList<ValueMapping>? Mappings = null,
    [property: Description("The text for a missing value.")] string? NoValue = null,
    [property: Description("For a stat: true to show the name of each series in place of its value.")] bool? NameOnly = null,
    IReadOnlyList<Override>? Overrides = null,
    [property: Description("For a table: the labels that identify a row. Default: those that its queries share.")] IReadOnlyList<string>? Join = null,
    [property: Description("For a table: the names of the first columns.")] IReadOnlyList<string>? Order = null,
    [property: Description("For a table: the name of a column.")] string? SortBy = null,
    bool? Descending = null,
    [property: Description("Warnings that the panel shows, such as what an import could not convert.")] IReadOnlyList<string>? Notes = null,
    [property: Description("About how many steps the time range has, 1 to 5,000. Default: one per pixel.")] int? Steps = null,
    [property: Description("sql if the queries are SQL. Default: PromQL or InfluxQL, as each text tells.")] string? Language = null,
    [property: Description("For a time series: true to draw bars in place of lines.")] bool? Bars = null)
{
    public const string TimeSeries = "timeseries";
    public const string Stat = "stat";
    public const string Gauge = "gauge";
    public const string BarGauge = "bargauge";
    public const string Table = "table";
    public const string Heatmap = "heatmap";
    public const string Text = "text";
    public const string Section = "section";

    public const int Columns = 24;
    public const int MinHeight = 2;
    public const int MaxHeight = 40;
    public const int MaxQueries = 26;
    public const int MaxSteps = 5000; // rounding may double them, and a query has at most 11,000
}

/// <summary>A query of a panel.</summary>
internal sealed record PanelQuery(
    [property: Description("PromQL, InfluxQL or SQL, with variables and macros.")] string Query,
    [property: Description("The name of each series, with {{label}} for the value of a label.")] string? Legend = null);

/// <summary>A variable: a choice among a label's values, the results of a statement or fixed values, or else free text.</summary>
internal sealed record Variable(
    string Name,
    [property: Description("The label whose values are offered.")] string? Label = null,
    [property: Description("Selects the series whose label values are offered.")] string? Match = null,
    IReadOnlyList<string>? Values = null,
    IReadOnlyList<string>? Default = null,
    [property: Description("True to allow several values, or all.")] bool? Multiple = null,
    [property: Description("The regular expression for all values. Default: their alternation.")] string? All = null,
    bool? Hidden = null,
    [property: Description("A statement whose results are offered, such as SHOW TAG VALUES.")] string? Query = null,
    [property: Description("Keeps the options that match, or their first group.")] string? Regex = null,
    [property: Description("sql if the query is SQL. Default: InfluxQL.")] string? Language = null);
