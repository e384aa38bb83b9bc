using System.Diagnostics.Metrics;
using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Statistics;

/// <summary>Aggregates the statistics of shards and blocks. Thread-safe.</summary>
/// <param name="shards">All shards.</param>
/// <param name="published">The blocks.</param>
/// <param name="tombstones">The deletions.</param>
/// <param name="deleted">Finds head series that have no samples left.</param>
/// <param name="shares">Apportions block bytes among tenants.</param>
internal sealed class StatisticsReader(Shard[] shards, PublishedBlocks published, TombstoneStore tombstones, DeletedSeries deleted, BlockShares shares)
{
    public required DeletedCounts DeletedCounts { get; init; }

    /// <summary>The size of the blocks, without what is in the storage tier.</summary>
    public long LocalBlockBytes => published.Sets.SelectMany(set => set.All).Sum(block => block.Meta.LocalBytes);

    /// <inheritdoc cref="StorageEngine.LocalBytes"/>
    public long LocalBytes => LocalBlockBytes + shards.SelectMany(shard => shard.Memtables.OldestFirst).Sum(memtable => (long)memtable.ArenaBytes);

    /// <inheritdoc cref="Shard.Appended"/>
    public (long Floats, long Others) Appended => (shards.Sum(shard => shard.Appended.Floats), shards.Sum(shard => shard.Appended.Others));

    /// <summary>The number of series that were ever added to the head of this data directory. Each took the next slot of its shard.</summary>
    public long CreatedSeries => shards.Sum(shard => (long)shard.Series.NextSlot);

    /// <summary>Computes a tenant's head cardinality, with lists of a limited length.</summary>
    public SeriesCardinality ReadCardinality(TenantId tenant, int limit, CancellationToken cancellationToken) =>
        CardinalityReader.Read(shards, tenant, deleted.Find(cancellationToken), limit, cancellationToken);

    /// <summary>Measures a tenant's series count and size, over both of its namespaces.</summary>
    public TenantSize Measure(TenantId tenant, CancellationToken cancellationToken) => new(
        SeriesNamespace.BothOf(tenant).Sum(space => shards.Sum(shard => (long)shard.Series.CountOf(space))) - DeletedCounts.Of(tenant),
        SeriesNamespace.BothOf(tenant).Sum(space => HeadChunks.Of(shards, space, withTimes: false, cancellationToken).SizeBytes) + shares.BytesOf(tenant));

    /// <summary>Reads the current statistics. The result is not an atomic snapshot.</summary>
    public StorageStatistics Read()
    {
        BlockSet blocks = published.Samples;
        BlockSet rollups = published.Rollups.Blocks;
        long series = 0, samples = 0, bytes = 0, minTimeNs = long.MaxValue, maxTimeNs = long.MinValue;
        int waiting = 0;
        foreach (Shard shard in shards)
        {
            MemtableSet memtables = shard.Memtables;
            series += shard.Series.Count;
            waiting += memtables.Frozen.Length;
            foreach (ShardMemtable memtable in memtables.OldestFirst)
            {
                samples += memtable.SampleCount;
                bytes += memtable.ArenaBytes;
                Widen(memtable.Range.MinTimeNs, memtable.Range.MaxTimeNs);
            }
        }

        long blockSamples = 0, blockBytes = 0, indexBytes = 0, memoryBytes = 0;
        foreach (Block block in blocks.All)
        {
            blockSamples += block.Meta.SampleCount;
            blockBytes += block.Meta.SizeBytes;
            indexBytes += block.Meta.Index.LengthBytes;
            memoryBytes += block.MemoryBytes;
            Widen(block.Meta.Range.MinTimeNs, block.Meta.Range.MaxTimeNs);
        }

        return new StorageStatistics(
            series, samples, bytes, blocks.All.Length, blockSamples, blockBytes, indexBytes, memoryBytes, waiting, minTimeNs, maxTimeNs,
            rollups.All.Length, rollups.All.Sum(block => block.Meta.SizeBytes))
        {
            Tombstones = tombstones.All.Length,
        };

        void Widen(long minNs, long maxNs)
        {
            minTimeNs = Math.Min(minTimeNs, minNs);
            maxTimeNs = Math.Max(maxTimeNs, maxNs);
        }
    }

    /// <summary>The number of known corrupt samples per affected block; 0 if the count is unknown.</summary>
    public IEnumerable<Measurement<long>> ReadCorruption() => published.Samples.All
        .Where(block => block.Corruption.IsFound)
        .Select(block => (block.Meta.Id, block.Corruption.SampleCount))
        .Concat(published.Samples.Excluded.Select(block => (block.Id, SampleCount: block.Meta?.SampleCount ?? 0)))
        .Select(corruption => new Measurement<long>(corruption.SampleCount, new KeyValuePair<string, object?>("block", corruption.Id.ToString())));
}
