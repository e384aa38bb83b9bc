namespace Tsdb.Server.Endpoints.Documentation;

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
        "durability", "When the write is acknowledged: always, interval or os. Weaker than the server's setting only where that allows it.");

    public static DocumentedParameter Start { get; } = new(
        "start", "Start of the time range: seconds since 1970 with decimals, or RFC 3339. Default: the earliest.");

    public static DocumentedParameter End { get; } = new(
        "end", "End of the time range, included: seconds since 1970 with decimals, or RFC 3339. Default: the latest.");

    public static DocumentedParameter Match { get; } = new("match[]", "A series selector such as up{job=\"a\"}; several select what any of them does.")
    {
        IsRepeatable = true,
    };

    public static DocumentedParameter Limit { get; } = new("limit", "The most results to return; 0, the default, means all.");

    public static DocumentedParameter Timeout { get; } = new("timeout", "How long the query may run, such as 30s; can only shorten the setting Query:Timeout.");

    public static DocumentedParameter Lookback { get; } = new(
        "lookback_delta", "How far back an instant selector looks for a sample, such as 5m. Default: the setting Query:LookbackDelta.");
}
