using System.Security.Cryptography;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;

namespace Tsdb.Server.Mqtt;

/// <summary>The state record of the <see cref="MqttSession"/>. Each change is durable on return. Not thread-safe.</summary>
internal sealed class StoredSession(MqttOptions options, IHomeState state)
{
    /// <summary>The session, as of the last <see cref="OpenAsync"/> or change.</summary>
    public MqttSession Value { get; private set; } = null!;

    /// <summary>Reads the record, which another primary may have changed, or stores a new one.</summary>
    /// <exception cref="InvalidDataException">The record is of a later release.</exception>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        MqttSession? stored = await state.ReadAsync(StateKind.MqttSession, cancellationToken) is [var record, ..] ? MqttSession.Decode(record.Value) : null;
        if (stored is not null && (options.ClientId is null || options.ClientId == stored.ClientId))
        {
            await SaveAsync(changed: null, cancellationToken); // an earlier attempt may have failed to
            Value = stored;
            return;
        }

        // Every broker must accept 23 letters and digits.
        string clientId = options.ClientId ?? $"tsdb{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        await SaveAsync(new MqttSession(MqttSession.CurrentVersion, clientId, []), cancellationToken);
    }

    /// <summary>Records the filters that the broker has granted.</summary>
    public Task SetFiltersAsync(string[] filters, CancellationToken cancellationToken)
    {
        bool isUnchanged = Value.Broker == options.Url && Value.Filters.SequenceEqual(filters);
        return isUnchanged ? Task.CompletedTask : SaveAsync(Value with { Filters = filters, Broker = options.Url }, cancellationToken);
    }

    private async Task SaveAsync(MqttSession? changed, CancellationToken cancellationToken)
    {
        try
        {
            if (changed is not null)
            {
                StateRecord record = new(StateKind.MqttSession, TenantId.Default, [], changed.Encode());
                await state.WriteAsync(TenantId.DefaultName, StateKind.MqttSession, [record], cancellationToken);
            }

            await state.SaveAsync(StateKind.MqttSession, cancellationToken);
            Value = changed ?? Value;
        }
        catch (UnavailableException error)
        {
            // The innermost exception is reported as the reason for a failed connection, and would read as a fault of the broker.
            throw new UnavailableException($"this server cannot record its session: {error.GetBaseException().Message}", error.RetryAfter);
        }
    }
}
