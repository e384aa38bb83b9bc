using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Storage;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering;

namespace Tsdb.Cluster.Moves;

/// <summary>Serves the moves from this node's group, and retains their WAL and tiered blocks across broken connections. Thread-safe.</summary>
/// <param name="context">This member.</param>
internal sealed class MoveSource(GroupContext context) : IDisposable
{
    private readonly Lock _gate = new();
    private (uint Move, IReadOnlyList<IDisposable> Holds) _retained = (0, []);
    private Start? _start; // of that move

    /// <summary>Streams a move from the point that the request names to its fence.</summary>
    /// <exception cref="UnavailableException">This node is not the source's serving primary. The destination retries.</exception>
    /// <exception cref="TsdbException">The move cannot continue.</exception>
    public Task TransferAsync(TransferRequest request, Func<TransferPart, Task> send, CancellationToken cancellationToken) => context.Storage.RunAsync(
        async (storage, stop) =>
        {
            GroupView group = context.Group;
            if (context.TermIn(group) is not { } term || group.Map.FindMove(request.Move) is not { IsActive: true } move || move.From != group.Number)
            {
                throw new UnavailableException("This node is not serving as the primary of the move's source.", TimeSpan.FromSeconds(1));
            }

            storage.Stored.Incarnations.ThrowIfForeign();
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop, term.Ended);
            try
            {
                string log = context.Replica.Role.OwnWalId(context.Node.Identity.Id);
                TransferRequest from = context.FindLack(group, move.Shards) is { } lack ? throw new PlacementException(lack)
                    : request.Log.Length == 0 ? await BeginAsync(storage, move, log, request.Tier, ended.Token).ConfigureAwait(false)
                    : request.Log == log ? request
                    : throw new PlacementException("The primary of the source has started a new term.");

                // A source that has restarted since the start copies all samples, including those that it has passed on.
                ISeriesSource stored = StartOf(move.Id)?.References?.Rest ?? storage.Stored.Series.Retained;
                await new MoveSender(context, storage, term, move, stored, send).RunAsync(from, ended.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                throw new PlacementException("The term of the source's primary has ended.");
            }
            catch (WalGoneException gone)
            {
                await storage.FlushAsync(stop).ConfigureAwait(false); // so that the next attempt does not read a corrupt record again
                throw new PlacementException($"The source cannot send its WAL: {gone.Message}.");
            }
        },
        cancellationToken);

    /// <summary>Returns the metadata of the tiered blocks that a move passes on instead of their samples.</summary>
    /// <exception cref="PlacementException">It is not known which these are.</exception>
    public IReadOnlyList<byte[]> ReferencesOf(uint move) =>
        (StartOf(move) ?? throw new PlacementException("The primary of the source has restarted.")).References?.Metas ?? [];

    /// <summary>Releases everything.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Retain(0, []);
        }
    }

    /// <summary>Releases the WAL of a move that is over. Call with each new map.</summary>
    public void Release()
    {
        lock (_gate)
        {
            if (context.Map.FindMove(_retained.Move) is not { IsActive: true })
            {
                Retain(0, []);
            }
        }
    }

    // The copy needs no snapshot: replaying the WAL from an earlier position over a later state gives the final state.
    private async Task<TransferRequest> BeginAsync(StorageEngine storage, ShardMove move, string log, string tier, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_retained.Move < move.Id)
            {
                Retain(move.Id, storage.Log.Hold(from: null));
            }
        }

        Release(); // it may have ended meanwhile
        IEnumerable<Place> places = (await storage.Log.CutAsync(cancellationToken).ConfigureAwait(false)).Select(Messages.ToMessage);

        // After the cut, so that every deletion is in the references or in the WAL.
        TierReferences? references = !move.Gathers && storage.Tiering is { } tiering && tiering.Tier.Store.Address == tier
            ? await DedicatedThread.RunAsync(() => tiering.Transfer.Hold(context.Map.SeriesOf(move))).ConfigureAwait(false)
            : null;
        var start = new Start(new TransferRequest { Move = move.Id, Log = log, Places = { places }, CopyFromNs = long.MinValue }, references);
        lock (_gate)
        {
            // Every connection of the move must omit the same blocks, so the first start stays.
            Start? first = _retained.Move == move.Id ? _start ??= start : null;
            if (!ReferenceEquals(first, start))
            {
                references?.Dispose();
            }

            return first?.From.Log == log ? first.From : throw new PlacementException("The move was aborted, or the source has started a new term.");
        }
    }

    private Start? StartOf(uint move)
    {
        lock (_gate)
        {
            return _retained.Move == move ? _start : null;
        }
    }

    private void Retain(uint move, IReadOnlyList<IDisposable> holds)
    {
        foreach (IDisposable hold in _retained.Holds)
        {
            hold.Dispose();
        }

        _start?.References?.Dispose();
        (_retained, _start) = ((move, holds), null);
    }

    private sealed record Start(TransferRequest From, TierReferences? References);
}
