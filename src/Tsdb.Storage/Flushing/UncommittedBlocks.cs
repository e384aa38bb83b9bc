using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Flushing;

/// <summary>Blocks that were written but whose MANIFEST commit failed. The retry commits them instead of rewriting them.</summary>
/// <remarks>Their directories are never deleted, because the failed edit may still have reached the disk. Used only by the flush loop.</remarks>
internal sealed class UncommittedBlocks : IDisposable
{
    private readonly Dictionary<FrozenMemtable, IReadOnlyList<Block>> _blocks = [];

    /// <summary>Returns the blocks of a memtable, writing them unless an earlier attempt did.</summary>
    public IReadOnlyList<Block> GetOrWrite(FrozenMemtable frozen, Func<IReadOnlyList<Block>> write)
    {
        if (!_blocks.TryGetValue(frozen, out IReadOnlyList<Block>? blocks))
        {
            _blocks.Add(frozen, blocks = write());
        }

        return blocks;
    }

    /// <summary>Transfers ownership of a memtable's committed blocks to the caller.</summary>
    public void Remove(FrozenMemtable frozen) => _blocks.Remove(frozen);

    /// <summary>Closes the uncommitted blocks.</summary>
    public void Dispose()
    {
        foreach (Block block in _blocks.Values.SelectMany(blocks => blocks))
        {
            block.Release();
        }

        _blocks.Clear();
    }
}
