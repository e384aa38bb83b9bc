using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>The metadata of a block, stored in its <c>meta.json</c>.</summary>
internal sealed record BlockMeta
{
    /// <summary>The version of blocks without sealed chunks, as flushes write them.</summary>
    public const int FirstFormatVersion = 1;

    /// <summary>The version of blocks with sealed chunks, as compaction writes them.</summary>
    public const int SealedFormatVersion = 2;

    /// <summary>The version of blocks of rollups.</summary>
    public const int RollupFormatVersion = 3;

    /// <summary>The version of blocks with columnar histograms.</summary>
    public const int HistogramFormatVersion = 5;

    /// <summary>The version of blocks that are or were tiered.</summary>
    public const int TieredFormatVersion = 6;

    /// <summary>The version of blocks with dictionary chunks, tiered or not.</summary>
    public const int DictionaryFormatVersion = 7;

    /// <summary>The version of blocks with packs or shadowed integers, tiered or not.</summary>
    public const int PackedFormatVersion = 8;

    /// <summary>The newest version that this release reads.</summary>
    public const int CurrentFormatVersion = PackedFormatVersion;

    /// <summary>The block's id, also its directory name.</summary>
    public required BlockId Id { get; init; }

    /// <summary>The id in the headers of its data files. It differs from <see cref="Id"/> if they were written for another block.</summary>
    public BlockId FilesId
    {
        get => field == default ? Id : field;
        init;
    }

    /// <summary>The version of the format its files are in.</summary>
    public int FormatVersion { get; init; } = FirstFormatVersion;

    public required TenantId Tenant { get; init; }

    /// <summary>0 for a flushed block; for a compacted block, one more than the level of its inputs.</summary>
    public required int Level { get; init; }

    /// <summary>The first and the last sample's timestamp.</summary>
    public required TimeRange Range { get; init; }

    /// <summary>The first write with samples in the block.</summary>
    public required SequenceNumber MinSequence { get; init; }

    /// <summary>The last write with samples in the block.</summary>
    public required SequenceNumber MaxSequence { get; init; }

    /// <summary>All deletions up to this sequence number have been applied to the block. At least <see cref="MaxSequence"/>.</summary>
    public SequenceNumber DeletionsThrough
    {
        get => field < MaxSequence ? MaxSequence : field;
        init;
    }

    /// <summary>The inputs of the compaction that wrote this block and possibly others; empty for a flushed block. Used when the MANIFEST is corrupt.</summary>
    public IReadOnlyList<BlockId> Replaces { get; init; } = [];

    /// <summary>The number of series.</summary>
    public required int SeriesCount { get; init; }

    /// <summary>The number of chunks.</summary>
    public required int ChunkCount { get; init; }

    /// <summary>The number of samples.</summary>
    public required long SampleCount { get; init; }

    /// <summary>The rollup interval of a rollup block; 0 for a block of raw samples.</summary>
    public long RollupNs { get; init; }

    /// <summary>The names of the rules by which this block's samples have been completely rolled up.</summary>
    public IReadOnlyList<string> RolledUp { get; init; } = [];

    /// <summary>Where its chunks are if it is tiered; null if <c>chunks.dat</c> is local.</summary>
    public TierLocation? Tier { get; init; }

    /// <summary>Deletions that came with the block from another shard group. They apply to it whatever their sequence numbers.</summary>
    public IReadOnlyList<Tombstone> Deletions { get; init; } = [];

    /// <summary>The part of <see cref="SizeBytes"/> that belonged to other shard groups when the block came from one of them.</summary>
    public long ForeignBytes { get; init; }

    /// <summary>The digest of <c>chunks.dat</c>.</summary>
    public required FileDigest Chunks { get; init; }

    /// <summary>The digest of <c>index.dat</c>.</summary>
    public required FileDigest Index { get; init; }

    /// <summary>Bytes of both data files.</summary>
    public long SizeBytes => Chunks.LengthBytes + Index.LengthBytes;

    /// <summary>The part of <see cref="SizeBytes"/> that is on the local disk.</summary>
    public long LocalBytes => Tier is null ? SizeBytes : Index.LengthBytes;

    /// <summary>Returns the metadata of a new block that shares this block's data files and replaces it.</summary>
    public BlockMeta Successor(BlockId id) =>
        this with { Id = id, FilesId = FilesId, FormatVersion = Math.Max(FormatVersion, TieredFormatVersion), Replaces = [Id] };
}
