using System.Collections.Immutable;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Server.Access.Registering;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Tenants;

/// <summary>The tenants of the running server, kept in sync with the registry. Safe for concurrent use.</summary>
internal sealed partial class TenantTable
{
    private readonly Lock _gate = new(); // guards changes; acquired inside the registry's lock
    private readonly QueryOptions _queries;
    private readonly Func<string, Tenant> _create;
    private readonly ILogger _log;
    private readonly Queue<Tenant> _deleted = []; // deleted tenants to remove from the database once it is open
    private volatile ImmutableDictionary<string, Tenant> _byName;
    private Registry _registry;
    private TimeSeriesDatabase? _database;
    private bool _hasDeleted;

    /// <summary>Creates the tenants in the registry.</summary>
    public TenantTable(RegistryStore store, QueryOptions queries, QueryMemory memory, TimeProvider time, ILogger<TenantTable> log)
    {
        (_queries, _log, _registry) = (queries, log, store.Current);
        _create = name => new Tenant(name, queries.QueueLength, memory, time);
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

    /// <summary>Attaches all tenants to the database.</summary>
    public void Open(TimeSeriesDatabase database)
    {
        lock (_gate)
        {
            _database = database;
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
        : limit == TenantLimit.QueryBytes ? Math.Max(limit.Min, _queries.MaxTotalBytes / 2)
        : limit == TenantLimit.RuleGroups || limit == TenantLimit.RulesPerGroup ? 100
        : limit == TenantLimit.RuleInterval ? 10
        : TenantEntry.Unlimited;

    // A node that missed a change may find a new tenant under the name of one that was being deleted.
    private static bool IsGone(Tenant tenant, Registry registry) =>
        !registry.Tenants.TryGetValue(tenant.Name, out TenantEntry? entry) || (tenant.IsBeingDeleted && !entry.IsBeingDeleted);

    private void Apply(Registry registry)
    {
        lock (_gate)
        {
            _registry = registry;
            AreInUse = registry.Tenants.Keys.Any(name => name != Default.Name);
            foreach (Tenant deleted in _byName.Values.Where(tenant => !tenant.IsDefault && IsGone(tenant, registry)))
            {
                _byName = _byName.Remove(deleted.Name);
                deleted.IsBeingDeleted = true;
                _deleted.Enqueue(deleted);
            }

            while (_database is not null && _deleted.TryDequeue(out Tenant? deleted))
            {
                RemoveMetadata(deleted, _database);
            }

            foreach (TenantEntry entry in registry.Tenants.Values.Where(entry => !entry.IsBuiltIn).Append(registry.Find(Default.Name)))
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
        }
    }

    // The node that deleted the tenant may have done this already. The others received only the deletion of the samples.
    private void RemoveMetadata(Tenant deleted, TimeSeriesDatabase database)
    {
        _hasDeleted = true;
        try
        {
            database.Storage.RemoveTenantState(deleted.Id);
        }
        catch (UnavailableException error) when (error.IsFailover)
        {
            // The primary logs the removal.
        }
        catch (UnavailableException error)
        {
            LogMetadataNotRemoved(_log, deleted.Name, error.Message);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Cannot remove the metadata of deleted tenant {Tenant}; it stays on disk until the next metadata write: {Reason}")]
    private static partial void LogMetadataNotRemoved(ILogger logger, string tenant, string reason);
}
