namespace Tsdb.AspNetCore.Endpoints.Documentation;

/// <summary>A parameter in the OpenAPI document.</summary>
/// <param name="Name">The name in the query string or form.</param>
/// <param name="Description">The description, with unit and default.</param>
internal sealed record DocumentedParameter(string Name, string Description)
{
    public bool IsRequired { get; init; }

    public bool IsRepeatable { get; init; }
}

/// <summary>Parameters that several endpoints share.</summary>
internal static class DocumentedParameters
{
    public static DocumentedParameter Durability { get; } = new(
        "durability", "The durability of the write: always, interval or os. A level below the server's requires Write:AllowWeakerDurability.");

    public static DocumentedParameter Duplicates { get; } = new(
        "duplicates", "overwrite, reject or keep: what happens to a row with the tags and time of another. Default: the table's rule, or else overwrite.");

    public static DocumentedParameter Start { get; } = new(
        "start", "Start of the time range: Unix seconds with optional decimals, or RFC 3339. Default: unbounded.");

    public static DocumentedParameter End { get; } = new(
        "end", "End of the time range, inclusive: Unix seconds with optional decimals, or RFC 3339. Default: unbounded.");

    public static DocumentedParameter Match { get; } = new("match[]", "A series selector such as up{job=\"a\"}. Repeat it to select the union.")
    {
        IsRepeatable = true,
    };

    public static DocumentedParameter Limit { get; } = new("limit", "The maximum number of results. Default: 0, which means no limit.");

    public static DocumentedParameter Partial { get; } = new(
        "partial",
        "allow to omit corrupt data, or an unavailable shard group or storage tier, with a warning; deny to fail. Default: the setting Query:PartialResults.");

    public static DocumentedParameter Timeout { get; } = new("timeout", "The query timeout, such as 30s. Capped by the setting Query:Timeout.");

    public static DocumentedParameter Lookback { get; } = new(
        "lookback_delta", "How far back an instant selector looks for a sample, such as 5m. Default: the setting Query:LookbackDelta.");
}
