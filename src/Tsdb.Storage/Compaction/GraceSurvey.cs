using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Selecting;

namespace Tsdb.Storage.Compaction;

/// <summary>Measures the data that only a grace period keeps. It reads the indexes of blocks, and no chunks. Safe for concurrent use.</summary>
/// <param name="history">The limits.</param>
/// <param name="published">The blocks.</param>
/// <param name="shards">The memtables.</param>
/// <param name="deleted">The deleted samples, which are not counted.</param>
/// <param name="stored">Reads the samples regardless of retention.</param>
/// <param name="space">Measures what the size limit leaves to the blocks.</param>
internal sealed class GraceSurvey(
    RetentionHistory history, PublishedBlocks published, Shard[] shards, DeletedSamples deleted, EngineSeriesSource stored, SpaceBudget space)
{
    public RetentionGraceStatus Run()
    {
        (RemovalPolicy policy, DateTimeOffset now) = (history.Policy, history.Now);
        if (policy.Former.IsEmpty)
        {
            return RetentionGraceStatus.None;
        }

        string[] settings = [.. policy.Former.Select(former => former.Scope.Describe(history.NameOf)).Distinct()];
        RetentionGraceStatus total = SurveySize(policy) with { Settings = settings };
        foreach (BlockSet set in published.Sets)
        {
            var held = new List<Block>();
            set.Hold(TimeRange.All, held);
            try
            {
                List<Block> flushed = held.FindAll(block => !HasMemtable(block));
                flushed.ForEach(block => Add(block.Meta, horizons => CountExpired(block, horizons)));
                if (set == published.Samples)
                {
                    // A block that was flushed meanwhile is counted with the memtables.
                    Add(block: null, horizons => CountExpired(stored.Without([.. flushed, .. set.All.Where(added => added.Meta.Level > 0)]), horizons));
                }
            }
            finally
            {
                held.ForEach(block => block.Release());
            }
        }

        return total;

        // The hidden samples are counted first: the horizons move on meanwhile, and steady expiry must not appear as a difference.
        void Add(BlockMeta? block, Func<ExpiryHorizons, long> count)
        {
            int ended = policy.CountEnded(block, history.Grace, now);
            if (ended < policy.Former.Length && count(policy.Hidden) is > 0 and long hidden && count(policy.After(ended)) is var gone && gone < hidden)
            {
                DateTimeOffset deadline = history.Grace.EndOf(FirstToRelease(policy, ended, horizons => count(horizons) > gone), block, now);
                total = total with
                {
                    Samples = total.Samples + hidden - gone,
                    Bytes = total.Bytes + (block is null ? 0 : (long)((double)(hidden - gone) / block.SampleCount * block.SizeBytes)),
                    Deadline = total.Deadline < deadline ? total.Deadline : deadline,
                };
            }
        }
    }

    private RetentionGraceStatus SurveySize(RemovalPolicy policy)
    {
        if (policy.FormerSizes.MaxBy(size => size.Limit.MaxBytes) is not { } largest)
        {
            return RetentionGraceStatus.None;
        }

        BlockMeta[] kept = [.. Beyond(policy.Limits[largest.Scope]).Except(Beyond(largest.Limit))];
        DateTimeOffset? deadline = kept is [] ? null : history.Grace.EndOf(largest);
        return new RetentionGraceStatus(kept.Sum(block => block.SampleCount), kept.Sum(ExpiredBlocks.SizeOf), deadline, []);

        IReadOnlyList<BlockMeta> Beyond(RetentionLimit size) =>
            ExpiredBlocks.Beyond(space.BlockLimit(size.MaxBytes, isDiskFull: false), BlockExpiry.MetasOf(published));
    }

    // A binary search, because a changed default gives every tenant a former limit.
    private static FormerLimit FirstToRelease(RemovalPolicy policy, int first, Predicate<ExpiryHorizons> removesMore)
    {
        for (int last = policy.Former.Length - 1; first < last;)
        {
            int middle = (first + last) / 2;
            (first, last) = removesMore(policy.After(middle + 1)) ? (first, middle) : (middle + 1, last);
        }

        return policy.Former[first];
    }

    private static long CountExpired(EngineSeriesSource memtables, ExpiryHorizons horizons)
    {
        long count = 0;
        var selection = new SeriesSelection([], new TimeRange(long.MinValue, horizons.AllKeptFromNs)) { Notes = new ReadingNotes() };
        using ISeriesCursor cursor = memtables.Select(selection, CancellationToken.None);
        while (cursor.MoveNext())
        {
            long keptNs = horizons.OldestKeptNsOf(cursor.Labels);
            if (keptNs > long.MinValue)
            {
                count += cursor.Columns.ReadSamples().Count(sample => sample.TimestampNs < keptNs);
                while (cursor.MayHaveHistograms && cursor.Histograms.MoveNext() && cursor.Histograms.TimestampNs < keptNs)
                {
                    count++;
                }
            }
        }

        return count;
    }

    // A flush publishes its blocks before it releases the memtable.
    private bool HasMemtable(Block block) =>
        block.Meta.Level == 0 && shards.Any(shard => shard.Memtables.Frozen.Any(frozen => frozen.MaxSequence == block.Meta.MaxSequence));

    // Includes the deleted samples, which cancel out in a difference.
    private long CountExpired(Block block, ExpiryHorizons horizons)
    {
        try
        {
            return horizons.IsExpired(block.Meta) ? block.Meta.SampleCount
                : SampleMasks.Join(deleted.MaskOf(block), horizons.MaskOf(block)) is { } mask ? HiddenBlocks.Count(block, mask)
                : 0;
        }
        catch (CorruptionException)
        {
            return 0; // the next read excludes and reports the block
        }
    }
}
