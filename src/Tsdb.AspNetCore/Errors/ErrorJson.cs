using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using Tsdb.Ingest;

namespace Tsdb.AspNetCore.Errors;

/// <summary>Serializes error responses. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(PrometheusError), TypeInfoPropertyName = "Error")]
[JsonSerializable(typeof(IReadOnlyList<WriteError>), TypeInfoPropertyName = "RefusedLines")]
internal sealed partial class ErrorJson : JsonSerializerContext;

[Description("An error in the Prometheus envelope.")]
internal sealed record PrometheusError(
    [property: AllowedValues("error")] string Status,
    [property: Description("Such as bad_data, execution, timeout, canceled, unavailable, not_found or internal.")] string ErrorType,
    string Error,
    [property: Description("The samples that a partial write stored.")] long? Written = null,
    IReadOnlyList<WriteError>? Errors = null);
