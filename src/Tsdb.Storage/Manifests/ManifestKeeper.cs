using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Manifests;

/// <summary>Commits the live blocks and the needed WAL segments to the MANIFEST. Thread-safe.</summary>
/// <param name="manifest">The open MANIFEST; ownership is transferred.</param>
/// <param name="tombstones">Persisted before each commit, because new blocks may omit deleted samples.</param>
/// <param name="pending">Marks the blocks that an edit removes, and unmarks those that it has added.</param>
internal sealed class ManifestKeeper(Manifest manifest, TombstoneStore tombstones, PendingBlocks pending) : IDisposable
{
    private readonly Lock _gate = new();
    private volatile ManifestVersion _version = manifest.State.Version;

    /// <summary>The current state.</summary>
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

    /// <summary>Called before each <see cref="CommitReplacement"/>, while commits are blocked.</summary>
    public Action<BlockReplacement>? OnReplacing { private get; set; }

    /// <summary>Commits a memtable's blocks and the first WAL segment that is still needed.</summary>
    public void CommitFlush(int shard, long firstSegmentKept, uint nextSlot, IReadOnlyCollection<Block> blocks) => Commit(new ManifestEdit
    {
        Added = [.. blocks.Select(block => block.Meta.Id)],
        LastSequence = blocks.Count == 0 ? default : blocks.Max(block => block.Meta.MaxSequence),
        Shards = [new ShardEdit(shard, firstSegmentKept, nextSlot)],
    });

    /// <summary>Atomically replaces blocks with others.</summary>
    public void CommitReplacement(BlockReplacement replacement)
    {
        var edit = new ManifestEdit { Removed = replacement.Removed, Added = [.. replacement.Added.Select(block => block.Id)] };
        tombstones.Record();
        pending.Mark(edit.Removed);
        lock (_gate)
        {
            OnReplacing?.Invoke(replacement);
            manifest.Append(edit);
        }

        pending.Unmark(edit.Added);
    }

    /// <summary>Raises the version, unless it is already as high.</summary>
    /// <exception cref="UnavailableException">The disk write failed.</exception>
    public void Require(ManifestVersion version)
    {
        try
        {
            if (version > _version)
            {
                Commit(new ManifestEdit { Version = version });
                _version = State.Version;
            }
        }
        catch (IOException failure)
        {
            throw new UnavailableException($"The MANIFEST cannot be written: {failure.Message}", TimeSpan.FromSeconds(5), failure);
        }
    }

    /// <summary>Durably commits an edit.</summary>
    public void Commit(ManifestEdit edit)
    {
        tombstones.Record();
        lock (_gate)
        {
            manifest.Append(edit);
        }

        pending.Unmark(edit.Added);
    }

    /// <summary>
    /// Runs an action while commits are blocked. The WAL segments that the MANIFEST needs are not deleted meanwhile, nor are its blocks, unless they are no
    /// longer visible to readers.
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
