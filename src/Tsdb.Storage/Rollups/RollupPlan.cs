using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Rewriting;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Rollups;

/// <summary>How the samples of some days are rolled up: which series, and what will be known of those days then.</summary>
/// <param name="rules">All rules of one resolution.</param>
/// <param name="isNewRule">Of each rule, whether the days were not rolled up by it before.</param>
/// <param name="isNewInput">Of each block to read, whether rollups do not know all of its writes.</param>
internal sealed class RollupPlan(IReadOnlyList<RollupRule> rules, IReadOnlyList<bool> isNewRule, IReadOnlyList<bool> isNewInput)
{
    /// <summary>The length of a span.</summary>
    public long ResolutionNs => rules[0].ResolutionNs;

    /// <summary>Says whether to roll up the current series: one that no rollups know yet, or one with writes that they do not know.</summary>
    public bool Includes(RowMerge rows)
    {
        bool hasNewWrites = HasNewWrites(rows);
        for (int i = 0; i < rules.Count; i++)
        {
            if ((hasNewWrites || isNewRule[i]) && SeriesSelector.MatchesRule(rules[i].Matchers, rules[i].Tenant, rows.Labels))
            {
                return RollupLabel.Fits(rows.Labels);
            }
        }

        return false;
    }

    /// <summary>Writes down, after all series, that the days are rolled up with all writes up to one.</summary>
    public void WriteKnown(IColumnSink sink, TimeRange samples, SequenceNumber lastWrite)
    {
        long[] starts = [.. Days.In(samples)];
        double[] writes = new double[starts.Length];
        writes.AsSpan().Fill(lastWrite.Value);
        foreach (LabelSet labels in rules.Select(rule => RollupLabel.KnownTo(rule.Name)).Distinct().Order())
        {
            sink.BeginSeries(labels.Canonical);
            sink.Add(starts, writes);
        }
    }

    private bool HasNewWrites(RowMerge rows)
    {
        foreach (int holder in rows.Holders)
        {
            if (isNewInput[holder])
            {
                return true;
            }
        }

        return false;
    }
}
