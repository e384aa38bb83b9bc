using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Kind = Tsdb.Cluster.Protocol.ShardFailure.Types.Kind;

namespace Tsdb.Cluster.Reading;

/// <summary>Reads each virtual shard from exactly one in-sync member of the group that owns it. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
/// <param name="local">Serves the reads of this node's own group.</param>
internal sealed class ShardReader(GroupContext context, GroupReader local) : IDisposable
{
    private static readonly TimeSpan AvoidFor = TimeSpan.FromSeconds(10);

    private readonly ActivitySource _activities = new(TimeSeriesDatabase.TelemetryName);
    private readonly ConcurrentDictionary<MemberNumber, long> _failedAt = [];
    private uint _turn;

    /// <summary>Completes when each group has begun to respond.</summary>
    /// <param name="request">The request, without its shards.</param>
    /// <param name="shards">The virtual shards to read.</param>
    /// <param name="point">The statement's read point, if it has one.</param>
    /// <param name="notes">Receives warnings. Without it, a group that may be stale counts as unavailable.</param>
    /// <param name="allowsPartial">True to omit an unavailable group with a warning, if there are notes.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    /// <returns>The responses in group order, which the caller disposes.</returns>
    /// <exception cref="UnavailableException">A group is unavailable.</exception>
    public async Task<List<GroupResponse>> OpenAsync(
        ShardRead request, ShardSet shards, IReadPoint? point, ReadingNotes? notes, bool allowsPartial, CancellationToken cancellationToken)
    {
        var responses = new ConcurrentQueue<GroupResponse>();
        uint turn = Interlocked.Increment(ref _turn);
        try
        {
            await ShardFanOut.InOnePlacementAsync(context, ReadAllAsync).ConfigureAwait(false);
            return [.. responses.OrderBy(response => response.Group.Number.Value)];
        }
        catch
        {
            Discard();
            throw;
        }

        Task ReadAllAsync(RowPlacement placement)
        {
            Discard();
            Action<string>? omit = allowsPartial && notes is not null ? notes.Warn : null;
            return new ShardFanOut(context, AttemptAsync, cancellationToken) { Omit = omit, Placement = placement }.RunAsync(shards);
        }

        void Discard()
        {
            while (responses.TryDequeue(out GroupResponse? response))
            {
                response.Dispose();
            }
        }

        async Task AttemptAsync(GroupView group, ShardSet part)
        {
            using Activity? activity = _activities.StartActivity("shard_group", ActivityKind.Client);
            activity?.SetTag("tsdb.group", group.Name).SetTag("tsdb.shards", part.Count).SetStatus(ActivityStatusCode.Error);
            var read = new ShardRead(request) { Shards = ByteString.CopyFrom(part.ToBytes()), MapVersion = group.Map.Version };
            (read.TakesNotes, read.AllowsPartial) = (notes is not null, allowsPartial);
            read.OnCorruption = (int)(notes?.OnCorruption ?? default);
            responses.Enqueue(await OpenGroupAsync(group, read, turn, point as ClusterReadPoint, notes, cancellationToken).ConfigureAwait(false));
            activity?.SetStatus(ActivityStatusCode.Unset);
        }
    }

    /// <summary>Blocks until each group has begun to respond.</summary>
    public List<GroupResponse> Open(
        ShardRead request, ShardSet shards, IReadPoint? point, ReadingNotes? notes, bool allowsPartial, CancellationToken cancellationToken) =>
        OpenAsync(request, shards, point, notes, allowsPartial, cancellationToken).GetAwaiter().GetResult();

    /// <summary>Like <see cref="Open"/>, and passes each part of each response to a callback.</summary>
    public void Read(
        ShardRead request, ShardSet shards, IReadPoint? point, ReadingNotes? notes, bool allowsPartial, Action<ShardReadPart> take,
        CancellationToken cancellationToken)
    {
        List<GroupResponse> responses = Open(request, shards, point, notes, allowsPartial, cancellationToken);
        try
        {
            foreach (ShardReadPart part in responses.SelectMany(response => response.ReadAll()))
            {
                take(part);
            }
        }
        finally
        {
            responses.ForEach(response => response.Dispose());
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _activities.Dispose();

    // The member with the read point first, then this node, then the others in turn. One that may be stale is asked again once no other has responded.
    private async Task<GroupResponse> OpenGroupAsync(
        GroupView group, ShardRead request, uint turn, ClusterReadPoint? point, ReadingNotes? notes, CancellationToken cancellationToken)
    {
        Member[] members = [.. group.Members.Where(group.IsInSync)];
        var attempts = new Queue<(Member Member, ShardRead Request)>(
            members.Index()
                .OrderBy(member => (HasFailed(member.Item), point?.IsHeldBy(member.Item) != true, !context.IsSelf(member.Item)))
                .ThenBy(member => (member.Index + turn) % members.Length)
                .Select(member => (member.Item, request)));
        Exception? error = null;
        while (attempts.TryDequeue(out (Member Member, ShardRead Request) attempt))
        {
            if (!context.IsSelf(attempt.Member) && context.Health.IsUnreachable(group, attempt.Member))
            {
                error ??= new GroupDownException($"{attempt.Member.Address} is unreachable.", isTransient: false);
                continue;
            }

            ShardRead read = point?.RequestFor(attempt.Member, attempt.Request) ?? attempt.Request;
            var response = new GroupResponse(context, local, group, attempt.Member, read, notes, cancellationToken);
            if (await TryOpenAsync(response, attempt.Member, cancellationToken).ConfigureAwait(false) is not { } failure)
            {
                if (read.HoldsPoint)
                {
                    point!.Keep(attempt.Member, response);
                }

                Activity.Current?.SetTag("server.address", attempt.Member.Address);
                return response;
            }

            Exception current = failure.ToException(context, group.Name);
            if (failure.Kind is Kind.Retry or Kind.Execution)
            {
                throw current;
            }

            error = error is null or GroupDownException ? current : error;
            if (failure.Kind == Kind.Stale && notes is not null && !attempt.Request.AcceptsStale && !HasFailed(attempt.Member))
            {
                attempts.Enqueue((attempt.Member, new ShardRead(request) { AcceptsStale = true }));
            }
        }

        throw error!;
    }

    private bool HasFailed(Member member) => _failedAt.TryGetValue(member.Number, out long at) && context.Time.GetElapsedTime(at) < AvoidFor;

    // Disposes the response unless it has begun. An evaluation may take minutes, so only a failed probe shows that the member is gone.
    private async Task<ShardFailure?> TryOpenAsync(GroupResponse response, Member member, CancellationToken cancellationToken)
    {
        bool isOpen = false;
        try
        {
            Task<ShardFailure?> opening = response.OpenAsync();
            while (!await CompletesAsync(opening).ConfigureAwait(false))
            {
                Task<(Node? Reply, string? Failure)> probe = context.Node.Peers.ProbeAsync(member.Url, PeerMonitor.Timeout);
                if (await Task.WhenAny(opening, probe).ConfigureAwait(false) == probe && (await probe.ConfigureAwait(false)).Failure is { } reason)
                {
                    return Unreachable(member, reason);
                }
            }

            ShardFailure? failure = await opening.ConfigureAwait(false);
            _failedAt.TryRemove(member.Number, out _);
            isOpen = failure is null;
            return failure;
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return Unreachable(member, CallFailure.Describe(member.Url, failure));
        }
        finally
        {
            if (!isOpen)
            {
                response.Dispose();
            }
        }
    }

    private async Task<bool> CompletesAsync(Task task)
    {
        await task.WaitAsync(PeerMonitor.Interval, context.Time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private ShardFailure Unreachable(Member member, string reason)
    {
        _failedAt[member.Number] = context.Time.GetTimestamp();
        return new ShardFailure { Kind = Kind.Stale, Message = reason };
    }
}
