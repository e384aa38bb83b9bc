using System.Collections.Immutable;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Tenants;

/// <summary>The tenants of the running server, kept as the registry says. Safe for concurrent use.</summary>
internal sealed partial class TenantTable
{
    private readonly Lock _gate = new(); // guards changes; taken inside the registry's
    private readonly QueryOptions _queries;
    private readonly Func<string, Tenant> _create;
    private readonly ILogger _log;
    private readonly Queue<Tenant> _gone = []; // that the database has yet to forget: it may not be open
    private volatile ImmutableDictionary<string, Tenant> _byName;
    private Registry _registry;
    private TimeSeriesDatabase? _database;
    private bool _hasDeleted;

    /// <summary>Makes the tenants that the registry has.</summary>
    public TenantTable(RegistryStore store, QueryOptions queries, QueryMemory memory, TimeProvider time, ILogger<TenantTable> log)
    {
        (_queries, _log, _registry) = (queries, log, store.Current);
        _create = name => new Tenant(name, queries.QueueLength, memory, time);
        Default = _create(TenantId.DefaultName);
        _byName = ImmutableDictionary.Create<string, Tenant>().Add(Default.Name, Default);
        Follow(_registry);
        store.Changing += Follow;
    }

    /// <summary>The tenant of all who name none.</summary>
    public Tenant Default { get; }

    /// <summary>True once there has been another, or default limits for some.</summary>
    public bool AreInUse { get; private set; }

    /// <summary>All of them: the default one, and the others by name.</summary>
    public IEnumerable<Tenant> All => _byName.Values.OrderBy(tenant => !tenant.IsDefault).ThenBy(tenant => tenant.Name, StringComparer.Ordinal);

    /// <summary>Finds one that takes requests; null for none.</summary>
    public Tenant? Find(string name) => _byName.GetValueOrDefault(name) is { IsBeingDeleted: false } tenant ? tenant : null;

    /// <summary>Gives each its part of the database.</summary>
    public void Open(TimeSeriesDatabase database)
    {
        lock (_gate)
        {
            _database = database;
            Follow(_registry);
        }
    }

    /// <summary>Leaves the database alone from now on.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _database = null;
        }
    }

    /// <summary>Says whether a tenant was deleted since the last call.</summary>
    public bool TakeDeleted() => Interlocked.Exchange(ref _hasDeleted, false);

    /// <summary>What all have used of this server, as the file USAGE has it.</summary>
    public byte[] EncodeUsage() => UsageFile.Encode(All.Select(tenant => (tenant.Name, tenant.Usage)));

    /// <summary>The limits that hold for a tenant. Those that it has not are the defaults, which leave the default tenant alone.</summary>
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

    // Before anybody has thought of limits, no tenant takes more than half of what there is for queries.
    private long DefaultOf(TenantLimit limit) =>
        _registry.Find(TenantReach.Any).Limits.TryGetValue(limit.Name, out long value) ? value
        : limit == TenantLimit.Queries ? Math.Max(limit.Min, _queries.MaxConcurrency / 2)
        : limit == TenantLimit.QueryBytes ? Math.Max(limit.Min, _queries.MaxTotalBytes / 2)
        : TenantEntry.Unlimited;

    private void Follow(Registry registry)
    {
        lock (_gate)
        {
            _registry = registry;
            AreInUse = registry.Tenants.Keys.Any(name => name != Default.Name);
            foreach (Tenant gone in _byName.Values.Where(tenant => !tenant.IsDefault && !registry.Tenants.ContainsKey(tenant.Name)))
            {
                _byName = _byName.Remove(gone.Name);
                gone.IsBeingDeleted = true;
                _gone.Enqueue(gone);
            }

            while (_database is not null && _gone.TryDequeue(out Tenant? gone))
            {
                Forget(gone, _database);
            }

            foreach (TenantEntry entry in registry.Tenants.Values.Where(entry => !entry.IsBuiltIn).Append(registry.Find(Default.Name)))
            {
                Tenant tenant = _byName.GetValueOrDefault(entry.Name) ?? _create(entry.Name);
                if (tenant.Database is null && _database is not null)
                {
                    tenant.Open(_database);
                }

                tenant.IsBeingDeleted = entry.IsBeingDeleted;
                tenant.Limit(LimitsOf(entry));
                _byName = _byName.SetItem(entry.Name, tenant);
            }
        }
    }

    // The server that deleted it has done this already. Its copies got the deletion of the samples with the log, and nothing else.
    private void Forget(Tenant gone, TimeSeriesDatabase database)
    {
        _hasDeleted = true;
        try
        {
            database.Storage.ForgetTenant(gone.Id);
        }
        catch (UnavailableException refusal)
        {
            LogNotForgotten(_log, gone.Name, refusal.Message);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "The metadata of the deleted tenant {Tenant} stays on disk until other metadata is written: {Reason}")]
    private static partial void LogNotForgotten(ILogger logger, string tenant, string reason);
}
