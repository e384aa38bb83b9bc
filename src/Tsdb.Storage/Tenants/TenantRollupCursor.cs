using System.Buffers;
using Tsdb.Model.Rollups;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tenants;

/// <summary>Walks over stored rollups, and gives their labels as their tenant wrote them.</summary>
/// <param name="stored">Owned from now on.</param>
internal sealed class TenantRollupCursor(IRollupCursor stored) : IRollupCursor
{
    private readonly ArrayBufferWriter<byte> _labels = new(512);

    /// <inheritdoc/>
    public IReadOnlyList<TimeSpan> Resolutions => stored.Resolutions;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Labels => TenantLabels.AsWritten(stored.Labels, _labels);

    /// <inheritdoc/>
    public ReadOnlySpan<Rollup> Rollups => stored.Rollups;

    /// <inheritdoc/>
    public bool MoveNext() => stored.MoveNext();

    /// <inheritdoc/>
    public void Dispose() => stored.Dispose();
}
