using System.Collections.Immutable;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Manifests;

/// <summary>The live state of a data directory: the result of all MANIFEST edits. Immutable.</summary>
internal sealed record ManifestState
{
    /// <summary>The state of a new data directory.</summary>
    public static ManifestState Empty { get; } = new();

    /// <summary>The live blocks, sorted by id and thus oldest first.</summary>
    public ImmutableSortedSet<BlockId> Blocks { get; private init; } = [];

    /// <summary>The state of each shard that appeared in an edit, by index.</summary>
    public ImmutableSortedDictionary<int, ShardEdit> Shards { get; private init; } = ImmutableSortedDictionary<int, ShardEdit>.Empty;

    /// <summary>The last write recorded; the WAL may contain later ones.</summary>
    public SequenceNumber LastSequence { get; private init; }

    /// <summary>The shard count; 0 until one is recorded.</summary>
    public int ShardCount { get; private init; }

    /// <summary>The file's version, which tells what the directory may contain.</summary>
    public ManifestVersion Version { get; init; } = ManifestVersion.First;

    /// <summary>The first WAL segment that a shard still needs.</summary>
    public long FirstSegmentOf(int shard) => Shards.GetValueOrDefault(shard).FirstSegmentKept;

    /// <summary>The first slot of a shard that is free.</summary>
    public uint NextSlotOf(int shard) => Shards.GetValueOrDefault(shard).NextSlot;

    /// <summary>The state after an edit.</summary>
    /// <exception cref="ArgumentException">The edit adds a live block, or removes one that is not live.</exception>
    public ManifestState With(ManifestEdit edit)
    {
        ImmutableSortedSet<BlockId>.Builder blocks = Blocks.ToBuilder();
        foreach (BlockId removed in edit.Removed)
        {
            if (!blocks.Remove(removed))
            {
                throw new ArgumentException($"Block {removed} cannot be removed: the MANIFEST does not list it.", nameof(edit));
            }
        }

        foreach (BlockId added in edit.Added)
        {
            if (!blocks.Add(added))
            {
                throw new ArgumentException($"Block {added} cannot be added: the MANIFEST already lists it.", nameof(edit));
            }
        }

        return this with
        {
            Blocks = blocks.ToImmutable(),
            Shards = ShardsWith(edit),
            LastSequence = edit.LastSequence > LastSequence ? edit.LastSequence : LastSequence,
            ShardCount = edit.ShardCount > 0 ? edit.ShardCount : ShardCount,
            Version = edit.Version > Version ? edit.Version : Version,
        };
    }

    /// <summary>Returns a single edit that produces this state from an empty one.</summary>
    public ManifestEdit ToEdit() => new()
    {
        Added = [.. Blocks],
        Shards = [.. Shards.Values],
        LastSequence = LastSequence,
        ShardCount = ShardCount,
        Version = Version,
    };

    private ImmutableSortedDictionary<int, ShardEdit> ShardsWith(ManifestEdit edit)
    {
        ImmutableSortedDictionary<int, ShardEdit>.Builder shards = Shards.ToBuilder();
        foreach (ShardEdit change in edit.Shards)
        {
            ShardEdit known = shards.GetValueOrDefault(change.Shard);
            shards[change.Shard] = new ShardEdit(
                change.Shard, Math.Max(known.FirstSegmentKept, change.FirstSegmentKept), Math.Max(known.NextSlot, change.NextSlot));
        }

        if (edit.ShardCount > 0)
        {
            shards.RemoveRange(shards.Keys.Where(shard => shard >= edit.ShardCount).ToArray());
        }

        return shards.ToImmutable();
    }
}
