using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Tsdb.Ingest.Messages;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;

namespace Tsdb.Server.Mqtt;

/// <summary>The state record of the <see cref="MqttSession"/>, during one connection. Each change is durable on return. Safe for concurrent use.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class StoredSession
{
    private const int MaxFormerFilters = 100;
    private const int DefaultQueueLimit = 100; // that of Mosquitto 1.x, and the lowest that is common

    private readonly SemaphoreSlim _changing = new(1, 1);
    private readonly IHomeState _state;
    private readonly MqttOptions _options;
    private readonly string _owner;
    private volatile MqttSession _value;

    private StoredSession(IHomeState state, MqttOptions options, string owner, MqttSession value) =>
        (_state, _options, _owner, _value) = (state, options, owner, value);

    public MqttSession Value => _value;

    /// <summary>True if the client ID was generated for this connection, so that no other state of the server has used it.</summary>
    public bool IsFirst { get; private init; }

    /// <summary>Whether the broker is Aedes; null if it is yet to be asked.</summary>
    public bool? IsAedes => _options.IsAedes ?? Value.IsAedes;

    /// <summary>The number of messages that the broker is taken to queue.</summary>
    public int QueueLimit => _options.QueueLimit ?? (IsAedes == true ? MqttOptions.NoQueueLimit : DefaultQueueLimit);

    /// <summary>True if a renewal would cause a replay that could displace messages from that queue.</summary>
    public bool NeedsMarkers => !_options.IsVersion5 && QueueLimit != MqttOptions.NoQueueLimit;

    /// <summary>True if markers are needed, or are yet to be deleted.</summary>
    public bool UsesMarkers => NeedsMarkers || Value is { Generation: not null } or { HasStaleMarkers: true, AllowsMarkers: true };

    /// <summary>True if the broker has granted all its filters to this server.</summary>
    public bool IsGranted => Value.GrantedTo == _owner;

    /// <summary>True if it has granted them to the server that this one is a copy of, which may have changed them since.</summary>
    public bool IsRestored => Value.GrantedTo is not null && !IsGranted;

    /// <summary>The recorded filters that the patterns need.</summary>
    public string[] WantedFilters => [.. Value.Filters.Intersect(_options.Filters)];

    /// <summary>Those, and the recorded filters that serve a changed pattern until they are replaced.</summary>
    public string[] ServingFilters => Array.FindAll(Value.Filters, filter => TopicFilters.OverlapsAny(filter, _options.Filters));

    /// <summary>True if the patterns no longer need a recorded filter.</summary>
    public bool HasFiltersToRemove => Value.Filters.Except(_options.Filters).Any();

    /// <summary>True if a connection may unsubscribe a recorded or a former filter.</summary>
    public bool HasUnwantedFilters => HasFiltersToRemove || FormerFilters.Except(_options.Filters).Any();

    /// <inheritdoc cref="MqttSession.FormerFilters"/>
    public string[] FormerFilters => Value.FormerFilters ?? [];

    /// <summary>Returns the stored session, or stores a new one.</summary>
    /// <param name="state">The state.</param>
    /// <param name="options">The settings.</param>
    /// <param name="owner">The value of <see cref="MqttSession.GrantedTo"/> for this server.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="InvalidDataException">The record is of a later release.</exception>
    public static async Task<StoredSession> OpenAsync(IHomeState state, MqttOptions options, string owner, CancellationToken cancellationToken)
    {
        MqttSession? stored = await state.ReadAsync(StateKind.MqttSession, cancellationToken) is [var record, ..] ? MqttSession.Decode(record.Value) : null;
        bool isFirst = stored is null && options.ClientId is null;
        if (stored is null || (options.ClientId ?? stored.ClientId) != stored.ClientId)
        {
            // Every broker must accept 23 letters and digits.
            stored = new MqttSession(MqttSession.CurrentVersion, options.ClientId ?? $"tsdb{RandomNumberGenerator.GetHexString(16, lowercase: true)}", []);
        }

        if (stored.Broker == options.Url)
        {
            await SaveAsync(state, changed: null, cancellationToken); // an earlier attempt may have failed to
        }
        else
        {
            // It may be the same broker, so the generation stays.
            stored = stored.WithoutFindings() with { Broker = options.Url, AllowsMarkers = null, MarkersDisplace = false };
            await SaveAsync(state, stored, cancellationToken);
        }

        return new StoredSession(state, options, owner, stored) { IsFirst = isFirst };
    }

    /// <summary>Records the filters, and those that it had until now as former ones.</summary>
    public Task SetFiltersAsync(string[] filters, bool areGranted, CancellationToken cancellationToken)
    {
        string[] former = [.. FormerFilters.Union(Value.Filters).Except(filters).TakeLast(MaxFormerFilters)];
        return ChangeAsync(
            now => now with
            {
                Filters = filters,
                FormerFilters = former is [] ? null : former,
                GrantedTo = areGranted ? _owner : null,
                MarkedFilters = now.MarkedFilters?.Intersect(filters).ToArray(),
            },
            cancellationToken);
    }

    public async Task ChangeAsync(Func<MqttSession, MqttSession> change, CancellationToken cancellationToken)
    {
        await _changing.WaitAsync(cancellationToken);
        try
        {
            MqttSession changed = change(Value);
            if (!changed.Encode().SequenceEqual(Value.Encode()))
            {
                await SaveAsync(_state, changed, cancellationToken);
                _value = changed;
            }
        }
        finally
        {
            _changing.Release();
        }
    }

    private static async Task SaveAsync(IHomeState state, MqttSession? changed, CancellationToken cancellationToken)
    {
        try
        {
            if (changed is not null)
            {
                StateRecord record = new(StateKind.MqttSession, TenantId.Default, [], changed.Encode());
                await state.WriteAsync(TenantId.DefaultName, StateKind.MqttSession, [record], cancellationToken);
            }

            await state.SaveAsync(StateKind.MqttSession, cancellationToken);
        }
        catch (UnavailableException error)
        {
            // The innermost exception is reported as the reason for a failed connection, and would read as a fault of the broker.
            throw new UnavailableException($"this server cannot record its session: {error.GetBaseException().Message}", error.RetryAfter);
        }
    }
}
