using System.ComponentModel;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Changes the options of the series or table columns that meet all its conditions. A later override takes precedence.</summary>
internal sealed record Override(
    [property: Description("Condition: the original or the present name.")] string? Name = null,
    [property: Description("Condition: a JavaScript regular expression that occurs in the present name.")] string? Pattern = null,
    [property: Description("Condition: the letter of a query, A for the first.")] string? Query = null,
    [property: Description("The new name. With a pattern, it replaces the match, and $1 is the first group.")] string? Rename = null,
    bool? Hidden = null,
    string? Unit = null,
    double? Scale = null,
    double? Min = null,
    double? Max = null,
    string? Color = null,
    IReadOnlyList<Threshold>? Thresholds = null,
    IReadOnlyList<ValueMapping>? Mappings = null,
    string? NoValue = null,
    bool? Stack = null,
    [property: Description("The name of a separate stack.")] string? Group = null,
    [property: Description("left or right.")] string? Axis = null,
    bool? Log = null,
    [property: Description("True to mirror the series at the time axis.")] bool? Negative = null,
    bool? Bars = null);

/// <summary>The color of the values from a limit up to the next.</summary>
internal sealed record Threshold(string Color, [property: Description("Omitted for the lowest values.")] double? From = null);

/// <summary>A text or color for one value, or for a range that includes both ends.</summary>
internal sealed record ValueMapping(string? Value = null, double? From = null, double? To = null, string? Text = null, string? Color = null);
