using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Selecting;

/// <summary>The memtables and blocks of one moment, which it holds, with the means to hide what the active memtables have gained since.</summary>
internal sealed class ReadPoint : IReadPoint
{
    private readonly List<Block> _blocks = [];
    private bool _isDisposed;

    // The order is that of SourceSnapshot.Take. The memtables are watched before the epoch ends, so they log every batch of a later one.
    private ReadPoint(Shard[] shards, BlockSet blocks, WriteEpochs epochs)
    {
        Memtables = Array.ConvertAll(shards, HeldMemtables.Hold);
        Later = Array.ConvertAll(Memtables, held => new LaterSamples(held[^1]));
        Epoch = epochs.Advance();
        Array.ForEach(Later, later => later.FirstEpoch = Epoch);
        Series = Array.ConvertAll(shards, shard => shard.Series);
        blocks.Hold(TimeRange.All, _blocks);
    }

    /// <summary>It sees the batches of the epochs before this one.</summary>
    public long Epoch { get; }

    /// <summary>By shard, oldest first.</summary>
    public List<ShardMemtable>[] Memtables { get; }

    /// <summary>By shard; reads its last memtable.</summary>
    public LaterSamples[] Later { get; }

    /// <summary>By shard.</summary>
    public SeriesTable[] Series { get; }

    /// <summary>Oldest writes first.</summary>
    public IReadOnlyList<Block> Blocks => _blocks;

    /// <summary>Returns the present moment. Waits for the batches that are being applied, but never for the disk.</summary>
    public static ReadPoint Take(Shard[] shards, BlockSet blocks, WriteEpochs epochs)
    {
        while (true)
        {
            // After a rotation, an earlier batch may be in a memtable that is not held, or a later one in a block.
            var point = new ReadPoint(shards, blocks, epochs);
            if (Array.TrueForAll(shards, shard => shard.Memtables.Active == point.Memtables[shard.Index][^1]))
            {
                return point;
            }

            point.Dispose();
        }
    }

    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        Array.ForEach(Later, later => later.Release());
        Array.ForEach(Memtables, held => held.ForEach(memtable => memtable.Release()));
        _blocks.ForEach(block => block.Release());
    }
}
