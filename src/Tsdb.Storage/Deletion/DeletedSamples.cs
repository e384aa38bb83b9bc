using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Deletion;

/// <summary>Masks deleted samples in blocks. Memtables need no mask, because deletions apply to them immediately. Thread-safe.</summary>
/// <remarks>Results are cached per block, so each tombstone is evaluated against a block once.</remarks>
/// <param name="tombstones">The tombstone store.</param>
internal sealed class DeletedSamples(TombstoneStore tombstones) : IDeletionOrigin
{
    private readonly ConditionalWeakTable<Block, BlockDeletions> _found = [];
    private readonly Lock _gate = new(); // held while a deletion is applied; taken inside the shard locks
    private long _begun; // the number of deletions; written under _gate

    /// <inheritdoc/>
    public IDeletionView Now()
    {
        lock (_gate)
        {
            return new View(this, _begun, tombstones.All);
        }
    }

    /// <summary>Runs all that makes a deletion visible. Each <see cref="IDeletionView"/> is from before or after it.</summary>
    public void Apply(Action deletion)
    {
        lock (_gate)
        {
            Interlocked.Increment(ref _begun);
            deletion();
        }
    }

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => In(block)?.Mask;

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;

    /// <summary>Returns the tombstones that hide samples of a block. The caller must hold the block.</summary>
    public IReadOnlyList<Tombstone> TombstonesOf(Block block) => In(block)?.Matching ?? [];

    /// <summary>Returns what is deleted of a block that the caller holds; null if no deletion can concern it.</summary>
    public BlockDeletions? In(Block block) => In(block, tombstones.All);

    private static SequenceNumber LastOf(ImmutableArray<Tombstone> all) => all.IsEmpty ? default : all[^1].Sequence;

    // The result may include later tombstones, which another reader has evaluated.
    private BlockDeletions? In(Block block, ImmutableArray<Tombstone> all)
    {
        SequenceNumber last = LastOf(all);
        if (last <= block.Meta.DeletionsThrough && block.Meta.Deletions.Count == 0)
        {
            return null;
        }

        BlockDeletions found = _found.GetValue(block, BlockDeletions.Of);
        if (found.Through < last)
        {
            found = found.With(all, block);
            _found.AddOrUpdate(block, found); // a concurrent update may be lost; it is recomputed on demand
        }

        return found;
    }

    // It keeps its tombstones, because the store drops those that no live block needs, while a reader may still hold a replaced block.
    private sealed class View(DeletedSamples owner, long begun, ImmutableArray<Tombstone> all) : IDeletionView
    {
        private ConcurrentDictionary<Block, BlockDeletions>? _earlier; // for the blocks whose cached mask has moved on

        // The barrier keeps this read from overtaking what the reader has done to announce itself.
        public bool IsLatest
        {
            get
            {
                Interlocked.MemoryBarrier();
                return Volatile.Read(ref owner._begun) == begun;
            }
        }

        public ISeriesMask? MaskOf(Block block)
        {
            BlockDeletions? found = owner.In(block, all);
            return found is { Matching: [.., var newest] } && newest.Sequence > LastOf(all)
                ? LazyInitializer.EnsureInitialized(ref _earlier).GetOrAdd(block, Evaluate).Mask
                : found?.Mask;
        }

        public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;

        private BlockDeletions Evaluate(Block block)
        {
            var own = BlockDeletions.Of(block);
            return own.Through < LastOf(all) ? own.With(all, block) : own;
        }
    }
}
