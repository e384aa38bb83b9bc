using System.Text.Json.Serialization;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary>Serializes admin responses. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(JoinTokenResponse), TypeInfoPropertyName = "JoinToken")]
[JsonSerializable(typeof(PromotionResponse), TypeInfoPropertyName = "Promotion")]
[JsonSerializable(typeof(RecoveryResponse), TypeInfoPropertyName = "Recovery")]
[JsonSerializable(typeof(SharedSettingsResponse), TypeInfoPropertyName = "SharedSettings")]
[JsonSerializable(typeof(MovePlanResponse), TypeInfoPropertyName = "MovePlan")]
[JsonSerializable(typeof(ClusterSnapshot))]
[JsonSerializable(typeof(Verification))]
[JsonSerializable(typeof(TokenInfo[]), TypeInfoPropertyName = "Tokens")]
[JsonSerializable(typeof(NewToken))]
[JsonSerializable(typeof(TenantInfo), TypeInfoPropertyName = "Tenant")]
[JsonSerializable(typeof(RetentionStatusResponse), TypeInfoPropertyName = "RetentionStatus")]
[JsonSerializable(typeof(TenantInfo[]), TypeInfoPropertyName = "Tenants")]
[JsonSerializable(typeof(TenantLimits))]
[JsonSerializable(typeof(TierStatusResponse), TypeInfoPropertyName = "TierStatus")]
[JsonSerializable(typeof(TierRecoveryResponse), TypeInfoPropertyName = "TierRecovery")]
internal sealed partial class AdminJson : JsonSerializerContext;
