namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>The messages of a table so far. They grow while its rows are written. Used by one request.</summary>
internal sealed class TableMessages
{
    /// <summary>Reasons why the table is incomplete.</summary>
    public List<string> Warnings { get; init; } = [];

    /// <summary>Advice.</summary>
    public List<string> Hints { get; } = [];
}
