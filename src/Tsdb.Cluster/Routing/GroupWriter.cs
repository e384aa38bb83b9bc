using System.Security.Cryptography;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Routing;

/// <summary>Applies routed writes on the primary of the group that owns their virtual shards. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
internal sealed class GroupWriter(GroupContext context)
{
    private const int MaxErrors = 100;
    private const int MaxSeriesText = 200;

    private readonly Lazy<ulong> _instance = new(() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1);
    private readonly BufferPool<SampleDecoder> _decoders = new();

    /// <summary>Applies a write, and waits for its durability and for the in-sync replicas.</summary>
    public async Task<ShardWriteReply> WriteAsync(ShardWrite request, CancellationToken cancellationToken)
    {
        var reply = new ShardWriteReply { Instance = _instance.Value };
        try
        {
            await context.Storage.RunAsync((storage, stop) => ApplyAsync(storage, request, reply, stop), cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException error)
        {
            reply.Failure = ShardFailures.Of(error);
        }

        return reply;
    }

    private static SeriesHandle?[] Resolve(StorageEngine storage, ShardWrite request, ShardWriteReply reply, HashSet<uint> colocated)
    {
        List<SeriesHandle?> handles = [];
        foreach (ReadOnlyMemory<byte> next in PackedLabels.Read(request.Samples.Series))
        {
            ReadOnlySpan<byte> stored = next.Span;
            ReadOnlySpan<byte> labels = SeriesNamespace.AsWritten(stored);
            TenantStore tenant = storage.Tenant(SeriesNamespace.OwnerOf(stored));
            if (SeriesNamespace.IsColocated(stored))
            {
                colocated.Add((uint)handles.Count);
                handles.Add(HasSeries(storage, tenant, ColocatedCopies.FloatOf(labels)) ? storage.Stored.Appender.Resolve(stored) : null);
                Report(reply, stored, handles[^1]);
                continue;
            }

            if (tenant.MaxSeries is not null && tenant.TypedLabels.Contains(stored) && HasFloatOf(storage, tenant, LabelSet.FromTrusted(labels)))
            {
                handles.Add(storage.Stored.Appender.Resolve(stored));
                Report(reply, stored, handles[^1]);
                continue;
            }

            IAppender appender = tenant.TypedLabels.Contains(stored) ? tenant.TypedAppender : tenant.Appender;
            SeriesPriority priority = request.Priorities.IsEmpty ? SeriesPriority.Ordinary : (SeriesPriority)request.Priorities[handles.Count];
            bool isAdmitted = request.IsNeverRetried
                ? appender.TryAdmit(labels, priority, out SeriesHandle series, out string? reason)
                : appender.TryResolve(labels, out series, out reason);
            handles.Add(isAdmitted ? series : null);
            if (reason is not null && reply.RejectedSeries++ < MaxErrors)
            {
                string text = LabelSet.FromTrusted(labels).ToString();
                reply.Errors.Add(new RejectedSeries { Series = text.Length <= MaxSeriesText ? text : $"{text[..MaxSeriesText]}…}}", Reason = reason });
            }

            Report(reply, stored, handles[^1]);
        }

        return [.. handles];
    }

    // A sender derives the WAL shard of a plain slot from the virtual shard.
    private static void Report(ShardWriteReply reply, ReadOnlySpan<byte> stored, SeriesHandle? handle)
    {
        if (handle is { } series && SeriesPlacement.FollowsRow(stored))
        {
            reply.RowSlots.Add(new RowSlot { Series = (uint)reply.Slots.Count, Writer = series.Shard, Slot = series.Series.Value });
            reply.Slots.Add(0);
        }
        else
        {
            reply.Slots.Add(handle?.Series.Value + 1 ?? 0);
        }
    }

    // A copy follows its float in a message, and is admitted if that was. Otherwise the series limit would leave a wide integer rounded.
    private static bool HasFloatOf(StorageEngine storage, TenantStore tenant, LabelSet copy) =>
        HasSeries(storage, tenant, copy) || HasSeries(storage, tenant, SchemaNames.WithField(copy, ""));

    private static bool HasSeries(StorageEngine storage, TenantStore tenant, LabelSet labels) =>
        storage.Stored.Appender.Contains(tenant.Labels.Stored(labels.Canonical, []));

    private async Task ApplyAsync(StorageEngine storage, ShardWrite request, ShardWriteReply reply, CancellationToken cancellationToken)
    {
        var shards = ShardSet.FromBytes(request.Shards.Span);
        if (request.Deletions.Count > 0)
        {
            if (context.Node.Settings.Version < request.MapVersion)
            {
                reply.Failure = ShardFailures.Misrouted(context, request.MapVersion, "It does not know yet which tenants are being deleted.");
                return;
            }

            await context.Gate.DrainAsync().WaitAsync(cancellationToken).ConfigureAwait(false); // the writes that passed the check of a deleted tenant
        }

        Task acknowledged;
        using (context.Gate.Enter())
        {
            GroupView group = context.Group;
            InSyncReplicas? term = context.TermIn(group);
            if (term is null || !group.Serves(shards))
            {
                string reason = term is null ? "It has no serving primary." : "Some of its virtual shards are being moved.";
                reply.Failure = ShardFailures.Misrouted(context, request.MapVersion, reason);
                return;
            }

            if (context.FindLack(group, shards) is { } lack) // putting the newer data back would undo the write
            {
                reply.Failure = new ShardFailure { Kind = ShardFailure.Types.Kind.Stale, Message = lack };
                return;
            }

            cancellationToken.ThrowIfCancellationRequested(); // the caller may have sent a retry, and later writes
            context.ThrowIfObstructed(group, term);
            foreach (uint tenant in request.Tenants)
            {
                storage.Tenant(new TenantId(tenant)).Writer.ThrowIfClosed();
                storage.Stored.Incarnations.ThrowIfForeign(new TenantId(tenant));
            }

            reply.Writers = (uint)storage.Stored.Appender.ShardCount;
            if (request.Rows is not null)
            {
                acknowledged = AppendRows(storage, request, reply, cancellationToken);
            }
            else if (request is { Samples: not null, Operations.Count: 0 })
            {
                acknowledged = Append(storage, request, reply, cancellationToken);
            }
            else
            {
                await ApplyOtherAsync(storage, request, shards, reply, cancellationToken).ConfigureAwait(false);
                acknowledged = context.Replica.ReplicateAsync(term, cancellationToken);
            }
        }

        await acknowledged.ConfigureAwait(false);
    }

    // The samples are in the WAL when this returns. The task completes when they may be acknowledged.
    private Task Append(StorageEngine storage, ShardWrite request, ShardWriteReply reply, CancellationToken cancellationToken)
    {
        if (request.Instance != 0 && request.Instance != _instance.Value)
        {
            reply.NeedsLabels = true;
            return Task.CompletedTask;
        }

        EngineAppender appender = storage.Stored.Appender;
        SampleDecoder decoder = _decoders.TryRent() ?? new SampleDecoder(appender.ShardCount);
        SeriesHandle?[] series = Resolve(storage, request, reply, colocated: decoder.Uncounted); // no client has sent those
        (reply.RejectedFloats, reply.RejectedHistograms) = decoder.Read(request.Samples, series);
        try
        {
            appender.Append(decoder.Batch);
            return appender.WaitAsync(decoder.Batch, (Durability)request.Durability, cancellationToken).AsTask();
        }
        catch (UnavailableException) when (!appender.AreKnown(decoder.Batch))
        {
            reply.NeedsLabels = true; // idle series were evicted
            return Task.CompletedTask;
        }
        finally
        {
            decoder.Batch.Reset();
            decoder.Uncounted.Clear();
            _decoders.Return(decoder);
        }
    }

    private static Task AppendRows(StorageEngine storage, ShardWrite request, ShardWriteReply reply, CancellationToken cancellationToken)
    {
        RowBatch rows = RowMessages.Read(request.Rows, Resolve(storage, request, reply, colocated: []), reply);
        var batch = new WriteBatch(storage.Stored.Appender.ShardCount);
        storage.Stored.Rows.Append(new TenantId(request.Tenants[0]), rows, batch);
        reply.Outcome = RowMessages.ToMessage(batch.Outcome);
        return storage.Stored.Appender.WaitAsync(batch, (Durability)request.Durability, cancellationToken).AsTask();
    }

    private static bool IsAllOf(TenantId tenant, Deletion deletion) =>
        Messages.ToMessage(SeriesNamespace.Of(tenant).Stored([]), TimeRange.All).Equals(deletion);

    private static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    private async Task ApplyOtherAsync(StorageEngine storage, ShardWrite request, ShardSet shards, ShardWriteReply reply, CancellationToken cancellationToken)
    {
        if (request.Samples is not null)
        {
            ApplyOperations(storage, request, reply);
        }

        foreach (Family family in request.Extras?.Families ?? [])
        {
            storage.Stored.Metadata.Set(Utf8(family.Name), (MetricType)family.Type, Utf8(family.Help), Utf8(family.Unit));
        }

        foreach (Exemplar exemplar in request.Extras?.Exemplars ?? [])
        {
            storage.Stored.Exemplars.Add(exemplar.Series.Span, exemplar.Labels.Span, exemplar.TimeNs, exemplar.Value);
        }

        if (request.Receipt is { } change)
        {
            var receipt = new ReceiptRequest(new Guid(change.Source.Span), change.Expected, change.Next);
            reply.Receipt = ReceiptRecords.Raise(storage.Stored.State, new TenantId(request.Tenants[0]), receipt, storage.Log.LastSequence);
        }

        if (request.Deletions is [var first, ..])
        {
            await storage.DeleteStoredAsync([.. request.Deletions.Select(Messages.ToMatchers)], Messages.ToRange(first), shards, cancellationToken)
                .ConfigureAwait(false);
            foreach (TenantId tenant in storage.Stored.Incarnations.Deleting.Where(tenant => IsAllOf(tenant, first)))
            {
                await storage.PurgeTenantAsync(tenant, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private void ApplyOperations(StorageEngine storage, ShardWrite request, ShardWriteReply reply)
    {
        SeriesHandle?[] series = Resolve(storage, request, reply, colocated: []);
        byte[][] stored = [.. PackedLabels.Read(request.Samples.Series).Select(labels => labels.ToArray())];
        TenantStore tenant = storage.Tenant(SeriesNamespace.OwnerOf(stored[0])); // an OTLP request has one
        RoutedWrite report = context.Replica.Source.Database.Open.Otlp.Apply(
            new OwnerAppender(tenant.Appender, storage.Stored.Appender),
            from i in Enumerable.Range(0, series.Length)
            where series[i] is not null
            select (series[i]!.Value, LabelSet.FromTrusted(SeriesNamespace.AsWritten(stored[i])), request.Operations[i].ToByteArray()));
        (reply.RejectedDeferred, reply.DeferredSamples) = (reply.RejectedSeries + report.RejectedDeferred, report.DeferredSamples);
        reply.RejectedSeries += report.RejectedSeries;
        reply.Errors.Add(report.Errors.Select(error => new RejectedSeries { Series = error.Series, Reason = error.Reason }));
    }

    // A tenant's appender for writes whose ownership is checked, and which the receiving node counts.
    private sealed class OwnerAppender(IAppender tenant, EngineAppender stored) : IAppender
    {
        public TenantId Tenant => tenant.Tenant;

        public int ShardCount => stored.ShardCount;

        public long OldestAcceptedTimestampNs => tenant.OldestAcceptedTimestampNs;

        public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => tenant.Resolve(canonicalLabels);

        public void Append(WriteBatch batch) => stored.Append(batch);

        public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
            stored.WaitAsync(batch, durability, cancellationToken);
    }
}
