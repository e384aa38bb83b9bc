using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Routing;

/// <summary>Writes the samples of one tenant to the shard groups that own their series, and counts them on this node. Safe for concurrent use.</summary>
/// <param name="tenant">The tenant in the local engine, for its retention and its counters. The owners enforce its series limit.</param>
/// <param name="space">The namespace of the tenant in which series are resolved.</param>
/// <param name="table">The series of all tenants.</param>
/// <param name="writer">Sends the samples.</param>
internal sealed class RoutedAppender(TenantStore tenant, SeriesNamespace space, RouteTable table, ShardWriter writer) : IRoutingAppender, IMonitoringAppender
{
    private const int StackBytes = 1024;
    private const int MaxPendingBytes = 4 << 20;

    /// <inheritdoc/>
    public TenantId Tenant => tenant.Id;

    /// <inheritdoc/>
    public int ShardCount => 1;

    /// <inheritdoc/>
    public long OldestAcceptedTimestampNs => tenant.Appender.OldestAcceptedTimestampNs;

    /// <inheritdoc/>
    public long Forgettings => table.Rotations;

    /// <inheritdoc/>
    public bool AreKnown(ReadOnlySpan<SeriesHandle> handles)
    {
        foreach (SeriesHandle handle in handles)
        {
            if (!table.IsCurrent(handle.Series.Value))
            {
                return false;
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => TryResolve(canonicalLabels, out SeriesHandle series, out string? refusal)
        ? series
        : throw new ArgumentException($"The series is rejected: {refusal}.", nameof(canonicalLabels));

    /// <inheritdoc/>
    public bool TryResolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? refusal)
    {
        if (!space.MayWrite(canonicalLabels))
        {
            (series, refusal) = (default, TenantAppender.Reserved);
            return false;
        }

        uint number = table.Resolve(space.Stored(canonicalLabels, stackalloc byte[space.IsDefault ? 0 : StackBytes]));
        (series, refusal) = (new SeriesHandle(0, new SeriesRef(number)), null);
        return true;
    }

    /// <inheritdoc/>
    public bool TryAdmit(ReadOnlySpan<byte> canonicalLabels, SeriesPriority priority, out SeriesHandle series, [NotNullWhen(false)] out string? rejection)
    {
        if (!TryResolve(canonicalLabels, out series, out rejection))
        {
            return false;
        }

        if (priority != SeriesPriority.Ordinary)
        {
            table.GenerationOf(series.Series.Value).SetPriority(series.Series.Value, priority);
        }

        return true;
    }

    /// <inheritdoc/>
    public void Append(WriteBatch batch)
    {
        PendingOf(batch).Add(batch.Shards[0], table);
        tenant.Writer.Count(batch.Count);
        batch.ClearSamples();
    }

    /// <inheritdoc/>
    public void Defer(WriteBatch batch, SeriesHandle series, byte[] operation) => PendingOf(batch).Add(series.Series.Value, operation, table);

    /// <inheritdoc/>
    public ValueTask SendIfLargeAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
        batch.Routed is PendingWrite { SizeBytes: >= MaxPendingBytes } ? WaitAsync(batch, durability, cancellationToken) : ValueTask.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken)
    {
        if (batch.Routed is PendingWrite pending)
        {
            long before = Correction(pending);
            await writer.SendAsync(pending, table, durability, cancellationToken).ConfigureAwait(false);
            tenant.Writer.Count(Correction(pending) - before);
        }
    }

    private static long Correction(RoutedWrite report) => report.DeferredSamples - report.RejectedFloats - report.RejectedHistograms;

    private PendingWrite PendingOf(WriteBatch batch)
    {
        tenant.Writer.ThrowIfClosed();
        var pending = (PendingWrite)(batch.Routed ??= new PendingWrite());
        pending.Tenants.Add(tenant);
        return pending;
    }
}
