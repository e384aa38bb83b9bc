using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Transport;
using Tsdb.Embedded;
using Tsdb.Storage;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Repair;

/// <summary>Repairs this node's corrupt blocks from in-sync peers in the background, and serves the repairs of its peers. Safe for concurrent use.</summary>
internal sealed partial class ReplicaRepair : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan UnrepairableRetryDelay = TimeSpan.FromMinutes(1);

    private readonly ClusterChannels _channels;
    private readonly Func<IReadOnlyList<Uri>> _inSyncPeers;
    private readonly Func<CancellationToken, Task> _waitUntilReplicated;
    private readonly Action<string> _requestResync;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly StorageLease _lease = new();
    private readonly AntiEntropyService _service;
    private readonly ConcurrentDictionary<BlockId, Attempt> _attempts = []; // the last attempt for each block that is still corrupt
    private readonly Meter _meter = new(CallCountInterceptor.MeterName);
    private readonly Counter<long> _repairs;

    /// <summary>Adds the anti-entropy service to a node that has not started yet.</summary>
    /// <param name="node">This node.</param>
    /// <param name="inSyncPeers">Returns the other in-sync data nodes, the primary first.</param>
    /// <param name="currentWal">Returns the id of the WAL with which this node has caught up; null while it may lack acknowledged writes.</param>
    /// <param name="waitUntilReplicated">
    /// Completes when everything on this node's disk is replicated, or throws <see cref="Model.Errors.UnavailableException"/>. Compaction is suspended while
    /// a repair waits for it.
    /// </param>
    /// <param name="requestResync">
    /// Requests a full resync of this node, with the reason. It must not block, and is called repeatedly while the reason persists.
    /// </param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">The logger factory.</param>
    public ReplicaRepair(
        ClusterNode node,
        Func<IReadOnlyList<Uri>> inSyncPeers,
        Func<string?> currentWal,
        Func<CancellationToken, Task> waitUntilReplicated,
        Action<string> requestResync,
        TimeProvider time,
        ILoggerFactory logging)
    {
        _channels = node.Channels;
        _inSyncPeers = inSyncPeers;
        _waitUntilReplicated = waitUntilReplicated;
        _requestResync = requestResync;
        _time = time;
        _log = logging.CreateLogger<ReplicaRepair>();
        _repairs = _meter.CreateCounter<long>("cluster_block_repairs", "{block}", "Corrupt blocks that were repaired from a peer.");
        _service = new AntiEntropyService(_lease, currentWal, waitUntilReplicated, requestResync);
        node.Listener.Add(_service);
    }

    /// <summary>Describes corruption whose repair is pending; null if there is none. Set as soon as a read finds it. Performs no I/O.</summary>
    public string? PendingCorruption => FindKnown().FirstOrDefault(block => UnrepairableReason(block) is null)?.Description;

    /// <summary>Describes corruption that no in-sync peer can repair; null if there is none. Retried every minute, and when the peers change.</summary>
    public string? UnrepairableCorruption => FindKnown().Select(UnrepairableReason).FirstOrDefault(reason => reason is not null);

    /// <summary>Starts repairing blocks and serving peers. Call once, and dispose this object before the database.</summary>
    public void Start(TimeSeriesDatabase database)
    {
        _lease.Open(database.Storage);
        _ = _lease.RunAsync((storage, stop) => Task.Run(() => RunAsync(storage, stop), CancellationToken.None), CancellationToken.None);
    }

    /// <summary>Verifies the checksums of all blocks, so that latent corruption shows in <see cref="PendingCorruption"/> and gets repaired.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The database is not open.</exception>
    public Task ScrubAsync(CancellationToken cancellationToken) =>
        _lease.RunAsync((storage, stop) => storage.Repair.Detector.ScrubAsync(stop), cancellationToken);

    /// <summary>Compares the data nodes by content. Works on any member, with or without a database.</summary>
    /// <param name="nodes">The data nodes of one shard group.</param>
    /// <param name="inSync">Returns those that are in sync now.</param>
    /// <param name="repair">True to request a full resync of the node in the minority.</param>
    /// <param name="cancellationToken">Cancels the comparison.</param>
    public Task<VerifyReport> VerifyAsync(IEnumerable<DataNode> nodes, Func<IReadOnlyList<Uri>> inSync, bool repair, CancellationToken cancellationToken) =>
        new Verification(nodes, node => node.IsLocal ? _service : new RepairPeer(node.Address, _channels, inSync, _time), _time)
            .RunAsync(repair, cancellationToken);

    /// <summary>Cancels and awaits the background loop and the calls of peers.</summary>
    public async ValueTask DisposeAsync()
    {
        await _lease.DisposeAsync().ConfigureAwait(false);
        _meter.Dispose();
    }

    private IReadOnlyList<CorruptBlock> FindKnown() => _lease.Current?.Repair.Detector.FindKnown() ?? [];

    private string? UnrepairableReason(CorruptBlock block) => _attempts.GetValueOrDefault(block.Id)?.UnrepairableReason;

    private Task RunAsync(StorageEngine storage, CancellationToken stop) =>
        new BackgroundLoop("replica_repair", PollInterval, _time, new Backoff(MaxRetryDelay)).RunAsync(() => RunRoundAsync(storage.Repair, stop), _log, stop);

    private async Task RunRoundAsync(RepairTools tools, CancellationToken cancellationToken)
    {
        IReadOnlyList<CorruptBlock> corrupt = tools.Detector.FindKnown();
        foreach (BlockId gone in _attempts.Keys.Except(corrupt.Select(block => block.Id)))
        {
            _attempts.TryRemove(gone, out _);
        }

        foreach (CorruptBlock block in corrupt)
        {
            IReadOnlyList<Uri> peers = _inSyncPeers();
            Attempt? last = _attempts.GetValueOrDefault(block.Id);
            if (last is null || _time.GetElapsedTime(last.Ended) >= last.RetryDelay || !last.Peers.SequenceEqual(peers))
            {
                _attempts[block.Id] = await AttemptAsync(tools.Healer, block, peers, last, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<Attempt> AttemptAsync(BlockHealer healer, CorruptBlock block, IReadOnlyList<Uri> peers, Attempt? last, CancellationToken stop)
    {
        var failures = new List<string>();
        bool isTransient = false;
        foreach (Uri peer in peers)
        {
            try
            {
                await RepairAsync(healer, block, peer, stop).ConfigureAwait(false);
                return new Attempt(peers, _time.GetTimestamp(), UnrepairableRetryDelay); // still corrupt if it waits for a full resync
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                isTransient |= failure is not RpcException { StatusCode: StatusCode.DataLoss or StatusCode.Unimplemented };
                failures.Add(failure is RpcException call ? CallFailure.Describe(peer, call) : failure.Message);
            }
        }

        string cause = peers.Count == 0 ? "There is no other in-sync node." : string.Join(" ", failures.Select(failure => $"{failure.TrimEnd('.')}."));
        if (isTransient)
        {
            if (cause != last?.TransientFailure)
            {
                LogRetrying(_log, block.Description, cause);
            }

            // Corruption stays marked as unrepairable, or the node would leave the in-sync set whenever a peer restarts.
            TimeSpan delay = last?.TransientFailure is null ? PollInterval : TimeSpan.FromTicks(Math.Min(2 * last.RetryDelay.Ticks, MaxRetryDelay.Ticks));
            return new Attempt(peers, _time.GetTimestamp(), delay) { TransientFailure = cause, UnrepairableReason = last?.UnrepairableReason };
        }

        string reason = $"{block.Description} No peer can repair it: {cause}";
        if (reason != last?.UnrepairableReason)
        {
            LogUnrepairable(_log, reason);
        }

        return new Attempt(peers, _time.GetTimestamp(), UnrepairableRetryDelay) { UnrepairableReason = reason };
    }

    private async Task RepairAsync(BlockHealer healer, CorruptBlock block, Uri address, CancellationToken cancellationToken)
    {
        var peer = new RepairPeer(address, _channels, _inSyncPeers, _time);
        long started = _time.GetTimestamp();
        if (!block.IsHealable)
        {
            // If every node has the corruption, none may leave the in-sync set to wait for a resync that cannot help.
            await peer.RequireIntactAsync(cancellationToken).ConfigureAwait(false);
            _requestResync($"{block.Description} Only a full resync can replace it.");
        }
        else if (await healer.HealAsync(block.Id, (slice, stop) => FetchAsync(peer, slice, stop), cancellationToken).ConfigureAwait(false) is { } fetched)
        {
            _repairs.Add(1);
            double seconds = _time.GetElapsedTime(started).TotalSeconds;
            LogRepaired(_log, block.Id, address.Authority, fetched, seconds);
        }
    }

    private async IAsyncEnumerable<BlockFilePart> FetchAsync(RepairPeer peer, DataSlice slice, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The peer must have every write and deletion that the corrupt block reflects.
        await _waitUntilReplicated(cancellationToken).ConfigureAwait(false);
        await foreach (BlockFilePart part in peer.ExtractAsync(slice, cancellationToken).ConfigureAwait(false))
        {
            yield return part;
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Repaired corrupt block {Block} from {Peer}: fetched {Slice} in {Seconds:F1} s. Check this node's disk.")]
    private static partial void LogRepaired(ILogger logger, BlockId block, string peer, DataSlice slice, double seconds);

    [LoggerMessage(2, LogLevel.Warning, "{Corruption} The repair failed and will be retried: {Cause}")]
    private static partial void LogRetrying(ILogger logger, string corruption, string cause);

    [LoggerMessage(3, LogLevel.Error, "{Reason} Queries that need the data return a warning; the repair is retried every minute.")]
    private static partial void LogUnrepairable(ILogger logger, string reason);

    private sealed record Attempt(IReadOnlyList<Uri> Peers, long Ended, TimeSpan RetryDelay)
    {
        public string? TransientFailure { get; init; }

        public string? UnrepairableReason { get; init; }
    }
}
