using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Duplicates;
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

    /// <summary>Reads the tenant's values in all groups; null for the typed namespace, whose rows go through the main one.</summary>
    public ValueSources? Stored { private get; init; }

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
    public void AppendRows(RowBatch rows, WriteBatch batch)
    {
        PendingWrite pending = PendingOf(batch);
        if (rows.OnlyOverwrites && pending.Rows.Count == 0)
        {
            rows.CopyTo(batch);
            Append(batch);
            return;
        }

        var part = new PendingRows(rows, table, batch.Outcome);
        if (writer.HasRowOwners)
        {
            pending.Rows.Add(part);
            tenant.Writer.Count(rows.Cells.Length);
            return;
        }

        // Until a cluster of 0.7.0 has gathered its rows, no node has a whole one. So this node compares them, which is not one step with their append.
        var labels = new ArrayBufferWriter<byte>();
        var comparison = RowComparison.Of(rows, series => SeriesNamespace.AsWritten(part.Labels.LabelsOf(series.Series.Value, labels)), Stored!.Value);
        comparison.CopyTo(batch);
        batch.Outcome.Add(comparison.Outcome);
        Append(batch);
    }

    /// <inheritdoc/>
    public void Defer(WriteBatch batch, SeriesHandle series, byte[] operation) => PendingOf(batch).Add(series.Series.Value, operation, table);

    /// <inheritdoc/>
    public ValueTask SendIfLargeAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
        batch.Routed is PendingWrite pending && pending.SizeBytes + pending.Rows.Sum(part => part.SizeBytes) >= MaxPendingBytes
            ? WaitAsync(batch, durability, cancellationToken)
            : ValueTask.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken)
    {
        if (batch.Routed is PendingWrite pending)
        {
            long before = Correction(pending);
            await writer.SendAsync(pending, table, durability, cancellationToken).ConfigureAwait(false);
            foreach (PendingRows part in pending.Rows)
            {
                await writer.SendAsync(part, tenant, pending, durability, cancellationToken).ConfigureAwait(false);
            }

            pending.Rows.Clear();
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
