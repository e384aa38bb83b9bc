namespace Tsdb.Ingest.Otlp;

/// <summary>A message field in OTLP/JSON. A JSON array maps to a repeated field.</summary>
/// <param name="Number">Its number in protobuf.</param>
/// <param name="Kind">The value type.</param>
/// <param name="Message">The fields of a message; null for other kinds.</param>
internal sealed record JsonField(uint Number, JsonKind Kind, JsonSchema? Message);
