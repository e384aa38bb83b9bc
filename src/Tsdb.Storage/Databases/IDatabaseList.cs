using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.Databases;

/// <summary>The InfluxDB databases of all tenants, by stored name. Thread-safe.</summary>
internal interface IDatabaseList
{
    /// <summary>Whether samples carry their database name in the db label.</summary>
    bool AreLabels { get; }

    /// <inheritdoc cref="Model.Schema.IDatabaseNames.UnifiesDefault"/>
    bool UnifiesDefault { get; }

    /// <summary>Returns the names of a tenant.</summary>
    ImmutableHashSet<string> Of(TenantId tenant);

    /// <summary>As <see cref="DatabaseNames.Contains"/>.</summary>
    bool Contains(string name);

    /// <summary>As <see cref="DatabaseNames.TryAddAsync"/>.</summary>
    ValueTask<bool> TryAddAsync(string name);

    /// <summary>As <see cref="DatabaseNames.RemoveAsync"/>.</summary>
    ValueTask RemoveAsync(string name);
}
