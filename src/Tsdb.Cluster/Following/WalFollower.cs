using System.Security.Cryptography;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Cluster.Upgrade;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Applies one term of a primary's WAL to the local database, reconnecting after interruptions. Single use.</summary>
/// <param name="database">The local database.</param>
/// <param name="node">The channel to the primary.</param>
/// <param name="address">The primary's address, for messages.</param>
/// <param name="local">This node.</param>
/// <param name="source">The id of the primary's WAL.</param>
/// <param name="from">The start position.</param>
/// <param name="save">Persists the durably applied position.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The server log.</param>
internal sealed partial class WalFollower(
    TimeSeriesDatabase database,
    CallInvoker node,
    Uri address,
    LocalNode local,
    string source,
    AppliedPosition from,
    Action<AppliedPosition> save,
    TimeProvider time,
    ILogger log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AcknowledgeDelay = TimeSpan.FromMilliseconds(250); // batches acknowledgments while no write waits
    private static readonly TimeSpan IdleSaveInterval = TimeSpan.FromSeconds(5); // between saves of the position while idle

    private readonly Protocol.Following.FollowingClient _primary = new(node);
    private readonly Channel<bool> _applied = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly Lock _gate = new(); // guards the saved position
    private readonly PositionMarkers _markers = database.Storage.Log.MarkPositions(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) >> 1);
    private AppliedPosition _position = from;
    private AppliedPosition _saved = from;
    private long _savedAt;
    private volatile bool _isAwaited;
    private bool _isUnreachable;
    private bool _isReplaying = !from.Local.SequenceEqual(database.Storage.Log.Ends);

    /// <summary>Called whenever the replica has caught up to a heartbeat of the primary.</summary>
    public required Action CaughtUp { private get; init; }

    /// <summary>The id of the primary's WAL.</summary>
    public string Source => source;

    /// <summary>The applied position, which may not be durable yet.</summary>
    public AppliedPosition Position
    {
        get => Volatile.Read(ref _position);
        private set => Volatile.Write(ref _position, value);
    }

    // After a crash, the local WAL may hold records beyond the resume position. A truncation must find them until the replay has caught up.
    private IReadOnlyList<WalPosition> LocalEnds => _isReplaying ? Position.Local : database.Storage.Log.Ends;

    /// <summary>Replicates until canceled or until the primary's term ends.</summary>
    /// <param name="cancellationToken">Stops replication.</param>
    /// <exception cref="WalGoneException">The primary no longer has the required WAL, so a full resync is needed.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        bool isTermActive = true;
        while (isTermActive && !cancellationToken.IsCancellationRequested)
        {
            try
            {
                await FollowAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (RpcException rejection) when (rejection.StatusCode == StatusCode.Aborted)
            {
                isTermActive = false;
            }
            catch (RpcException rejection) when (rejection.StatusCode == StatusCode.OutOfRange)
            {
                throw new WalGoneException(rejection.Status.Detail);
            }
            catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
            {
                if (!_isUnreachable)
                {
                    _isUnreachable = true;
                    LogUnreachable(log, CallFailure.Describe(address, failure));
                }

                await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (RpcException) when (cancellationToken.IsCancellationRequested)
            {
                // Replication was stopped.
            }
            catch (WalGoneException)
            {
                // The local series handles are stale; the primary resends the labels after a reconnect.
            }
        }

        await database.SyncAsync(CancellationToken.None).ConfigureAwait(false);
        await SaveAsync(Position with { Local = LocalEnds }).ConfigureAwait(false);
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        await StateLineage.AdoptAsync(database.Storage.Stored.State, _primary, cancellationToken).ConfigureAwait(false);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using AsyncDuplexStreamingCall<Followed, Step> call = _primary.Follow(cancellationToken: ended.Token);
        await SyncAsync(cancellationToken).ConfigureAwait(false); // the first message is also an acknowledgment
        await SaveAsync(Position).ConfigureAwait(false);
        Followed first = Acknowledgement(Position);
        (first.Log, first.Address) = (source, $"{local.ClusterAddress}");
        await call.RequestStream.WriteAsync(first, ended.Token).ConfigureAwait(false);
        Task acknowledging = Task.Run(() => AcknowledgeAsync(call.RequestStream, ended.Token), CancellationToken.None);
        try
        {
            var applier = new WalApplier(database.Storage.UnreplicatedAppender, Position.Positions.Count) { State = database.Storage.Stored.State };
            while (await call.ResponseStream.MoveNext(ended.Token).ConfigureAwait(false))
            {
                await ApplyAsync(call.ResponseStream.Current, applier, ended.Token).ConfigureAwait(false);
            }
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await acknowledging.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Acknowledges the durably applied position, immediately if a write is waiting for it.
    private async Task AcknowledgeAsync(IClientStreamWriter<Followed> requests, CancellationToken cancellationToken)
    {
        IReadOnlyList<WalPosition> marked = Position.Positions;
        for (bool isFirst = true; ; isFirst = false)
        {
            await _applied.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            if (!_isAwaited && !isFirst)
            {
                await Task.Delay(AcknowledgeDelay, time, cancellationToken).ConfigureAwait(false);
            }

            AppliedPosition position = Position;
            if (_isAwaited && !position.IsCatchingUp && !position.Positions.SequenceEqual(marked))
            {
                _markers.Append(new Followed { Log = source, Places = { position.Positions.Select(Messages.ToMessage) } }.ToByteArray());
                marked = position.Positions;
            }

            await RetryAsync(() => SyncAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
            if (_saved.IsCatchingUp && !position.IsCatchingUp)
            {
                // Recovery ignores markers until this is saved.
                await RetryAsync(() => SaveAsync(position), cancellationToken).ConfigureAwait(false);
            }

            await requests.WriteAsync(Acknowledgement(position), cancellationToken).ConfigureAwait(false);
            if (time.GetElapsedTime(_savedAt) >= (IsSaved(position) ? IdleSaveInterval : RetryDelay))
            {
                await RetryAsync(() => SaveAsync(position), cancellationToken).ConfigureAwait(false);
                _markers.Reset();
            }
        }
    }

    private static Followed Acknowledgement(AppliedPosition position) =>
        new() { Places = { position.Positions.Select(Messages.ToMessage) }, IsCatchingUp = position.IsCatchingUp };

    private bool IsSaved(AppliedPosition position) =>
        position.Positions.SequenceEqual(_saved.Positions) && (position.Committed ?? []).SequenceEqual(_saved.Committed ?? []);

    private async Task ApplyAsync(Step step, WalApplier applier, CancellationToken cancellationToken)
    {
        await RetryAsync(() => WriteAsync(step, applier, cancellationToken), cancellationToken).ConfigureAwait(false);
        _isReplaying &= step.CompleteThroughNs == 0;
        Position = new AppliedPosition(
            Messages.ToPositions(step.Places),
            LocalEnds, // precedes the next step, which other nodes may still need
            Messages.ToTime(step.CompleteThroughNs) ?? Position.CompleteThrough,
            Math.Max(Position.Term, step.Term))
        {
            Committed = step.Committed.Count > 0 ? Messages.ToPositions(step.Committed) : Position.Committed,
            IsCatchingUp = Position.IsCatchingUp && step.CompleteThroughNs == 0,
        };
        if (step.CompleteThroughNs != 0)
        {
            database.Storage.Compaction.Decider.Logged.MarkCaughtUp();
            CaughtUp();
        }

        if (step.Deletion is not null)
        {
            // Replaying a deletion after a restart or a failover would hide later writes until they are replayed too.
            await RetryAsync(() => SaveAsync(Position), cancellationToken).ConfigureAwait(false);
        }

        _isAwaited = step.IsAwaited;
        _applied.Writer.TryWrite(true);
        if (_isUnreachable)
        {
            _isUnreachable = false;
            LogReplicating(log, address.Authority);
        }
    }

    private Task SyncAsync(CancellationToken cancellationToken) => database.SyncAsync(cancellationToken).AsTask();

    // Idempotent.
    private async Task WriteAsync(Step step, WalApplier applier, CancellationToken cancellationToken)
    {
        if (step is { Deletion: { } deletion, IsRepeated: false })
        {
            await database.Storage.DeleteLocalAsync(
                [.. step.Companions.Prepend(deletion).Select(Messages.ToMatchers)], Messages.ToRange(deletion), Messages.ToShards(deletion), cancellationToken)
                .ConfigureAwait(false);
            await database.SyncAsync(cancellationToken).ConfigureAwait(false); // makes the deletion's WAL marker durable
        }

        applier.Apply(step.Records.Select(records => new ShardRecords((int)records.Shard, records.Bytes.Memory)));
    }

    // Retries indefinitely: the local disk may be full, or slower than the primary's.
    private async Task RetryAsync(Func<Task> write, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await write().ConfigureAwait(false);
                return;
            }
            catch (Exception busy) when (busy is UnavailableException or IOException)
            {
                LogBusy(log, busy.Message);
                await Task.Delay((busy as UnavailableException)?.RetryAfter ?? RetryDelay, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    // The samples must already be durable.
    private Task SaveAsync(AppliedPosition position)
    {
        lock (_gate)
        {
            if (WalMapping.IsReached(_saved.Positions, position.Positions) && (_saved.IsCatchingUp || !position.IsCatchingUp))
            {
                save(position);
                _saved = position;
                _savedAt = time.GetTimestamp();
            }
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(1, LogLevel.Warning, "The primary is unreachable. {Reason}")]
    private static partial void LogUnreachable(ILogger logger, string reason);

    [LoggerMessage(2, LogLevel.Information, "Replicating from primary {Address}")]
    private static partial void LogReplicating(ILogger logger, string address);

    [LoggerMessage(3, LogLevel.Warning, "Cannot apply replicated writes yet: {Reason}")]
    private static partial void LogBusy(ILogger logger, string reason);
}
