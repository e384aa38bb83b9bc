using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Masking;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Retention;

/// <summary>The only source of what retention may remove: the last logged decision. As a mask origin, it masks that data. Safe for concurrent use.</summary>
/// <remarks>
/// A decision covers only the writes before it, since later ones may be backfill under a longer retention. That boundary is a local sequence number and is not
/// stored, so a decision from before startup removes nothing.
/// </remarks>
/// <param name="state">Holds the decision.</param>
/// <param name="sequence">Numbers the local writes.</param>
/// <param name="history">Voids a decision when a limit is extended.</param>
/// <param name="hold">Keeps the samples that wait for their rollups.</param>
internal sealed class LoggedRetention(StateLog state, SequenceCounter sequence, RetentionHistory history, RollupHold hold) : IMaskOrigin
{
    private volatile Adopted _adopted = new(RetentionDecision.None, default, 0);
    private (SequenceNumber Earlier, SequenceNumber Last) _heartbeats; // the last write at each; guarded by the state log's lock

    /// <summary>Masks only what may be removed together with its rollups.</summary>
    public IMaskOrigin WithRollups => new RollupOrigin(this);

    public RollupHold Hold => hold;

    /// <summary>The decision in force.</summary>
    public RetentionDecision Last => Covering(default);

    /// <summary>The size limit has removed no block that ends later, on any node. Unlike <see cref="Last"/>, it outlasts a restart.</summary>
    public long OversizeThroughNs => Math.Max(
        _adopted.Decision.OversizeThroughNs, FindHead() is { } head ? RetentionDecision.Read(head, []).OversizeThroughNs : long.MinValue);

    /// <summary>Adopts each decision that arrives from a primary from now on.</summary>
    public void Start() => state.Observe(StateKind.Retention, changes =>
    {
        if (changes.FirstOrDefault(record => record.Key.Length == 0) is { } head)
        {
            bool applies = head.Value is not null && _heartbeats.Earlier != default;
            RetentionDecision decision = applies ? RetentionDecision.Read(head.Value!, state.List(StateKind.Retention)) : RetentionDecision.None;
            Adopt(decision, _heartbeats.Earlier, history.Extensions);
        }
    });

    /// <summary>On a replica: records that it has applied the primary's WAL up to a heartbeat.</summary>
    /// <remarks>WAL shards have no common order. Only what arrived before the previous heartbeat is surely older than the next decision.</remarks>
    public void MarkCaughtUp()
    {
        lock (state.Gate)
        {
            _heartbeats = (_heartbeats.Last, sequence.Last);
        }
    }

    /// <summary>On the primary: logs a decision, and completes when the in-sync replicas have it.</summary>
    /// <exception cref="Model.Errors.UnavailableException">This node accepts no writes now.</exception>
    public ValueTask WriteAsync(RetentionDecision decision, CancellationToken cancellationToken)
    {
        lock (state.Gate)
        {
            _heartbeats = default;
            byte[]? previous = FindHead();
            state.Write([.. state.List(StateKind.Retention).Select(record => record.AsRemoval()), .. decision.HasLimits ? decision.ToRecords(previous) : []]);
        }

        return state.SaveAsync(StateKind.Retention, cancellationToken);
    }

    /// <summary>Puts a decision in force for the writes up to one, while <see cref="RetentionHistory.Extensions"/> has a value.</summary>
    public void Adopt(RetentionDecision decision, SequenceNumber through, int extensions) => _adopted = new Adopted(decision, through, extensions);

    /// <summary>Returns the decision that covers a write and all earlier ones.</summary>
    public RetentionDecision Covering(SequenceNumber write) =>
        _adopted is var adopted && write <= adopted.Through && adopted.Extensions == history.Extensions ? adopted.Decision : RetentionDecision.None;

    /// <summary>Returns what has expired in a block. Another decision gives another object.</summary>
    public ExpiryHorizons Of(BlockMeta block) => Covering(block.MaxSequence).Of(block);

    /// <summary>Returns the time before which all raw samples of a block may be removed.</summary>
    public long OldestKeptNs(BlockMeta block)
    {
        ExpiryHorizons horizons = Of(block);
        return Math.Min(horizons.OldestKeptNs, hold.FromNs(block, horizons));
    }

    /// <summary>Returns true if a whole block may be removed.</summary>
    public bool MayRemove(BlockMeta block) => block.RollupNs > 0 ? Of(block).IsExpired(block) : block.Range.MaxTimeNs < OldestKeptNs(block);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => Of(block.Meta).MaskOf(block, hold);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;

    private byte[]? FindHead() => state.Find(StateKind.Retention, RetentionDecision.Head.Tenant, []);

    private sealed record Adopted(RetentionDecision Decision, SequenceNumber Through, int Extensions);

    private sealed class RollupOrigin(LoggedRetention retention) : IMaskOrigin
    {
        public ISeriesMask? MaskOf(Block block) => retention.Of(block.Meta).WithRollups.Of(block);

        public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;
    }
}
