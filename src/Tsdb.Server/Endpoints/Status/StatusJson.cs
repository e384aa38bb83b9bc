using System.Text.Json.Serialization;
using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Endpoints.Status;

/// <summary>Serializes status responses. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ClusterStatusResponse), TypeInfoPropertyName = "ClusterStatus")]
[JsonSerializable(typeof(ClusterNodeStatus), TypeInfoPropertyName = "ClusterNode")]
[JsonSerializable(typeof(YamlConfiguration), TypeInfoPropertyName = "Configuration")]
[JsonSerializable(typeof(Dictionary<string, string>), TypeInfoPropertyName = "Flags")]
[JsonSerializable(typeof(DescribedSetting[]), TypeInfoPropertyName = "Settings")]
[JsonSerializable(typeof(RuntimeInfo))]
[JsonSerializable(typeof(UnreadMetrics))]
[JsonSerializable(typeof(NodeReads))]
[JsonSerializable(typeof(HaStatus))]
[JsonSerializable(typeof(MqttStatus))]
internal sealed partial class StatusJson : JsonSerializerContext;
