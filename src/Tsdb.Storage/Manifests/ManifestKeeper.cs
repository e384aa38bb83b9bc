using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Manifests;

/// <summary>Records in the MANIFEST which blocks count and which log segments are still needed. Safe for concurrent use.</summary>
/// <param name="manifest">The open MANIFEST, owned from now on.</param>
/// <param name="tombstones">The deletions: those that blocks may leave out are recorded before the blocks count.</param>
internal sealed class ManifestKeeper(Manifest manifest, TombstoneStore tombstones) : IDisposable
{
    private readonly Lock _gate = new();
    private volatile bool _hasTenants = manifest.State.HasTenants;

    /// <summary>What the MANIFEST says now.</summary>
    public ManifestState State
    {
        get
        {
            lock (_gate)
            {
                return manifest.State;
            }
        }
    }

    /// <summary>Records that a memtable's samples are in blocks and that the log before a segment is not needed for them any more.</summary>
    public void CommitFlush(int shard, long firstSegmentKept, uint nextSlot, IReadOnlyCollection<Block> blocks) => Commit(new ManifestEdit
    {
        Added = [.. blocks.Select(block => block.Meta.Id)],
        LastSequence = blocks.Count == 0 ? default : blocks.Max(block => block.Meta.MaxSequence),
        Shards = [new ShardEdit(shard, firstSegmentKept, nextSlot)],
    });

    /// <summary>Records that blocks do not count any more and others do in their place, both at once.</summary>
    public void CommitReplacement(IReadOnlyList<BlockId> removed, IReadOnlyCollection<Block> added) => Commit(new ManifestEdit
    {
        Removed = removed,
        Added = [.. added.Select(block => block.Meta.Id)],
    });

    /// <summary>Records that the folder has tenants, unless that is known.</summary>
    /// <exception cref="UnavailableException">The disk refuses.</exception>
    public void AdmitTenants()
    {
        try
        {
            if (!_hasTenants)
            {
                Commit(new ManifestEdit { HasTenants = true });
                _hasTenants = true;
            }
        }
        catch (IOException failure)
        {
            throw new UnavailableException($"The MANIFEST cannot be written: {failure.Message}", TimeSpan.FromSeconds(5), failure);
        }
    }

    /// <summary>Records an edit; it is on disk when this returns.</summary>
    public void Commit(ManifestEdit edit)
    {
        tombstones.Record();
        lock (_gate)
        {
            manifest.Append(edit);
        }
    }

    /// <summary>
    /// Runs something while no edit can be recorded: the log segments that the MANIFEST needs stay where they are meanwhile, and so do the blocks it names,
    /// unless readers do not see them any more.
    /// </summary>
    public T WhileUnchanged<T>(Func<ManifestState, T> action)
    {
        tombstones.Record(); // a snapshot copies the file, which must hold every deletion that has taken effect
        lock (_gate)
        {
            return action(manifest.State);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => manifest.Dispose();
}
