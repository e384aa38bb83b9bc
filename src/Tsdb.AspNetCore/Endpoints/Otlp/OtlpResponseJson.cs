using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Tsdb.AspNetCore.Endpoints.Otlp;

/// <summary>Serializes OTLP/JSON responses. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(OtlpError))]
[JsonSerializable(typeof(OtlpResponse), TypeInfoPropertyName = "OtlpAnswer")]
internal sealed partial class OtlpResponseJson : JsonSerializerContext;

[Description("A google.rpc.Status, in the encoding of the request.")]
internal sealed record OtlpError(int Code, string Message);

[Description("An ExportMetricsServiceResponse, in the encoding of the request. Empty if everything was written.")]
internal sealed record OtlpResponse(OtlpPartialSuccess? PartialSuccess);

// The JSON mapping of protobuf writes 64-bit integers as strings.
internal sealed record OtlpPartialSuccess(string RejectedDataPoints, string ErrorMessage);
