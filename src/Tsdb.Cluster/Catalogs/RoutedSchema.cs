using System.Collections.Immutable;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Schema;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Catalogs;

/// <summary>One tenant's schema catalog and database names in a sharded cluster. Queries ask the authority, and writers use the cache. Thread-safe.</summary>
/// <param name="tenant">The tenant in the local engine.</param>
/// <param name="client">Calls the authority.</param>
/// <param name="cache">The copy for writers.</param>
/// <param name="latest">The newest shard map.</param>
/// <param name="series">The tenant's series in all groups.</param>
internal sealed class RoutedSchema(TenantStore tenant, CatalogClient client, CatalogCache cache, LatestMap latest, ISeriesSource series)
    : SchemaView(tenant.Id, series), IDatabaseList
{
    /// <inheritdoc/>
    public override string? LossWarning => Fixed is null
        ? tenant.Schema.LossWarning
        : "the shard group with the schema catalog is unavailable: the query uses this node's last copy, which may lack recent changes";

    /// <inheritdoc/>
    public override bool MayLackMarkers => tenant.Schema.MayLackMarkers;

    /// <inheritdoc/>
    public bool AreLabels => latest.Value.LabelsDatabases;

    /// <inheritdoc/>
    public bool UnifiesDefault => latest.Value.UnifiesDefault;

    /// <inheritdoc/>
    protected override SchemaState Cached => (Fixed ?? cache.Copy).Schema;

    // Set for a query that does without the authority.
    private Catalog? Fixed { get; init; }

    /// <summary>Returns a view of the last catalog that this node has received if the authority is unavailable; otherwise null.</summary>
    public RoutedSchema? FindLast()
    {
        try
        {
            Fetch();
            return null;
        }
        catch (UnavailableException) when (client.Last is { } last)
        {
            return new RoutedSchema(tenant, client, cache, latest, Series) { Fixed = last };
        }
    }

    /// <inheritdoc/>
    public override async ValueTask<long> BeginWriteAsync(CancellationToken cancellationToken)
    {
        await cache.RenewAsync(cancellationToken).ConfigureAwait(false);
        return Generation;
    }

    /// <inheritdoc/>
    public override long OldestKeptNs(string database, string policyLabel) => tenant.Policies.OldestKeptNs(ReadCached(database), database, policyLabel);

    /// <inheritdoc/>
    public override ValueTask SaveAsync(CancellationToken cancellationToken) => cache.ConfirmAsync(cancellationToken);

    /// <inheritdoc/>
    public override async ValueTask SaveAsync(long generation, CancellationToken cancellationToken)
    {
        await cache.ConfirmAsync(cancellationToken).ConfigureAwait(false);
        if (cache.HasConflict(tenant.Id, generation))
        {
            throw new UnavailableException(
                "Another node registered a conflicting field or retention policy at the same time; retry the request.", TimeSpan.FromSeconds(1));
        }
    }

    /// <inheritdoc/>
    public bool Contains(string name) => cache.Copy.Databases.Contains(name);

    /// <inheritdoc/>
    public async ValueTask<bool> TryAddAsync(string name)
    {
        await cache.RenewAsync(CancellationToken.None).ConfigureAwait(false);
        var request = new CatalogRequest { IsForWriters = true, Change = new CatalogPart { Databases = { name } } };
        return Contains(name) || (await client.ExchangeAsync(request, CancellationToken.None).ConfigureAwait(false)).Databases.Contains(name);
    }

    /// <inheritdoc/>
    public ValueTask RemoveAsync(string name) =>
        cache.ChangeAsync([new CatalogPart { RemovedDatabases = { name } }], affectsWriters: true, CancellationToken.None);

    ImmutableHashSet<string> IDatabaseList.Of(TenantId own) => [.. Fetch().Databases.Where(name => tenant.Labels.Owns(Text.UTF8.GetBytes(name)))];

    /// <inheritdoc/>
    /// <remarks>A server lists each database that it writes to, so a new name needs no call to the groups.</remarks>
    protected override bool HasSeries(string database) => database.Length == 0 || (Contains(tenant.Labels.Stored(database)) && base.HasSeries(database));

    /// <inheritdoc/>
    protected override SchemaState ReadLatest() => Fetch().Schema;

    /// <inheritdoc/>
    protected override SchemaState Register(SchemaEdit wanted)
    {
        tenant.Writer.ThrowIfClosed();
        return cache.Register(wanted);
    }

    /// <inheritdoc/>
    protected override ValueTask ApplyAsync(SchemaEdit[] edits, CancellationToken cancellationToken)
    {
        tenant.Writer.ThrowIfClosed();
        bool affectsWriters = Array.Exists(
            edits, edit => edit.Change is { Entry: DuplicatesEntry { Rule: null }, IsRemoval: false } ? HasRule(edit.Change)
                : edit.Change.Entry is not (ContinuousQueryEntry or DashboardEntry or MappingEntry));
        return cache.ChangeAsync(Catalog.PartsOf(edits), affectsWriters, cancellationToken);
    }

    private bool HasRule(SchemaChange change) => SchemaTable.Find(Read(change.Database), change.Entry) is DuplicatesEntry { Rule: not null };

    private Catalog Fetch() => Fixed ?? client.ExchangeAsync(new CatalogRequest(), CancellationToken.None).GetAwaiter().GetResult();
}
