using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Json;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary>Serializes targets, rules and alerts. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(TargetList), TypeInfoPropertyName = "Targets")]
[JsonSerializable(typeof(TargetFamily[]), TypeInfoPropertyName = "TargetMetadata")]
[JsonSerializable(typeof(ScrapePoolList), TypeInfoPropertyName = "ScrapePools")]
[JsonSerializable(typeof(RelabelSteps))]
[JsonSerializable(typeof(AlertmanagerList), TypeInfoPropertyName = "Alertmanagers")]
[JsonSerializable(typeof(WebhookList), TypeInfoPropertyName = "Webhooks")]
[JsonSerializable(typeof(RuleList), TypeInfoPropertyName = "Rules")]
[JsonSerializable(typeof(AlertList), TypeInfoPropertyName = "Alerts")]
[JsonSerializable(typeof(FiringAlert[]), TypeInfoPropertyName = "FiringAlerts")]
[JsonSerializable(typeof(AlertGroup[]), TypeInfoPropertyName = "AlertGroups")]
[JsonSerializable(typeof(AlertmanagerStatus))]
[JsonSerializable(typeof(ListedSilence[]), TypeInfoPropertyName = "Silences")]
[JsonSerializable(typeof(ListedSilence), TypeInfoPropertyName = "Silence")]
[JsonSerializable(typeof(PostedSilence))]
[JsonSerializable(typeof(SavedSilence))]
internal sealed partial class MonitoringJson : JsonSerializerContext
{
    /// <summary>The context for <see cref="Envelope.StreamAsync"/>.</summary>
    public static MonitoringJson Streamed => field ??= new(new JsonSerializerOptions(Default.Options) { Encoder = JsonOutput.Encoder });
}
