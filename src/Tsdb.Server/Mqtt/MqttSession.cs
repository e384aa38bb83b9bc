using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.Model.Placement;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;

namespace Tsdb.Server.Mqtt;

/// <summary>The session at the broker, which the next primary takes over. Authoritative: docs/formats/state-records.md#mqtt-session.</summary>
/// <param name="Version">The version of the format.</param>
/// <param name="ClientId">The client ID.</param>
/// <param name="Filters">The filters that it may be subscribed to.</param>
internal sealed record MqttSession(int Version, string ClientId, string[] Filters)
{
    private const int CurrentVersion = 1;

    /// <summary>Identifies the data directory or the cluster to which the broker has granted all of <see cref="Filters"/>; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? GrantedTo { get; init; }

    /// <summary>True once a connection has had <see cref="TopicCount">many topics</see>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasManyTopics { get; init; }

    /// <summary>Returns the stored session, or stores a new one.</summary>
    /// <param name="state">The state.</param>
    /// <param name="clientId">The configured ID; null for any.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="InvalidDataException">The record is of a later release.</exception>
    public static async Task<MqttSession> OpenAsync(IHomeState state, string? clientId, CancellationToken cancellationToken)
    {
        MqttSession? stored = await state.ReadAsync(StateKind.MqttSession, cancellationToken) is [var record, ..] ? Decode(record.Value) : null;
        if (stored is not null && (clientId ?? stored.ClientId) == stored.ClientId)
        {
            await state.SaveAsync(StateKind.MqttSession, cancellationToken); // an earlier attempt may have failed to
            return stored;
        }

        // Every broker must accept 23 letters and digits.
        var created = new MqttSession(CurrentVersion, clientId ?? $"tsdb{RandomNumberGenerator.GetHexString(16, lowercase: true)}", []);
        await created.SaveAsync(state, cancellationToken);
        return created;
    }

    public static MqttSession Decode(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, SessionJson.Default.MqttSession) is { Version: CurrentVersion } read
            ? read
            : throw new InvalidDataException("The stored MQTT session has a version that this release cannot read.");

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, SessionJson.Default.MqttSession);

    /// <summary>Stores a changed session, and returns it once that is durable.</summary>
    public async Task<MqttSession> ChangeToAsync(MqttSession changed, IHomeState state, CancellationToken cancellationToken)
    {
        await (changed.Encode().SequenceEqual(Encode()) ? Task.CompletedTask : changed.SaveAsync(state, cancellationToken));
        return changed;
    }

    private async Task SaveAsync(IHomeState state, CancellationToken cancellationToken)
    {
        await state.WriteAsync(TenantId.DefaultName, StateKind.MqttSession, [new(StateKind.MqttSession, TenantId.Default, [], Encode())], cancellationToken);
        await state.SaveAsync(StateKind.MqttSession, cancellationToken);
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(MqttSession))]
internal sealed partial class SessionJson : JsonSerializerContext;
