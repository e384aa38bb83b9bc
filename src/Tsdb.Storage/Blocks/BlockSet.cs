using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Blocks;

/// <summary>The blocks queries read. Safe for concurrent use: the list is replaced whole, under a lock, and readers hold the blocks they took.</summary>
/// <param name="fenced">Blocks that count and cannot be opened.</param>
internal sealed class BlockSet(params IEnumerable<FencedBlock> fenced) : IDisposable
{
    private readonly Lock _gate = new();
    private volatile FencedBlock[] _fenced = [.. fenced]; // replaced whole, under _gate
    private volatile ImmutableBlocks _blocks = new([]);
    private ImmutableArray<Block> _lost = []; // guarded by _gate: fenced since they were opened, and still open

    /// <summary>Told of a block whose index the disk cannot read any more; null for nobody.</summary>
    public Action<FencedBlock>? OnFenced { private get; init; }

    /// <summary>The blocks now, the one with the older writes first.</summary>
    public ImmutableArray<Block> All => _blocks.Items;

    /// <summary>The blocks that count and cannot be opened: readers do without them, and are told.</summary>
    public IReadOnlyList<FencedBlock> Fenced => _fenced;

    /// <summary>Tells a reader of the fenced blocks that may have samples of a range.</summary>
    /// <param name="range">The range.</param>
    /// <param name="notes">Where the reader is told; null for one who would not pass it on.</param>
    /// <exception cref="CorruptionException">There is a block to tell of, and nobody to tell.</exception>
    public void TellOfFenced(TimeRange range, ReadingNotes? notes)
    {
        foreach (FencedBlock block in _fenced)
        {
            if (block.Range.Overlaps(range))
            {
                block.Tell(notes);
            }
        }
    }

    /// <summary>Forgets fenced blocks that do not count any more.</summary>
    public void Forget(IReadOnlyCollection<FencedBlock> gone)
    {
        lock (_gate)
        {
            _fenced = [.. _fenced.Except(gone)];
            foreach (Block block in _lost.Where(block => gone.Any(fenced => fenced.Id == block.Meta.Id)))
            {
                block.Release();
            }

            _lost = [.. _lost.Where(block => _fenced.Any(fenced => fenced.Id == block.Meta.Id))];
        }
    }

    /// <summary>Moves some blocks to a set of their own. To be called before anybody reads.</summary>
    public BlockSet Split(Func<BlockMeta, bool> isMoved)
    {
        var other = new BlockSet(_fenced.Where(block => block.Meta is { } meta && isMoved(meta))) { OnFenced = OnFenced };
        lock (_gate)
        {
            other.Add(_blocks.Items.Where(block => isMoved(block.Meta)));
            _fenced = [.. _fenced.Except(other._fenced)];
            _blocks = new ImmutableBlocks([.. _blocks.Items.Where(block => !isMoved(block.Meta))]);
        }

        return other;
    }

    /// <summary>Shows further blocks to readers. The set takes over the caller's reference to each.</summary>
    public void Add(IEnumerable<Block> added)
    {
        lock (_gate)
        {
            _blocks = new ImmutableBlocks([.. _blocks.Items.Concat(added).OrderBy(block => block.Meta.MaxSequence)]);
        }
    }

    /// <summary>Shows blocks to readers in the place of others, at once, and deletes each of these when its last reader is done.</summary>
    /// <param name="removed">The blocks that go.</param>
    /// <param name="added">The blocks that come; the set takes over the caller's reference to each.</param>
    public void Replace(IReadOnlyCollection<Block> removed, IReadOnlyCollection<Block> added)
    {
        lock (_gate)
        {
            _blocks = new ImmutableBlocks([.. _blocks.Items.Where(block => !removed.Contains(block)).Concat(added).OrderBy(block => block.Meta.MaxSequence)]);
            _fenced = [.. _fenced.Where(fenced => !removed.Any(block => block.Meta.Id == fenced.Id))];
            _lost = _lost.RemoveRange(removed);
        }

        foreach (Block block in removed)
        {
            block.Delete();
        }
    }

    /// <summary>
    /// Holds the blocks whose time range overlaps another; the caller releases each. Those whose index cannot be read any more are fenced before.
    /// </summary>
    public void Hold(TimeRange range, List<Block> held)
    {
        while (!TryHold(_blocks.Items, range, held))
        {
            // A block was deleted or fenced between reading the list and holding it; there is a newer list by now.
            held.ForEach(block => block.Release());
            held.Clear();
        }
    }

    /// <summary>Closes every block once its last reader is done.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            foreach (Block block in _blocks.Items.Concat(_lost))
            {
                block.Release();
            }

            _blocks = new ImmutableBlocks([]);
            _lost = [];
        }
    }

    private bool TryHold(ImmutableArray<Block> blocks, TimeRange range, List<Block> held)
    {
        foreach (Block block in blocks)
        {
            if (!block.Meta.Range.Overlaps(range))
            {
                continue;
            }

            if (!block.TryAcquire())
            {
                return false;
            }

            held.Add(block);
            if (block.IndexDamage is { } damage)
            {
                Fence(block, damage);
                return false;
            }
        }

        return true;
    }

    /// <summary>Excludes a block from reads because its index or metadata is corrupt. Does nothing if the set no longer has it.</summary>
    public void Fence(Block block, CorruptionException damage)
    {
        var fenced = new FencedBlock(block.Meta.Id, block.Meta, damage);
        lock (_gate)
        {
            if (!_blocks.Items.Contains(block))
            {
                return; // by another reader
            }

            _fenced = [.. _fenced, fenced];
            _blocks = new ImmutableBlocks(_blocks.Items.Remove(block));
            _lost = _lost.Add(block);
        }

        OnFenced?.Invoke(fenced);
    }

    // A reference, so that the field can be volatile.
    private sealed record ImmutableBlocks(ImmutableArray<Block> Items);
}
