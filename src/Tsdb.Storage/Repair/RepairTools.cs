using Tsdb.Storage.Compaction;
using Tsdb.Storage.Flushing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Repair;

/// <summary>The storage side of anti-entropy between the replicas of a database. Safe for concurrent use.</summary>
internal sealed class RepairTools
{
    /// <summary>Creates the tools from the parts of an open engine.</summary>
    public RepairTools(
        PublishedBlocks published, Shard[] shards, SampleMasks masks, FlushWorker flushing, CompactionWorker compaction, ContentDigester digester,
        TombstoneStore tombstones, Func<CorruptionDetector, BackgroundScrub?> createScrub)
    {
        Digester = digester;
        Detector = new CorruptionDetector(published);
        Scrub = createScrub(Detector);
        Extractor = new BlockExtractor(published, shards, flushing, masks, Detector);
        Healer = new BlockHealer(published, compaction, Detector);
        Rollups = new RollupTransfer(published, compaction, tombstones);
    }

    /// <summary>Finds corrupt blocks.</summary>
    public CorruptionDetector Detector { get; }

    /// <summary>Verifies and repairs blocks in the background; null if that is off.</summary>
    public BackgroundScrub? Scrub { get; }

    /// <summary>Extracts data for a peer.</summary>
    public BlockExtractor Extractor { get; }

    /// <summary>Replaces corrupt blocks using data from a peer.</summary>
    public BlockHealer Healer { get; }

    /// <summary>Copies the rollups of virtual shards that move.</summary>
    public RollupTransfer Rollups { get; }

    /// <summary>Hashes the samples, to compare replicas.</summary>
    public ContentDigester Digester { get; }
}
