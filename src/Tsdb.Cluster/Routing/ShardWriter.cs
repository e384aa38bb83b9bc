using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Routing;

/// <summary>Sends writes to the primaries of the groups that own their virtual shards. Safe for concurrent use.</summary>
/// <remarks>Every method throws <see cref="UnavailableException"/> unless all groups have acknowledged. Others may then hold their part.</remarks>
/// <param name="context">This member.</param>
/// <param name="local">Applies the writes of this node's own group.</param>
internal sealed class ShardWriter(GroupContext context, GroupWriter local)
{
    private static readonly TimeSpan DeletionTimeout = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<GroupNumber, KnownOwner> _owners = [];
    private readonly ConcurrentDictionary<Uri, WriteCombiner> _combiners = [];
    private readonly BufferPool<WriteSplitter> _splitters = new();
    private uint _lastTag;

    /// <summary>True once all values of a row are in one group, whose nodes can compare it. That never changes back.</summary>
    public bool HasRowOwners => context.Map.Rows.IsByRow;

    /// <summary>Sends rows that have a rule, and adds the owners' decisions to their outcome and the rejected series to a report.</summary>
    public Task SendAsync(PendingRows part, TenantStore tenant, RoutedWrite report, Durability durability, CancellationToken cancellationToken)
    {
        return new ShardFanOut(context, AttemptAsync, cancellationToken).RunAsync(part.Labels.Shards);

        async Task AttemptAsync(GroupView group, ShardSet shards)
        {
            context.Health.ThrowIfUnreachable(group);
            List<ShardWriteReply> replies = [];
            foreach (ShardWrite message in RowMessages.Split(part, shards))
            {
                tenant.Writer.ThrowIfClosed();
                message.Durability = (uint)durability;
                message.Tenants.Add(tenant.Id.Value);
                replies.Add(await CallAsync(group, shards, message, cancellationToken).ConfigureAwait(false));
            }

            lock (report.Errors)
            {
                replies.ForEach(reply => report.Add(ReportOf(reply)));
                replies.ForEach(reply => part.Outcome.Add(RowMessages.ToOutcome(reply.Outcome)));
            }
        }
    }

    /// <summary>Sends what is pending, and adds the owners' reports to it. After a failure, the unacknowledged samples count as rejected.</summary>
    public Task SendAsync(PendingWrite pending, RouteTable table, Durability durability, CancellationToken cancellationToken) =>
        pending.FollowsRows && !context.Map.Rows.IsByRow
            ? SendScatteredAsync(pending, table, durability, cancellationToken)
            : SendPartsAsync(pending, placement: null, durability, cancellationToken);

    /// <summary>Deletes samples in every group.</summary>
    /// <param name="selectors">The selectors, with labels in stored form.</param>
    /// <param name="range">The time range.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public Task DeleteAsync(IEnumerable<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken)
    {
        Deletion[] deletions = [.. selectors.Select(selector => Messages.ToMessage(selector, range))];
        return ShardFanOut.InOnePlacementAsync(
            context, placement => new ShardFanOut(context, AttemptAsync, cancellationToken) { Placement = placement }.RunAsync(ShardSet.All));

        Task AttemptAsync(GroupView group, ShardSet shards) => CallAsync(group, shards, new ShardWrite { Deletions = { deletions } }, cancellationToken);
    }

    /// <summary>Raises a receipt in every group, since each can be restored alone. Returns the lowest if one is behind, and otherwise the highest.</summary>
    /// <inheritdoc cref="ITenantData.RaiseReceiptAsync" path="/returns"/>
    public async Task<long> RaiseReceiptAsync(TenantId tenant, ReceiptRequest request, CancellationToken cancellationToken)
    {
        var change = new ReceiptChange { Source = ByteString.CopyFrom(request.Source.ToByteArray()), Expected = request.Expected, Next = request.Next };
        var receipts = new ConcurrentQueue<long>();
        await new ShardFanOut(context, AttemptAsync, cancellationToken).RunAsync(ShardSet.All).ConfigureAwait(false);
        return receipts.Min() < request.Expected ? receipts.Min() : receipts.Max();

        async Task AttemptAsync(GroupView group, ShardSet shards)
        {
            var message = new ShardWrite { Tenants = { tenant.Value }, Receipt = change };
            ShardWriteReply reply = await CallAsync(group, shards, message, cancellationToken).ConfigureAwait(false);
            receipts.Enqueue(reply.Receipt);
        }
    }

    /// <summary>Sends each group a message without samples.</summary>
    /// <param name="shards">The virtual shards.</param>
    /// <param name="build">Returns the message for some of them.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public Task SendAsync(ShardSet shards, Func<ShardSet, ShardWrite> build, CancellationToken cancellationToken) =>
        new ShardFanOut(context, (group, part) => CallAsync(group, part, build(part), cancellationToken), cancellationToken).RunAsync(shards);

    private static RoutedWrite ReportOf(ShardWriteReply reply)
    {
        var report = new RoutedWrite
        {
            RejectedSeries = reply.RejectedSeries,
            RejectedFloats = reply.RejectedFloats,
            RejectedHistograms = reply.RejectedHistograms,
            RejectedDeferred = reply.RejectedDeferred,
            DeferredSamples = reply.DeferredSamples,
        };
        report.Errors.AddRange(reply.Errors.Select(error => (error.Series, error.Reason)));
        return report;
    }

    // If the placement changes, all samples are sent again, and only that attempt is reported.
    private async Task SendScatteredAsync(PendingWrite pending, RouteTable table, Durability durability, CancellationToken cancellationToken)
    {
        PendingWrite[] parts = [];
        try
        {
            await ShardFanOut.InOnePlacementAsync(context, async placement =>
            {
                (PendingWrite first, PendingWrite second) = ScatteredWrite.Of(pending, placement, table);
                parts = [first, second];
                await SendPartsAsync(first, placement, durability, cancellationToken).ConfigureAwait(false);
                await SendPartsAsync(second, placement, durability, cancellationToken).ConfigureAwait(false);
            }).ConfigureAwait(false);
        }
        finally
        {
            foreach (PendingWrite part in parts)
            {
                part.Reject(part.Shards); // what was not sent
                pending.Add(part);
            }

            pending.Clear();
        }
    }

    private async Task SendPartsAsync(PendingWrite pending, RowPlacement? placement, Durability durability, CancellationToken cancellationToken)
    {
        ShardSet unacknowledged = pending.Shards;
        try
        {
            await new ShardFanOut(context, AttemptAsync, cancellationToken) { Placement = placement }.RunAsync(unacknowledged).ConfigureAwait(false);
        }
        catch (TsdbException)
        {
            pending.Reject(unacknowledged);
            throw;
        }
        finally
        {
            pending.Clear();
        }

        async Task AttemptAsync(GroupView group, ShardSet shards)
        {
            context.Health.ThrowIfUnreachable(group); // before the samples are encoded
            RoutedWrite? report = null;
            for (KnownOwner? owner = _owners.GetValueOrDefault(group.Number); report is null; owner = null)
            {
                report = await TrySendAsync(pending, group, shards, owner, durability, cancellationToken).ConfigureAwait(false);
            }

            lock (pending.Errors)
            {
                pending.Add(report);
                unacknowledged = unacknowledged.Except(shards);
            }
        }
    }

    // Returns null if the owner needs the labels.
    private async Task<RoutedWrite?> TrySendAsync(
        PendingWrite pending, GroupView group, ShardSet shards, KnownOwner? owner, Durability durability, CancellationToken cancellationToken)
    {
        WriteSplitter splitter = _splitters.TryRent() ?? new WriteSplitter();
        var report = new RoutedWrite();
        foreach ((ShardWrite message, uint[] labeled) in splitter.Split(pending, shards, owner))
        {
            message.Durability = (uint)durability;
            message.IsNeverRetried = pending.IsNeverRetried;
            message.Priorities = ByteString.CopyFrom(pending.PrioritiesOf(labeled));
            foreach (TenantStore tenant in pending.Tenants)
            {
                tenant.Writer.ThrowIfClosed(); // the owner no longer rejects a tenant whose deletion ended before this attempt
                message.Tenants.Add(tenant.Id.Value);
            }

            ShardWriteReply reply = await CallAsync(group, shards, message, cancellationToken).ConfigureAwait(false);
            if (reply.NeedsLabels)
            {
                return null;
            }

            KnownOwner current = OwnerOf(group.Number, reply);
            for (int i = 0; i < labeled.Length; i++)
            {
                if (reply.Slots[i] > 0)
                {
                    pending.Remember(labeled[i], current, writer: null, reply.Slots[i] - 1);
                }
            }

            foreach (RowSlot row in reply.RowSlots)
            {
                pending.Remember(labeled[row.Series], current, (int)row.Writer, row.Slot);
            }

            report.Add(ReportOf(reply));
        }

        _splitters.Return(splitter);
        return report;
    }

    private KnownOwner OwnerOf(GroupNumber group, ShardWriteReply reply) => _owners.AddOrUpdate(
        group,
        _ => new KnownOwner(reply.Instance, Interlocked.Increment(ref _lastTag), (int)reply.Writers),
        (_, known) => known.Instance == reply.Instance ? known : new KnownOwner(reply.Instance, Interlocked.Increment(ref _lastTag), (int)reply.Writers));

    private async Task<ShardWriteReply> CallAsync(GroupView group, ShardSet shards, ShardWrite message, CancellationToken cancellationToken)
    {
        (message.Shards, message.MapVersion) = (ByteString.CopyFrom(shards.ToBytes()), group.Map.Version);
        ShardWriteReply reply = await context.CallPrimaryAsync(
            group, () => local.WriteAsync(message, cancellationToken), CombineAsync, timeout: null, cancellationToken).ConfigureAwait(false);
        return reply.Failure is { } failure ? throw failure.ToException(context, group.Name) : reply;

        // The combined call has its own deadline.
        Task<ShardWriteReply> CombineAsync(Member primary, CallOptions options)
        {
            int bytes = message.CalculateSize();
            context.CountSent("write", bytes);
            return _combiners.GetOrAdd(primary.Url, _ => CombinerFor(primary)).SendAsync(message, bytes, options.CancellationToken);
        }
    }

    private WriteCombiner CombinerFor(Member primary) => new(async (writes, cancellationToken) =>
    {
        DateTime? deadline = writes.Writes[0].Deletions.Count > 0 ? (context.Time.GetUtcNow() + DeletionTimeout).UtcDateTime : null;
        using AsyncUnaryCall<ShardWriteReplies> call = context.ClientOf(primary).WriteAsync(writes, deadline: deadline, cancellationToken: cancellationToken);
        return await call.ResponseAsync.ConfigureAwait(false);
    });
}
