using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Selecting;

/// <summary>
/// Chooses the rollup resolution for each day of a query: the coarsest that aligns with all window edges or, if the raw samples have expired, the best
/// available. Not thread-safe.
/// </summary>
internal sealed class RollupChoice
{
    private readonly RollupSet _set;
    private readonly RetentionPolicy _retention;
    private readonly SourceSnapshot _snapshot;
    private readonly long _edgeNs;
    private readonly long[] _days;
    private readonly long[] _oldestKeptNs; // by retention rule
    private readonly Dictionary<long, Block[]> _blocks; // by resolution
    private readonly long[] _aligned; // resolutions aligned with all windows, coarsest first
    private readonly long[] _best; // those, followed by the unaligned ones, finest first
    private readonly Dictionary<(int Retention, int Rules), RollupDays> _chosen = [];

    /// <summary>Inspects the rollup blocks of a snapshot.</summary>
    /// <param name="set">The rules.</param>
    /// <param name="retention">How long samples are kept.</param>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="range">The range covered by all windows; not empty.</param>
    /// <param name="edgeNs">A common divisor of all window edges.</param>
    /// <param name="tenant">The querying tenant. Resolutions used only by other tenants' rules are ignored.</param>
    public RollupChoice(RollupSet set, RetentionPolicy retention, SourceSnapshot snapshot, TimeRange range, long edgeNs, TenantId tenant)
    {
        _set = set;
        _retention = retention;
        _snapshot = snapshot;
        _edgeNs = edgeNs;
        _oldestKeptNs = retention.OldestKeptByRule();
        _blocks = snapshot.Rollups.GroupBy(block => block.Meta.RollupNs)
            .Where(group => !set.BelongsToOtherTenants(group.Key, tenant))
            .ToDictionary(group => group.Key, group => group.ToArray());
        _aligned = [.. _blocks.Keys.Where(resolutionNs => edgeNs % resolutionNs == 0).OrderDescending()];
        _best = [.. _aligned, .. _blocks.Keys.Except(_aligned).Order()];

        // A window shorter than the resolution reads the last rollup before its end.
        _days = [.. Days.In(range with { MinTimeNs = Timestamps.AddSaturating(range.MinTimeNs, _aligned.Length == _best.Length ? 0 : -_best[^1]) })];
        Resolutions = [
            .. _days.Select(day => FirstOf(IsExpired(day, _oldestKeptNs.Max()) ? _best : _aligned, day)).Where(resolutionNs => resolutionNs > 0).Distinct()];
    }

    /// <summary>The resolutions that may be read for any day; empty if only raw samples are read.</summary>
    public IReadOnlyList<long> Resolutions { get; }

    /// <summary>True if the raw samples of some days may have expired, leaving only rollups.</summary>
    public bool MayReplaceSamples => IsExpired(_days[0], _oldestKeptNs.Max());

    /// <summary>Returns true if window edges may fall inside intervals of this resolution.</summary>
    public bool IsUnaligned(long resolutionNs) => _edgeNs % resolutionNs != 0;

    /// <summary>Adds a note that rollups replace expired samples.</summary>
    public void NoteRollupUse(ReadingNotes? notes) => notes?.Inform(
        "some raw samples have expired: rollups of "
            + $"{string.Join(" and ", Resolutions.Select(resolutionNs => RollupRule.TextOf(TimeSpan.FromTicks(resolutionNs / 100))))} are used instead");

    /// <summary>Returns the read plan for a series.</summary>
    public RollupDays Of(ReadOnlySpan<byte> canonicalLabels)
    {
        int retention = _retention.RuleOf(canonicalLabels);
        int rules = 0;
        for (int i = 0; i < _set.Rules.Count; i++)
        {
            rules |= SeriesSelector.MatchesRule(_set.Rules[i].Matchers, _set.Rules[i].Tenant, canonicalLabels) ? 1 << i : 0;
        }

        if (!_chosen.TryGetValue((retention, rules), out RollupDays? days))
        {
            _chosen[(retention, rules)] = days = DaysOf(_oldestKeptNs[retention], [.. _set.Rules.Where((_, i) => (rules & (1 << i)) != 0)]);
        }

        return days;
    }

    private RollupDays DaysOf(long oldestKeptNs, RollupRule[] rules)
    {
        long[] resolutionNs = new long[_days.Length];
        var lastKnown = new SequenceNumber[_days.Length];
        for (int i = 0; i < _days.Length; i++)
        {
            (resolutionNs[i], lastKnown[i]) = IsExpired(_days[i], oldestKeptNs) ? ChooseExpired(_days[i]) : Choose(_days[i], rules);
        }

        return new RollupDays(_days[0], resolutionNs, lastKnown, [.. NewSources(rules, resolutionNs, lastKnown)], oldestKeptNs);
    }

    private static bool IsExpired(long day, long oldestKeptNs) => day + 1 < oldestKeptNs;

    // Accept rollups from any rule, since no other data is left.
    private (long ResolutionNs, SequenceNumber LastKnown) ChooseExpired(long day) =>
        (FirstOf(_best, day), new SequenceNumber(ulong.MaxValue));

    private long FirstOf(long[] resolutions, long day) => resolutions.FirstOrDefault(resolutionNs => _set.Has(_blocks[resolutionNs], day));

    private (long ResolutionNs, SequenceNumber LastKnown) Choose(long day, RollupRule[] rules)
    {
        foreach (long resolutionNs in _aligned)
        {
            foreach (RollupRule rule in rules.Where(rule => rule.ResolutionNs == resolutionNs))
            {
                SequenceNumber known = _set.WatermarkOf(_blocks[resolutionNs], rule.Name, day);
                if (known > default(SequenceNumber))
                {
                    return (resolutionNs, known);
                }
            }
        }

        return default;
    }

    private IEnumerable<int> NewSources(RollupRule[] rules, long[] resolutionNs, SequenceNumber[] lastKnown)
    {
        for (int source = 0; source < _snapshot.FirstRollup; source++)
        {
            BlockMeta? block = source < _snapshot.Series.Length ? null : _snapshot.Blocks[source - _snapshot.Series.Length].Meta;
            if (block is not null && rules.All(rule => block.RolledUp.Contains(rule.Name)))
            {
                continue;
            }

            for (int i = 0; i < _days.Length; i++)
            {
                TimeRange samples = Days.SamplesOf(_days[i], _days[i]);
                bool isNew = resolutionNs[i] > 0
                    && (block is null ? _snapshot.MayHoldSamples(source, samples) : block.MaxSequence > lastKnown[i] && block.Range.Overlaps(samples));
                if (isNew)
                {
                    yield return source;
                    break;
                }
            }
        }
    }
}
