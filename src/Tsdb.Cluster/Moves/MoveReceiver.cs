using Grpc.Core;
using K4os.Compression.LZ4;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Moves;

/// <summary>Drives one move on the primary of its destination, from the copy to the commit. Single use.</summary>
/// <remarks>
/// The samples take the ordinary write path, so the destination's replicas get them from its WAL. Only rollups and tiered blocks are passed as blocks.
/// </remarks>
/// <param name="context">This member.</param>
/// <param name="storage">Its engine.</param>
/// <param name="term">Its replicas.</param>
/// <param name="move">The move, in its first phase.</param>
/// <param name="report">Receives the progress.</param>
internal sealed class MoveReceiver(GroupContext context, StorageEngine storage, InSyncReplicas term, ShardMove move, Action<MoveProgress> report)
{
    private const int MaxUnreplicatedSamples = 1 << 16; // a replica that lags leaves the in-sync set
    private const long MaxLagMs = 100; // at which the fence is proposed: writes wait for about as long

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FlushPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly SampleDecoder _decoder = new(storage.Stored.Appender.ShardCount) { Batch = { IsMoved = true } };
    private readonly Member _source = context.Map.ViewOf(move.From).Primary ?? throw new PlacementException("The source was removed.");
    private TransferRequest _resume = new() { Move = move.Id, Tier = storage.Tiering?.Tier.Store.Address ?? "" };
    private bool _hasBlocks;
    private long _bytes;
    private int _unreplicated;

    private MoveFence Fence => field ??= new MoveFence(context, move.Id, _source);

    /// <summary>Runs until the move is committed or aborted.</summary>
    /// <exception cref="TsdbException">The move cannot continue, and must be aborted.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // A group gives away about as many strings as it gathers, and their size is unknown.
        MoveSpace.Require(context, move.Gathers ? 0 : await MoveSpace.EstimateAsync(context, move, _source).ConfigureAwait(false));

        // Replicas must filter their reads before they get any sample of the moving shards.
        await context.PushMapToReplicasAsync(term, context.Map.Version, cancellationToken).ConfigureAwait(false);
        while (!await TryReceiveAsync(cancellationToken).ConfigureAwait(false) || !await TryCommitAsync(cancellationToken).ConfigureAwait(false))
        {
            await Task.Delay(RetryDelay, context.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryCommitAsync(CancellationToken cancellationToken)
    {
        await context.Replica.ReplicateAsync(term, cancellationToken).ConfigureAwait(false);
        ShardSet gained = move.Gathers ? ShardSet.Empty : move.Shards;
        await context.RecordAsync(storage, context.Held! with { Complete = context.Held.Complete.Union(gained) }, cancellationToken).ConfigureAwait(false);
        if (await Fence.TryCommitAsync(cancellationToken).ConfigureAwait(false))
        {
            return true;
        }

        HeldShards partial = context.Held with { Complete = context.Held.Complete.Except(gained) };
        await context.RecordAsync(storage, partial, cancellationToken).ConfigureAwait(false);
        return false;
    }

    // Returns false if the connection broke, or the fence timed out.
    private async Task<bool> TryReceiveAsync(CancellationToken cancellationToken)
    {
        await context.PushMapAsync(_source, context.Map.Version).ConfigureAwait(false);
        (long started, long minOffsetMs) = (context.Time.GetTimestamp(), long.MaxValue);
        using AsyncServerStreamingCall<TransferPart> call = context.ClientOf(_source).Transfer(_resume, cancellationToken: cancellationToken);
        try
        {
            await foreach (TransferPart part in call.ResponseStream.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                await ApplyAsync(part, cancellationToken).ConfigureAwait(false);
                if (part.IsLast)
                {
                    IEnumerable<StateRecord> receipts = part.Receipts.SelectMany(batch => StateCodec.Decode(batch.Span));
                    ReceiptRecords.Join(storage.Stored.State, receipts, hasOwnShards: context.Group.Owned.Count > 0);
                    return await Fence.StandsAsync(part.FencedVersion).ConfigureAwait(false);
                }

                if (!_hasBlocks && _resume.Log.Length > 0) // the WAL position is fixed, so a deletion is either in the blocks or replayed over them
                {
                    await new BlockMover(context).CopyAsync(move, cancellationToken).ConfigureAwait(false);
                    _hasBlocks = true;
                }

                // The offset between the two clocks includes the delay of the part, so its minimum stands for no delay.
                long offsetMs = (long)context.Time.GetElapsedTime(started).TotalMilliseconds - part.SentMs;
                minOffsetMs = Math.Min(minOffsetMs, offsetMs);
                if (_resume is { Log.Length: > 0, HasCopyFromNs: false })
                {
                    await Fence.FollowAsync(part.IsCaughtUp && offsetMs - minOffsetMs < MaxLagMs, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            string reason = CallFailure.Describe(_source.Url, failure);
            Report(failure.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unknown ? throw new PlacementException(reason) : reason);
        }

        return false;
    }

    private async Task ApplyAsync(TransferPart part, CancellationToken cancellationToken)
    {
        MoveSpace.Require(context, bytes: 0);
        if (!part.Samples.IsEmpty)
        {
            await AppendAsync(Samples.Parser.ParseFrom(LZ4Pickler.Unpickle(part.Samples.Span)), cancellationToken).ConfigureAwait(false);
        }

        if (part.Deletion is { } deletion)
        {
            await storage.DeleteStoredAsync([Messages.ToMatchers(deletion)], Messages.ToRange(deletion), Messages.ToShards(deletion), cancellationToken)
                .ConfigureAwait(false);
        }

        if (!part.State.IsEmpty)
        {
            storage.Stored.State.Write(StateCodec.Decode(part.State.Span));
            await context.Replica.ReplicateAsync(term, cancellationToken).ConfigureAwait(false); // a replica that lags leaves the in-sync set
        }

        _resume = part.Resume ?? _resume;
        _bytes += part.CalculateSize();
        Report(Fence.HasTimedOut ? "Its fence timed out." : "");
    }

    // Clients come first: the copy does not add to a flush that is under way, or to a heap at its limit.
    private async Task AppendAsync(Samples samples, CancellationToken cancellationToken)
    {
        EngineAppender appender = storage.Stored.Appender;
        while (true)
        {
            while (_resume.HasCopyFromNs && appender.IsFlushing)
            {
                await Task.Delay(FlushPollInterval, context.Time, cancellationToken).ConfigureAwait(false);
            }

            try
            {
                cancellationToken.ThrowIfCancellationRequested();
                _decoder.Read(samples, [.. PackedLabels.Read(samples.Series).Select(labels => (SeriesHandle?)Resolve(appender, labels.Span))]);
                _unreplicated += _decoder.Batch.Count;
                appender.Append(_decoder.Batch);
                break;
            }
            catch (UnavailableException busy)
            {
                MoveSpace.Require(context, bytes: 0);
                Report(busy.Message);
                await Task.Delay(RetryDelay, context.Time, cancellationToken).ConfigureAwait(false);
            }
        }

        if (_unreplicated >= MaxUnreplicatedSamples)
        {
            _unreplicated = 0;
            await appender.WaitAsync(_decoder.Batch, Durability.Always, cancellationToken).ConfigureAwait(false);
        }
    }

    private static SeriesHandle Resolve(EngineAppender appender, ReadOnlySpan<byte> labels) =>
        appender.Admission is { } admission && !appender.Contains(labels) && !admission.HasMemoryFor(labels.Length)
            ? throw admission.Reject()
            : appender.Resolve(labels);

    private void Report(string error) => report(new MoveProgress { Move = move.Id, Bytes = _bytes, Error = error });
}
