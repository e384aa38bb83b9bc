using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Manifests;

/// <summary>An atomic change to the live state of a data directory.</summary>
internal sealed record ManifestEdit
{
    /// <summary>Blocks that become live; they must be complete and fsynced.</summary>
    public IReadOnlyList<BlockId> Added { get; init; } = [];

    /// <summary>Blocks that are no longer live.</summary>
    public IReadOnlyList<BlockId> Removed { get; init; } = [];

    /// <summary>Per-shard changes.</summary>
    public IReadOnlyList<ShardEdit> Shards { get; init; } = [];

    /// <summary>The last write known, if higher than before.</summary>
    public SequenceNumber LastSequence { get; init; }

    /// <summary>The new shard count; 0 leaves it unchanged. The state of shards beyond it is dropped.</summary>
    public int ShardCount { get; init; }

    /// <summary>The file's version from now on, if higher than before. Stored in its header, not in a record.</summary>
    public ManifestVersion Version { get; init; }
}
