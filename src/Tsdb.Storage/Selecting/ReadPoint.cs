using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Masking;

namespace Tsdb.Storage.Selecting;

/// <summary>The memtables, blocks and deletions of one moment, which it holds, with the means to hide what the active memtables have gained since.</summary>
internal sealed class ReadPoint : IReadPoint
{
    private readonly List<Block> _blocks = [];
    private readonly List<Block> _rollups = [];
    private readonly IReadOnlyList<ExcludedBlock> _excluded;
    private bool _isDisposed;

    // Memtables are acquired before blocks. A flush publishes its block before it releases the memtable, so a sample that is flushed meanwhile is in at least
    // one of them; duplicates are merged. The series tables are captured in between: a series evicted by then has been flushed and is in the blocks, and a
    // series found only in memtables is still in its table. The memtables are watched before the epoch ends, so they log every batch of a later one.
    private ReadPoint(Shard[] shards, BlockSet blocks, SampleMasks masks, TimeRange range, BlockSet? rollups, WriteEpochs? epochs)
    {
        Deletions = masks.DeletionsNow();
        Memtables = Array.ConvertAll(shards, HeldMemtables.Hold);
        Views = Array.ConvertAll(Memtables, held => held.ConvertAll(memtable => new MemtableView(memtable, epochs is not null && memtable == held[^1])));
        if (epochs is not null)
        {
            Later = Array.ConvertAll(Views, views => views[^1].Later!);
            Epoch = epochs.Advance();
            Array.ForEach(Later, later => later.FirstEpoch = Epoch);
        }

        Series = Array.ConvertAll(shards, shard => shard.Series);
        _excluded = blocks.Excluded;
        blocks.Hold(range, _blocks);
        rollups?.Hold(TimeRange.All, _rollups);
    }

    /// <inheritdoc/>
    public bool PrecedesDeletion => Deletions is { IsLatest: false };

    /// <summary>The deletions that it sees.</summary>
    public IDeletionView? Deletions { get; }

    /// <summary>It sees the batches of the epochs before this one; 0 if it does not hide later writes.</summary>
    public long Epoch { get; }

    /// <summary>By shard, oldest first.</summary>
    public List<ShardMemtable>[] Memtables { get; }

    /// <summary>Reads and holds each of <see cref="Memtables"/>.</summary>
    public List<MemtableView>[] Views { get; }

    /// <summary>By shard, for its last memtable; empty if it does not hide later writes.</summary>
    public LaterSamples[] Later { get; } = [];

    /// <summary>By shard.</summary>
    public SeriesTable[] Series { get; }

    /// <summary>Oldest writes first.</summary>
    public IReadOnlyList<Block> Blocks => _blocks;

    /// <summary>The rollup blocks, oldest writes first.</summary>
    public IReadOnlyList<Block> Rollups => _rollups;

    /// <summary>Returns the present moment. Waits for a deletion or the batches that are being applied, but never for the disk.</summary>
    /// <param name="shards">The shards.</param>
    /// <param name="blocks">The published blocks.</param>
    /// <param name="masks">Has the deletions.</param>
    /// <param name="range">The times whose blocks are held.</param>
    /// <param name="rollups">The rollup blocks; null to hold none.</param>
    /// <param name="epochs">The epochs of writes; null to read the active memtables as they grow.</param>
    public static ReadPoint Take(Shard[] shards, BlockSet blocks, SampleMasks masks, TimeRange range, BlockSet? rollups = null, WriteEpochs? epochs = null)
    {
        while (true)
        {
            // After a rotation, an earlier batch may be in a memtable that is not held, or a later one in a block. A deletion that has begun meanwhile may
            // have changed a memtable before it was viewed.
            var point = new ReadPoint(shards, blocks, masks, range, rollups, epochs);
            if (!point.PrecedesDeletion && (epochs is null || Array.TrueForAll(shards, shard => shard.Memtables.Active == point.Memtables[shard.Index][^1])))
            {
                return point;
            }

            point.Dispose();
        }
    }

    /// <summary>Like <see cref="BlockSet.WarnOfExcluded"/>, for the blocks that it lacks even if they have been repaired since.</summary>
    public void WarnOfExcluded(TimeRange range, ReadingNotes? notes)
    {
        foreach (ExcludedBlock block in _excluded)
        {
            if (block.Range.Overlaps(range))
            {
                block.Warn(notes);
            }
        }
    }

    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        Array.ForEach(Views, views => views.ForEach(view => view.Release()));
        _blocks.ForEach(block => block.Release());
        _rollups.ForEach(block => block.Release());
    }
}
