using Tsdb.Model.Elections;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Databases;
using Tsdb.Storage.State;

namespace Tsdb.Storage;

/// <summary>The data of one tenant: in this engine, or across the shard groups of a cluster. Thread-safe.</summary>
internal interface ITenantData
{
    /// <summary>The scope that this data is limited to, which writers must apply to their series; null if it is all data of the tenant.</summary>
    DataScope? Scope => null;

    /// <inheritdoc cref="TenantStore.Appender"/>
    IAppender Appender { get; }

    /// <inheritdoc cref="TenantStore.Series"/>
    ISeriesSource Series { get; }

    /// <summary>
    /// Writes to the typed namespace, whose samples are <see cref="OpaqueValue"/>s. Its handles may be added to a batch of <see cref="Appender"/>.
    /// </summary>
    IAppender TypedAppender { get; }

    /// <summary>Reads the typed namespace. The samples are in <see cref="IHistogramReader.Encoded"/>.</summary>
    ISeriesSource TypedSeries { get; }

    /// <summary>The tenant's schema catalog.</summary>
    ISchemaCatalog Schema { get; }

    /// <inheritdoc cref="TenantStore.Metadata"/>
    IMetadataStore Metadata { get; }

    /// <inheritdoc cref="TenantStore.Exemplars"/>
    IExemplarStore Exemplars { get; }

    /// <inheritdoc cref="TenantStore.Databases"/>
    DatabaseNames Databases { get; }

    /// <summary>The elections of the tenant's HA replicas.</summary>
    IReplicaElections Elections { get; }

    /// <summary>Returns this node's last copy of the catalog if the shard group that owns it is unavailable; otherwise null. May block.</summary>
    (ISchemaCatalog Schema, DatabaseNames Databases)? FindLastCatalog() => null;

    /// <inheritdoc cref="TenantStore.ReadCardinality"/>
    SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken);

    /// <summary>Durably raises the receipt of a forwarding site, unless it is lower than expected. Call it once the site's samples are durable.</summary>
    /// <returns>The receipt afterwards, which is 0 for none.</returns>
    Task<long> RaiseReceiptAsync(ReceiptRequest request, CancellationToken cancellationToken);

    /// <inheritdoc cref="TenantStore.DeleteAsync"/>
    Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken);
}
