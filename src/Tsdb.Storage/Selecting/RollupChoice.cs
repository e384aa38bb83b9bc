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
/// Chooses, for one query, of which days rollups are read: those the longest of which no window cuts, or, where samples are gone, the best there are. Used
/// by one thread.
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
    private readonly long[] _uncut; // lengths of rollups that no window cuts, the longest first
    private readonly long[] _best; // and after them the others, the shortest first
    private readonly Dictionary<(int Retention, int Rules), RollupDays> _chosen = [];

    /// <summary>Looks at the rollups a snapshot holds.</summary>
    /// <param name="set">The rules.</param>
    /// <param name="retention">How long samples are kept.</param>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="range">The time that all windows take; not empty.</param>
    /// <param name="edgeNs">What the edges of all windows are multiples of.</param>
    /// <param name="tenant">Who asks: rollups of a length that only the rules of others name have none of its series.</param>
    public RollupChoice(RollupSet set, RetentionPolicy retention, SourceSnapshot snapshot, TimeRange range, long edgeNs, TenantId tenant)
    {
        _set = set;
        _retention = retention;
        _snapshot = snapshot;
        _edgeNs = edgeNs;
        _oldestKeptNs = retention.OldestKeptByRule();
        _blocks = snapshot.Rollups.GroupBy(block => block.Meta.RollupNs)
            .Where(group => !set.AreOfOthers(group.Key, tenant))
            .ToDictionary(group => group.Key, group => group.ToArray());
        _uncut = [.. _blocks.Keys.Where(resolutionNs => edgeNs % resolutionNs == 0).OrderDescending()];
        _best = [.. _uncut, .. _blocks.Keys.Except(_uncut).Order()];

        // A window that is shorter than rollups it lies in reads the last one before its end.
        _days = [.. Days.In(range with { MinTimeNs = Timestamps.AddSaturating(range.MinTimeNs, _uncut.Length == _best.Length ? 0 : -_best[^1]) })];
        Resolutions = [
            .. _days.Select(day => FirstOf(IsGone(day, _oldestKeptNs.Max()) ? _best : _uncut, day)).Where(resolutionNs => resolutionNs > 0).Distinct()];
    }

    /// <summary>The lengths of the rollups that may be read of any day; none when there is nothing to read but samples.</summary>
    public IReadOnlyList<long> Resolutions { get; }

    /// <summary>True when samples of some days may be gone, so that rollups are all there is of them.</summary>
    public bool MayStandForSamples => IsGone(_days[0], _oldestKeptNs.Max());

    /// <summary>Says whether windows may begin or end within rollups of a length.</summary>
    public bool IsCut(long resolutionNs) => _edgeNs % resolutionNs != 0;

    /// <summary>Tells a reader that rollups stand for samples that are gone.</summary>
    public void TellOfRollups(ReadingNotes? notes) => notes?.Inform(
        $"some samples are no longer kept: rollups of "
            + $"{string.Join(" and ", Resolutions.Select(resolutionNs => RollupRule.TextOf(TimeSpan.FromTicks(resolutionNs / 100))))} stand for them");

    /// <summary>What to read of a series.</summary>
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
            (resolutionNs[i], lastKnown[i]) = IsGone(_days[i], oldestKeptNs) ? ChooseGone(_days[i]) : Choose(_days[i], rules);
        }

        return new RollupDays(_days[0], resolutionNs, lastKnown, [.. NewSources(rules, resolutionNs, lastKnown)], oldestKeptNs);
    }

    private static bool IsGone(long day, long oldestKeptNs) => day + 1 < oldestKeptNs;

    // Whoever made them: nothing else is left.
    private (long ResolutionNs, SequenceNumber LastKnown) ChooseGone(long day) =>
        (FirstOf(_best, day), new SequenceNumber(ulong.MaxValue));

    private long FirstOf(long[] resolutions, long day) => resolutions.FirstOrDefault(resolutionNs => _set.Has(_blocks[resolutionNs], day));

    private (long ResolutionNs, SequenceNumber LastKnown) Choose(long day, RollupRule[] rules)
    {
        foreach (long resolutionNs in _uncut)
        {
            foreach (RollupRule rule in rules.Where(rule => rule.ResolutionNs == resolutionNs))
            {
                SequenceNumber known = _set.LastKnown(_blocks[resolutionNs], rule.Name, day);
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
