using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>The result of an InfluxQL statement. Immutable.</summary>
/// <param name="Tables">The rows, grouped by measurement where applicable.</param>
/// <param name="Error">The error of this statement alone; null on success.</param>
internal sealed record InfluxResult(IReadOnlyList<InfluxTable> Tables, string? Error = null)
{
    /// <summary>A result without rows.</summary>
    public static InfluxResult Empty { get; } = new([]);
}

/// <summary>A table in an InfluxQL result. Immutable.</summary>
/// <param name="Name">The name of the measurement or table; null for none.</param>
/// <param name="Columns">The columns' names.</param>
/// <param name="Rows">One cell per column: a string, an integer or a boolean.</param>
internal sealed record InfluxTable(string? Name, IReadOnlyList<string> Columns, [property: JsonPropertyName("values")] IReadOnlyList<object[]> Rows);

[Description("One result per statement.")]
internal sealed record InfluxResults(StatementResult[] Results);

internal sealed record StatementResult(
    [property: JsonPropertyName("statement_id")] int StatementId, string? Error, IReadOnlyList<InfluxTable>? Series, InfluxMessage[]? Messages);

internal sealed record InfluxMessage(string Level, string Text);
