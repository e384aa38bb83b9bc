using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Blocks;

/// <summary>
/// The blocks visible to queries. Safe for concurrent use: the list is copy-on-write under a lock, and readers hold references to their blocks.
/// </summary>
/// <param name="excluded">Live blocks that cannot be opened.</param>
internal sealed class BlockSet(params IEnumerable<ExcludedBlock> excluded) : IDisposable
{
    private readonly Lock _gate = new();
    private volatile ExcludedBlock[] _excluded = [.. excluded]; // replaced whole, under _gate
    private volatile ImmutableBlocks _blocks = new([]);
    private ImmutableArray<Block> _lost = []; // guarded by _gate: excluded from reads, but still open

    /// <summary>Called when a block's index becomes unreadable.</summary>
    public Action<ExcludedBlock>? OnExcluded { private get; init; }

    /// <summary>Called with the range of each block that was replaced, removed or excluded. A flush only moves samples, so it is not reported.</summary>
    public Action<TimeRange>? OnChanged { private get; set; }

    /// <summary>The current blocks, in ascending order of their last sequence number.</summary>
    public ImmutableArray<Block> All => _blocks.Items;

    /// <summary>Live blocks that cannot be opened. Reads of their times fail, or skip them with a warning.</summary>
    public IReadOnlyList<ExcludedBlock> Excluded => _excluded;

    /// <summary>The warning for every read while samples of unknown times are lost; null otherwise.</summary>
    public string? LossWarning { get; set; }

    /// <summary>The times that the writes of a lost WAL segment presumably had. A query of them needs corrupt data.</summary>
    public TimeRange? LostRange { private get; set; }

    /// <summary>Adds a warning for each excluded block that may have samples in a range.</summary>
    /// <param name="range">The range.</param>
    /// <param name="notes">Receives the warnings; null if the caller cannot report them.</param>
    /// <exception cref="CorruptionException">Such a block or the lost range overlaps, and the reader accepts only a complete result.</exception>
    public void WarnOfExcluded(TimeRange range, ReadingNotes? notes)
    {
        if (LostRange?.Overlaps(range) == true)
        {
            notes?.ReportLost(LossWarning!);
        }
        else if (LossWarning is { } warning)
        {
            notes?.Warn(warning);
        }

        foreach (ExcludedBlock block in _excluded)
        {
            if (block.Range.Overlaps(range))
            {
                block.Warn(notes);
            }
        }
    }

    /// <summary>Removes excluded blocks that are no longer live.</summary>
    public void RemoveExcluded(IReadOnlyCollection<ExcludedBlock> gone)
    {
        lock (_gate)
        {
            _excluded = [.. _excluded.Except(gone)];
            foreach (Block block in _lost.Where(block => gone.Any(excluded => excluded.Id == block.Meta.Id)))
            {
                block.Release();
            }

            _lost = [.. _lost.Where(block => _excluded.Any(excluded => excluded.Id == block.Meta.Id))];
        }
    }

    /// <summary>Moves the matching blocks to a new set. Must be called before any read.</summary>
    public BlockSet Split(Func<BlockMeta, bool> isMoved)
    {
        var other = new BlockSet(_excluded.Where(block => block.Meta is { } meta && isMoved(meta))) { OnExcluded = OnExcluded };
        lock (_gate)
        {
            other.Add(_blocks.Items.Where(block => isMoved(block.Meta)));
            _excluded = [.. _excluded.Except(other._excluded)];
            _blocks = new ImmutableBlocks([.. _blocks.Items.Where(block => !isMoved(block.Meta))]);
        }

        return other;
    }

    /// <summary>Makes blocks visible to readers. The set takes over the caller's reference to each.</summary>
    public void Add(IEnumerable<Block> added)
    {
        lock (_gate)
        {
            _blocks = new ImmutableBlocks([.. _blocks.Items.Concat(added).OrderBy(block => block.Meta.MaxSequence)]);
        }
    }

    /// <summary>Atomically replaces blocks. Each removed block is deleted when its last reader releases it.</summary>
    /// <param name="removed">The blocks to remove.</param>
    /// <param name="added">The blocks to add; the set takes over the caller's reference to each.</param>
    public void Replace(IReadOnlyCollection<Block> removed, IReadOnlyCollection<Block> added)
    {
        lock (_gate)
        {
            _blocks = new ImmutableBlocks([.. _blocks.Items.Where(block => !removed.Contains(block)).Concat(added).OrderBy(block => block.Meta.MaxSequence)]);
            _excluded = [.. _excluded.Where(excluded => !removed.Any(block => block.Meta.Id == excluded.Id))];
            _lost = _lost.RemoveRange(removed);
        }

        foreach (Block block in removed.Concat(added))
        {
            OnChanged?.Invoke(block.Meta.Range);
        }

        foreach (Block block in removed)
        {
            block.Delete();
        }
    }

    /// <summary>Puts a newly opened instance in the place of a repaired block, excluded or not. The set takes over the caller's reference.</summary>
    public void Reopen(Block repaired)
    {
        lock (_gate)
        {
            Block[] former = [.. _blocks.Items.Concat(_lost).Where(block => block.Meta.Id == repaired.Meta.Id)];
            _blocks = new ImmutableBlocks([.. _blocks.Items.Except(former).Append(repaired).OrderBy(block => block.Meta.MaxSequence)]);
            _excluded = [.. _excluded.Where(excluded => excluded.Id != repaired.Meta.Id)];
            _lost = _lost.RemoveRange(former);
            Array.ForEach(former, block => block.Release());
        }

        OnChanged?.Invoke(repaired.Meta.Range);
    }

    /// <summary>Acquires the blocks that overlap a range; the caller releases each. Blocks whose index has become unreadable are excluded first.</summary>
    public void Hold(TimeRange range, List<Block> held)
    {
        while (!TryHold(_blocks.Items, range, held))
        {
            // A block was deleted or excluded after the list was read; retry with the new list.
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
            if (block.IndexCorruption is { } corruption)
            {
                Exclude(block, corruption);
                return false;
            }
        }

        return true;
    }

    /// <summary>Excludes a block from reads because its index or metadata is corrupt. Does nothing if the set no longer has it.</summary>
    public void Exclude(Block block, CorruptionException corruption)
    {
        var excluded = new ExcludedBlock(block.Meta.Id, block.Meta, corruption);
        lock (_gate)
        {
            if (!_blocks.Items.Contains(block))
            {
                return; // already excluded by another reader
            }

            _excluded = [.. _excluded, excluded];
            _blocks = new ImmutableBlocks(_blocks.Items.Remove(block));
            _lost = _lost.Add(block);
        }

        OnChanged?.Invoke(block.Meta.Range);
        OnExcluded?.Invoke(excluded);
    }

    // A reference, so that the field can be volatile.
    private sealed record ImmutableBlocks(ImmutableArray<Block> Items);
}
