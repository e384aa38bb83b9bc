using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Tsdb.AspNetCore.Endpoints.Influx;

// These records define the schemas of the OpenAPI document. Responses are written by Encoders/JsonEncoder, and a test validates them against the schemas.
[Description("One result per statement.")]
internal sealed record InfluxResults(StatementResult[] Results);

internal sealed record StatementResult(
    [property: JsonPropertyName("statement_id")] int StatementId, string? Error, IReadOnlyList<InfluxTable>? Series, InfluxMessage[]? Messages,
    [property: Description("True if the next chunk continues this result.")] bool? Partial = null);

internal sealed record InfluxTable(
    string? Name, IReadOnlyList<string> Columns, [property: JsonPropertyName("values")] IReadOnlyList<object[]> Rows,
    [property: Description("The tags of GROUP BY.")] IReadOnlyDictionary<string, string>? Tags = null,
    [property: Description("True if the next chunk continues this series.")] bool? Partial = null);

internal sealed record InfluxMessage(string Level, string Text);
