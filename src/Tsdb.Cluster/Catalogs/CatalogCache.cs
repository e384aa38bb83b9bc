using System.Collections.Immutable;
using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;

namespace Tsdb.Cluster.Catalogs;

/// <summary>The copy of a sharded cluster's catalog that this node's writers use without blocking. Safe for concurrent use.</summary>
/// <remarks>
/// The copy is valid for a lease, and a change that affects writers is acknowledged only one lease after it is durable. No node has to be told of it, so a node
/// that is down delays nothing. A new field is added to the copy at once, and its samples are sent only after the authority has confirmed it.
/// </remarks>
/// <param name="client">Calls the authority.</param>
/// <param name="registrar">Registers fields as the authority does.</param>
/// <param name="time">The clock.</param>
internal sealed class CatalogCache(CatalogClient client, FieldRegistrar registrar, TimeProvider time)
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LeaseMargin = TimeSpan.FromMilliseconds(50); // for clocks that run at different rates

    private readonly Lock _gate = new(); // guards all fields
    private readonly Queue<SchemaEdit> _unconfirmed = [];
    private volatile Catalog _copy = Catalog.Empty;
    private volatile ImmutableDictionary<TenantId, long> _conflicts = []; // the generation that corrected a tenant's last wrong prediction
    private long _confirmed; // the number of registrations so far
    private long? _requestedAt; // when the last successful exchange began
    private Task _exchange = Task.CompletedTask;

    /// <summary>The copy, with the unconfirmed registrations.</summary>
    public Catalog Copy => _copy;

    /// <summary>Completes when the copy has every change that was acknowledged after <see cref="ChangeAsync"/> waited for the leases.</summary>
    /// <exception cref="UnavailableException">The authority is unavailable.</exception>
    public ValueTask RenewAsync(CancellationToken cancellationToken)
    {
        long now = time.GetTimestamp();
        lock (_gate)
        {
            if (!IsYounger(Lease / 2, now))
            {
                _ = StartExchange(); // ahead of time, so that the writes of a busy node never wait
            }

            return IsYounger(Lease, now) ? ValueTask.CompletedTask : ExchangeUntilAsync(() => IsYounger(Lease, now), cancellationToken);
        }
    }

    /// <summary>Registers a field with one type, a database tag or a policy, and returns the copy's schema.</summary>
    public SchemaState Register(SchemaEdit wanted)
    {
        lock (_gate)
        {
            SchemaState schema = registrar.Register(_copy.Schema, wanted);
            if (schema != _copy.Schema)
            {
                SchemaEntry entry = wanted.Change.Entry is FieldEntry field ? field with { OwnsMetricName = Owns(schema, wanted) } : wanted.Change.Entry;
                _unconfirmed.Enqueue(wanted with { Change = wanted.Change with { Entry = entry } });
                _copy = _copy with { Schema = schema };
            }

            return schema;
        }
    }

    /// <summary>Completes when all earlier registrations are durable at the authority.</summary>
    /// <exception cref="UnavailableException">The authority is unavailable. The registrations stay queued.</exception>
    public ValueTask ConfirmAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            long needed = _confirmed + _unconfirmed.Count;
            return _unconfirmed.Count == 0 ? ValueTask.CompletedTask : ExchangeUntilAsync(() => _confirmed >= needed, cancellationToken);
        }
    }

    /// <summary>Returns true if a writer that began at a generation may have given a field's series other labels than the authority then decided.</summary>
    public bool HasConflict(TenantId tenant, long generation) => generation < _conflicts.GetValueOrDefault(tenant);

    /// <summary>Applies changes at the authority.</summary>
    /// <param name="parts">The changes.</param>
    /// <param name="affectsWriters">True to wait until no node uses a copy without them.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnavailableException">The authority is unavailable. The changes may have been applied.</exception>
    public async ValueTask ChangeAsync(IEnumerable<CatalogPart> parts, bool affectsWriters, CancellationToken cancellationToken)
    {
        foreach (CatalogPart part in parts)
        {
            await client.ExchangeAsync(new CatalogRequest { IsForWriters = true, Change = part }, cancellationToken).ConfigureAwait(false);
        }

        await Task.Delay(affectsWriters ? Lease + LeaseMargin : TimeSpan.Zero, time, cancellationToken).ConfigureAwait(false);
    }

    private static bool Owns(SchemaState schema, SchemaEdit edit) => edit.Change.Entry is FieldEntry field
        && schema.Of(edit.Tenant).Read(edit.Change.Database).Describe(field.Measurement, field.Name, field.Types[0]).OwnsMetricName;

    private static bool IsMispredicted(SchemaState schema, SchemaEdit edit) => edit.Change.Entry switch
    {
        FieldEntry { Types: not [FieldType.Text] } field => field.OwnsMetricName != Owns(schema, edit),
        PolicyEntry policy => schema.Of(edit.Tenant).Read(edit.Change.Database).FindPolicy(policy.Owner, policy.Name)?.Label != policy.Label,
        _ => false,
    };

    private bool IsYounger(TimeSpan age, long now) => _requestedAt is { } at && time.GetElapsedTime(at, now) < age;

    // Concurrent requests share their exchanges.
    private Task StartExchange() => _exchange = _exchange.IsCompleted ? Task.Run(ExchangeAsync) : _exchange;

    private async ValueTask ExchangeUntilAsync(Func<bool> isDone, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task exchange;
            lock (_gate)
            {
                if (isDone())
                {
                    return;
                }

                exchange = StartExchange();
            }

            await exchange.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task ExchangeAsync()
    {
        long requestedAt = time.GetTimestamp();
        ByteString registrations;
        lock (_gate)
        {
            registrations = Catalog.Encode(_unconfirmed).FirstOrDefault(ByteString.Empty);
        }

        Catalog latest = await client.ExchangeAsync(new CatalogRequest { IsForWriters = true, Registrations = registrations }, CancellationToken.None)
            .ConfigureAwait(false);
        int sent = Catalog.Decode(registrations).Count;
        lock (_gate)
        {
            SchemaState schema = _copy.Schema.ReplacedBy(_unconfirmed.Skip(sent).Aggregate(latest.Schema, registrar.Register));
            foreach (SchemaEdit edit in _unconfirmed.Where(edit => IsMispredicted(schema, edit)))
            {
                _conflicts = _conflicts.SetItem(edit.Tenant, schema.Of(edit.Tenant).Generation);
            }

            (_copy, _confirmed, _requestedAt) = (latest with { Schema = schema }, _confirmed + sent, requestedAt);
            for (int i = 0; i < sent; i++)
            {
                _unconfirmed.Dequeue();
            }
        }
    }
}
