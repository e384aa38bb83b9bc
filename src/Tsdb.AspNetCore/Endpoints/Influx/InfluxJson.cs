using System.Text.Json.Serialization;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>Serializes InfluxDB responses. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(InfluxError))]
[JsonSerializable(typeof(Influx2Error))]
[JsonSerializable(typeof(InfluxResults))]
[JsonSerializable(typeof(Health))]
[JsonSerializable(typeof(Readiness))]
[JsonSerializable(typeof(Bucket))]
[JsonSerializable(typeof(BucketList), TypeInfoPropertyName = "Buckets")]
[JsonSerializable(typeof(Organization))]
[JsonSerializable(typeof(OrganizationList), TypeInfoPropertyName = "Organizations")]
[JsonSerializable(typeof(bool))] // for table cells; primitives get no schema
internal sealed partial class InfluxJson : JsonSerializerContext;
