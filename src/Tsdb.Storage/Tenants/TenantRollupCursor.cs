using System.Buffers;
using Tsdb.Model.Rollups;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tenants;

/// <summary>Iterates over stored rollups, converting their labels back to the tenant's form.</summary>
/// <param name="stored">The underlying cursor; ownership is transferred.</param>
internal sealed class TenantRollupCursor(IRollupCursor stored) : IRollupCursor
{
    private readonly ArrayBufferWriter<byte> _labels = new(512);

    /// <inheritdoc/>
    public IReadOnlyList<TimeSpan> Resolutions => stored.Resolutions;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Labels => SeriesNamespace.AsWritten(stored.Labels, _labels);

    /// <inheritdoc/>
    public ReadOnlySpan<Rollup> Rollups => stored.Rollups;

    /// <inheritdoc/>
    public bool MoveNext() => stored.MoveNext();

    /// <inheritdoc/>
    public void Dispose() => stored.Dispose();
}
