using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tsdb.Server.Mqtt;

/// <summary>The session at the broker, which the next primary takes over. Authoritative: docs/formats/state-records.md#mqtt-session.</summary>
/// <param name="Version">The version of the format.</param>
/// <param name="ClientId">The client ID.</param>
/// <param name="Filters">The filters that it is subscribed to.</param>
/// <param name="Broker">The URL of the broker that has granted them; null if none has.</param>
internal sealed record MqttSession(int Version, string ClientId, string[] Filters, string? Broker = null)
{
    public const int CurrentVersion = 1;

    public static MqttSession Decode(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, SessionJson.Default.MqttSession) is { Version: CurrentVersion } read
            ? read
            : throw new InvalidDataException("The stored MQTT session has a version that this release cannot read.");

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, SessionJson.Default.MqttSession);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(MqttSession))]
internal sealed partial class SessionJson : JsonSerializerContext;
