using System.Runtime.CompilerServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Rollups;

/// <summary>The rollups of a data folder, and the rules they are made by. Safe for concurrent use.</summary>
/// <param name="rules">The rules, as the settings have them.</param>
/// <param name="blocks">The blocks of rollups. Owned.</param>
/// <param name="deletions">Says which samples are deleted, and of a block of rollups which rollups have such samples.</param>
internal sealed class RollupSet(IReadOnlyList<RollupRule> rules, BlockSet blocks, SampleMasks deletions) : IDisposable
{
    private readonly ConditionalWeakTable<Block, KnownWrites> _known = [];

    /// <summary>The rules.</summary>
    public IReadOnlyList<RollupRule> Rules => rules;

    /// <summary>The blocks of rollups, of all resolutions.</summary>
    public BlockSet Blocks => blocks;

    /// <summary>Hides deleted samples, and rollups of them; of what is too old, only what a tenant may not keep in any form.</summary>
    public SampleMasks Deletions => deletions;

    /// <summary>The last write that rollups know of a day, as far as a rule goes; the first of all for none.</summary>
    /// <param name="rollups">The blocks of the rule's resolution, those with later writes last; held by the caller.</param>
    /// <param name="rule">The rule's name.</param>
    /// <param name="day">The day.</param>
    public SequenceNumber LastKnown(IReadOnlyList<Block> rollups, string rule, long day)
    {
        for (int i = rollups.Count - 1; i >= 0; i--)
        {
            if (_known.GetValue(rollups[i], KnownWrites.Of).LastOf(rule, day) is { } last)
            {
                return last;
            }
        }

        return default;
    }

    /// <summary>Says whether a series that matches may have rollups of the time selected.</summary>
    public bool HasAny(SeriesSelection selection)
    {
        var held = new List<Block>();
        blocks.Hold(selection.Range with { MinTimeNs = Timestamps.AddSaturating(selection.Range.MinTimeNs, -Days.LengthNs) }, held);
        try
        {
            var rows = new PostingBuffer();
            return held.Exists(block =>
            {
                SeriesSelector.Select(block, [.. selection.Matchers, RollupLabel.First], rows);
                ShardFilter.Apply(new RollupIndex(block), selection.Shards, rows);
                return rows.Count > 0;
            });
        }
        finally
        {
            held.ForEach(block => block.Release());
        }
    }

    /// <summary>Says whether rollups of a length are made for other tenants alone.</summary>
    public bool AreOfOthers(long resolutionNs, TenantId tenant) =>
        rules.Where(rule => rule.ResolutionNs == resolutionNs).ToArray() is { Length: > 0 } making && making.All(rule => (rule.Tenant ?? tenant) != tenant);

    /// <summary>Says whether there are rollups of a day, by whatever rule.</summary>
    public bool Has(IReadOnlyList<Block> rollups, long day)
    {
        foreach (Block block in rollups)
        {
            if (_known.GetValue(block, KnownWrites.Of).Has(day))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The blocks whose every rollup is older than its resolution is kept; one that no rule names is kept for ever.</summary>
    public IReadOnlyList<BlockMeta> Expired(IEnumerable<BlockMeta> rollups, TimeProvider time)
    {
        long nowNs = Timestamps.FromDateTimeOffset(time.GetUtcNow());
        return [.. rollups.Where(block => rules.Where(rule => rule.ResolutionNs == block.RollupNs).ToArray() is { Length: > 0 } kept
            && kept.All(rule => rule.Retention is { } span && block.Range.MaxTimeNs + block.RollupNs < nowNs - (span.Ticks * 100)))];
    }

    /// <inheritdoc/>
    public void Dispose() => blocks.Dispose();
}
