using System.Collections.Immutable;
using Tsdb.Model.Placement;
using Tsdb.Storage.Databases;

namespace Tsdb.Storage.Tenants;

/// <summary>The database names of this engine, as clients change them.</summary>
internal sealed class TenantDatabases(DatabaseList stored, CommitChange commit) : IDatabaseList
{
    /// <inheritdoc/>
    public bool AreLabels => stored.AreLabels;

    /// <inheritdoc/>
    public ImmutableHashSet<string> Of(TenantId tenant) => stored.Of(tenant);

    /// <inheritdoc/>
    public bool Contains(string name) => stored.All.Contains(name);

    /// <inheritdoc/>
    public ValueTask AddAsync(string name) => stored.AddAsync(name);

    /// <inheritdoc/>
    public ValueTask RemoveAsync(string name) => commit(() => stored.Remove([name]), CancellationToken.None);
}
