using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tsdb.Server.Mqtt;

/// <summary>The session at the broker, which the next primary takes over. Authoritative: docs/formats/state-records.md#mqtt-session.</summary>
/// <param name="Version">The version of the format.</param>
/// <param name="ClientId">The client ID.</param>
/// <param name="Filters">The filters that it may be subscribed to.</param>
internal sealed record MqttSession(int Version, string ClientId, string[] Filters)
{
    public const int CurrentVersion = 1;

    /// <summary>The filters that were last unsubscribed, which a broker has again if it returns to an earlier state.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string[]? FormerFilters { get; init; }

    /// <summary>The URL of the broker that the following members are about.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Broker { get; init; }

    /// <summary>Identifies the data directory or the cluster to which the broker has granted all of <see cref="Filters"/>; null in case of doubt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? GrantedTo { get; init; }

    /// <summary>Whether the broker is Aedes; null if it was not asked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsAedes { get; init; }

    /// <summary>Whether the broker keeps <see cref="SessionMarkers"/>; null if that is yet to be tested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? AllowsMarkers { get; init; }

    /// <summary>True if a marker's connection ends that of this session, so that the test is not repeated.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MarkersDisplace { get; init; }

    /// <summary>Which of the <see cref="MarkerGenerations"/> has the markers; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Generation { get; init; }

    /// <summary>True while all generations are yet to be ended, because the session may have been created again, or may lack a marked filter.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasStaleMarkers { get; init; }

    /// <summary>Those of <see cref="Filters"/> whose markers are complete. Null if the last connection has needed none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string[]? MarkedFilters { get; init; }

    /// <summary>The index of the markers to visit next.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int NextMarker { get; init; }

    /// <summary>True from before a CONNECT until its response is recorded. Without that, the broker may have an empty session in place of this one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsConnecting { get; init; }

    /// <summary>True from before this server creates the <see cref="SessionGuard"/> until it has deleted it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsGuarded { get; init; }

    public static MqttSession Decode(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, SessionJson.Default.MqttSession) is { Version: CurrentVersion } read
            ? read
            : throw new InvalidDataException("The stored MQTT session has a version that this release cannot read.");

    /// <summary>Returns the record without what earlier connections have found, for a broker that may be another, or may have lost the session.</summary>
    public MqttSession WithoutFindings() => this with { GrantedTo = null, IsAedes = null, MarkedFilters = MarkedFilters is null ? null : [] };

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, SessionJson.Default.MqttSession);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(MqttSession))]
internal sealed partial class SessionJson : JsonSerializerContext;
