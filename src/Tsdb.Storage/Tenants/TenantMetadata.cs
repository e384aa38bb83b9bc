using Tsdb.Model.Metadata;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tenants;

/// <summary>One tenant's view of the metric metadata.</summary>
internal sealed class TenantMetadata(MetadataStore stored, SeriesNamespace tenant) : IMetadataStore
{
    /// <inheritdoc/>
    public void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        ReadOnlySpan<byte> name = tenant.IsDefault ? family : (byte[])[.. tenant.Prefix, .. family];
        if (!family.IsEmpty && tenant.Owns(name))
        {
            stored.Set(name, type, help, unit);
        }
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => stored.SaveAsync(cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<MetricMetadata> List() => stored.List(tenant);
}
