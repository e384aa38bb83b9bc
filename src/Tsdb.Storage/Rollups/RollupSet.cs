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

/// <summary>The rollup blocks and rules of a data directory. Safe for concurrent use.</summary>
/// <param name="rules">The configured rules.</param>
/// <param name="blocks">The rollup blocks; ownership is transferred.</param>
/// <param name="deletions">Masks deleted samples and the rollups that contain them.</param>
internal sealed class RollupSet(IReadOnlyList<RollupRule> rules, BlockSet blocks, SampleMasks deletions) : IDisposable
{
    private readonly ConditionalWeakTable<Block, RollupWatermarks> _watermarks = [];
    private long _hiddenAtNs;

    /// <summary>The rules.</summary>
    public IReadOnlyList<RollupRule> Rules { get; } = rules;

    /// <summary>The blocks of rollups, of all resolutions.</summary>
    public BlockSet Blocks => blocks;

    /// <summary>Masks deleted samples and their rollups. Expired data is masked only by tenant retention limits.</summary>
    public SampleMasks Deletions { get; } = deletions;

    /// <summary>The part of <see cref="Deletions"/> that no grace period keeps. Whatever writes rollups applies these masks.</summary>
    public SampleMasks Removable { get; init; } = deletions;

    /// <summary>The longest retention among the rules of each resolution; null for unlimited. A resolution without a rule is kept forever.</summary>
    public IReadOnlyDictionary<long, TimeSpan?> Periods { get; } = PeriodsOf(rules);

    /// <summary>Called when the hidden blocks have changed.</summary>
    public Action? OnHidden { private get; init; }

    /// <inheritdoc cref="Periods"/>
    public static Dictionary<long, TimeSpan?> PeriodsOf(IEnumerable<RollupRule> rules) => rules.GroupBy(rule => rule.ResolutionNs, rule => rule.Retention)
        .ToDictionary(periods => periods.Key, periods => periods.Contains(null) ? null : periods.Max());

    /// <summary>Returns a rule's watermark for a day: the last rolled-up write, or 0.</summary>
    /// <param name="rollups">The blocks of the rule's resolution, those with later writes last; held by the caller.</param>
    /// <param name="rule">The rule's name.</param>
    /// <param name="day">The day.</param>
    public SequenceNumber WatermarkOf(IReadOnlyList<Block> rollups, string rule, long day)
    {
        for (int i = rollups.Count - 1; i >= 0; i--)
        {
            if (_watermarks.GetValue(rollups[i], RollupWatermarks.Of).LastOf(rule, day) is { } last)
            {
                return last;
            }
        }

        return default;
    }

    /// <summary>Returns true if a matching series may have rollups in the selected range.</summary>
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

    /// <summary>Returns true if all rules of a resolution belong to other tenants.</summary>
    public bool BelongsToOtherTenants(long resolutionNs, TenantId tenant) =>
        Rules.Where(rule => rule.ResolutionNs == resolutionNs).ToArray() is { Length: > 0 } matching && matching.All(rule => (rule.Tenant ?? tenant) != tenant);

    /// <summary>Returns true if a day is rolled up by any rule.</summary>
    public bool Has(IReadOnlyList<Block> rollups, long day)
    {
        foreach (Block block in rollups)
        {
            if (_watermarks.GetValue(block, RollupWatermarks.Of).Has(day))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns true if all rollups of a block are older than a period.</summary>
    public static bool IsExpired(BlockMeta block, TimeSpan kept, long nowNs) => block.Range.MaxTimeNs + block.RollupNs < nowNs - (kept.Ticks * 100);

    /// <summary>Returns true if a block had expired at the last <see cref="HideExpired"/>. It may remain stored for a grace period.</summary>
    public bool IsHidden(Block block) =>
        Periods.GetValueOrDefault(block.Meta.RollupNs) is { } kept && IsExpired(block.Meta, kept, Volatile.Read(ref _hiddenAtNs));

    /// <summary>Hides the blocks that have expired from reads. Used at startup, then only by the thread that removes blocks.</summary>
    public void HideExpired(TimeProvider clock)
    {
        int hidden = blocks.All.Count(IsHidden);
        Volatile.Write(ref _hiddenAtNs, Timestamps.FromDateTimeOffset(clock.GetUtcNow()));
        if (blocks.All.Count(IsHidden) != hidden)
        {
            OnHidden?.Invoke();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => blocks.Dispose();
}
