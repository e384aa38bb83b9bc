using System.Text.Json.Serialization;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary>Serializes the status of a database and its queries. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AccessStatus), TypeInfoPropertyName = "Access")]
[JsonSerializable(typeof(ActiveQuery[]), TypeInfoPropertyName = "ActiveQueries")]
[JsonSerializable(typeof(BuildInfo))]
[JsonSerializable(typeof(Cardinality))]
[JsonSerializable(typeof(ForwardingProgress), TypeInfoPropertyName = "Forwarding")]
[JsonSerializable(typeof(NameCount[]), TypeInfoPropertyName = "Counts")]
[JsonSerializable(typeof(StorageStatus), TypeInfoPropertyName = "Storage")]
internal sealed partial class DatabaseStatusJson : JsonSerializerContext;
