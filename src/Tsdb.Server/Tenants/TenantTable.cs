using System.Collections.Immutable;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Tenants;

/// <summary>The tenants of the running server, kept in sync with the registry. Safe for concurrent use.</summary>
internal sealed class TenantTable
{
    private readonly Lock _gate = new(); // guards changes; acquired inside the registry's lock
    private readonly QueryOptions _queries;
    private readonly Func<string, Tenant> _create;
    private readonly Registry _atStartup;
    private readonly bool _isMember;
    private volatile ImmutableDictionary<string, Tenant> _byName;
    private Registry _registry;
    private bool _isApplied; // whether all tenants agree with _registry and _database
    private TimeSeriesDatabase? _database;
    private bool _hasDeleted;

    /// <summary>Creates the tenants in the registry.</summary>
    public TenantTable(RegistryStore store, QueryOptions queries, QueryMemory memory, TimeProvider time, ServerOptions options)
    {
        (_queries, _atStartup, _registry, _isMember) = (queries, store.Current, store.Current, options.Cluster.IsMember);
        _create = name => new Tenant(name, queries.QueueLength, memory, time)
        {
            HasRetriedRateLimit = options.RateLimitStatus == StatusCodes.Status503ServiceUnavailable,
        };
        Default = _create(TenantId.DefaultName);
        _byName = ImmutableDictionary.Create<string, Tenant>().Add(Default.Name, Default);
        Apply(_registry);
        store.Changing += Apply;
    }

    /// <summary>The tenant of requests that name none.</summary>
    public Tenant Default { get; }

    /// <summary>True once another tenant or default limits have been created.</summary>
    public bool AreInUse { get; private set; }

    /// <summary>All tenants: the default one first, then by name.</summary>
    public IEnumerable<Tenant> All => _byName.Values.OrderBy(tenant => !tenant.IsDefault).ThenBy(tenant => tenant.Name, StringComparer.Ordinal);

    /// <summary>Returns a tenant; null if it is unknown or being deleted.</summary>
    public Tenant? Find(string name) => _byName.GetValueOrDefault(name) is { IsBeingDeleted: false } tenant ? tenant : null;

    /// <summary>Returns a tenant; null if it is unknown.</summary>
    public Tenant? Find(TenantId id) => _byName.Values.FirstOrDefault(tenant => tenant.Id == id);

    /// <summary>Like <see cref="Find(string)"/>, to access its data.</summary>
    /// <exception cref="UnavailableException">This node has the data of another tenant with that name.</exception>
    public Tenant? FindUsable(string name)
    {
        Tenant? tenant = Find(name);
        _database?.Storage.Stored.Incarnations.ThrowIfForeign(tenant?.Id ?? TenantId.Default);
        return tenant;
    }

    /// <summary>Attaches all tenants to the database.</summary>
    public void Open(TimeSeriesDatabase database)
    {
        lock (_gate)
        {
            (_database, _isApplied) = (database, false);
            database.Storage.Stored.Incarnations.Register(_atStartup.Tenants.Entries);
            Apply(_registry);
        }
    }

    /// <summary>Stops using the database.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _database = null;
        }
    }

    /// <summary>On the primary: deletes what the data has of deleted tenants, as after a restore.</summary>
    public async Task PurgeDeletedAsync(StorageEngine storage, Action<string> onPurge, CancellationToken cancellationToken)
    {
        while (storage.Stored.Incarnations.Deleted is [var tenant, ..])
        {
            onPurge(Find(tenant)?.Name ?? $"with the id {tenant.Value}");
            await storage.PurgeTenantAsync(tenant, cancellationToken);
            _hasDeleted = true;
        }
    }

    /// <summary>Returns true if a tenant was deleted since the last call.</summary>
    public bool TakeDeleted() => Interlocked.Exchange(ref _hasDeleted, false);

    /// <summary>Encodes the usage of all tenants on this node as the file USAGE.</summary>
    public byte[] EncodeUsage() => UsageFile.Encode(All.Select(tenant => (tenant.Name, tenant.Usage)));

    /// <summary>Returns a tenant's effective limits. Unset ones use the defaults, which do not apply to the default tenant.</summary>
    public Dictionary<TenantLimit, long> LimitsOf(TenantEntry tenant)
    {
        var limits = new Dictionary<TenantLimit, long>();
        foreach (TenantLimit limit in TenantLimit.All)
        {
            long value = tenant.Limits.GetValueOrDefault(limit.Name, tenant.Name == TenantId.DefaultName ? TenantEntry.Unlimited : DefaultOf(limit));
            if (value != TenantEntry.Unlimited)
            {
                limits[limit] = value;
            }
        }

        return limits;
    }

    // Unless configured otherwise, a tenant gets at most half of the query concurrency and memory.
    private long DefaultOf(TenantLimit limit) =>
        _registry.Find(TenantScope.Any).Limits.TryGetValue(limit.Name, out long value) ? value
        : limit == TenantLimit.Queries ? Math.Max(limit.Min, _queries.MaxConcurrency / 2)
        : limit == TenantLimit.QueryBytes ? Math.Max(limit.Min, _queries.Engine.Memory.MaxBytes / 2)
        : limit == TenantLimit.RuleGroups || limit == TenantLimit.RulesPerGroup ? 100
        : limit == TenantLimit.RuleInterval ? 10
        : TenantEntry.Unlimited;

    // A node that missed a change may find a new tenant under the name of a deleted one.
    private bool IsGone(Tenant tenant, Registry registry) =>
        registry.Tenants.Find(tenant.Name) is not { } entry || (tenant.IsBeingDeleted && !entry.IsBeingDeleted)
        || entry.Incarnation != _registry.Find(tenant.Name).Incarnation;

    private void Apply(Registry registry)
    {
        lock (_gate)
        {
            TenantEntry defaults = registry.Find(TenantScope.Any);
            bool affectsAll = !_isApplied || !defaults.Limits.SequenceEqual(_registry.Find(TenantScope.Any).Limits);
            string[] names = affectsAll
                ? [.. _byName.Keys.Union(registry.Tenants.Entries.Select(entry => entry.Name))]
                : [.. registry.Tenants.ChangesSince(_registry.Tenants).Select(change => change.Name)];
            _isApplied = false;
            if (affectsAll)
            {
                _database?.Storage.Stored.Incarnations.Register(registry.Tenants.Entries, _isMember ? defaults.Incarnation : 0);
            }
            else
            {
                _database?.Storage.Stored.Incarnations.Update(names.Select(name => (name, registry.Tenants.Find(name))), _isMember ? defaults.Incarnation : 0);
            }

            AreInUse = registry.Tenants.Entries.Any(entry => entry.Name != Default.Name);
            foreach (Tenant deleted in names.Select(_byName.GetValueOrDefault).OfType<Tenant>().Where(tenant => !tenant.IsDefault && IsGone(tenant, registry)))
            {
                _byName = _byName.Remove(deleted.Name);
                deleted.IsBeingDeleted = true;
                _database?.Storage.CloseTenant(deleted.Id);
                _hasDeleted = true;
            }

            _registry = registry;
            IEnumerable<TenantEntry> entries = names.Select(registry.Tenants.Find).OfType<TenantEntry>();
            foreach (TenantEntry entry in entries.Where(entry => !entry.IsBuiltIn).Append(registry.Find(Default.Name)))
            {
                Tenant tenant = _byName.GetValueOrDefault(entry.Name) ?? _create(entry.Name);
                if (tenant.Database is null && _database is not null)
                {
                    tenant.Open(_database);
                }

                tenant.IsBeingDeleted = entry.IsBeingDeleted;
                if (entry.IsBeingDeleted)
                {
                    tenant.Close();
                }

                tenant.Limit(LimitsOf(entry));
                _byName = _byName.SetItem(entry.Name, tenant);
            }

            _isApplied = true;
        }
    }
}
