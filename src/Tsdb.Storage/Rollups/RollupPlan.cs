using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Rewriting;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Rollups;

/// <summary>Selects the series to roll up for a range of days, and writes the resulting watermarks.</summary>
/// <param name="rules">All rules of one resolution.</param>
/// <param name="isNewRule">Per rule: true if it has not yet been applied to all of the days.</param>
/// <param name="isNewInput">Per input block: true if it has writes that are not yet rolled up.</param>
internal sealed class RollupPlan(IReadOnlyList<RollupRule> rules, IReadOnlyList<bool> isNewRule, IReadOnlyList<bool> isNewInput)
{
    /// <summary>The rollup interval.</summary>
    public long ResolutionNs => rules[0].ResolutionNs;

    /// <summary>Returns true if the current series matches a new rule, or matches any rule and has new writes.</summary>
    public bool Includes(RowMerge rows)
    {
        bool hasNewWrites = HasNewWrites(rows);
        for (int i = 0; i < rules.Count; i++)
        {
            if ((hasNewWrites || isNewRule[i]) && SeriesSelector.MatchesRule(rules[i].Matchers, rules[i].Tenant, rows.Labels))
            {
                return RollupLabel.Fits(rows.Labels) && SeriesNamespace.KindOf(rows.Labels) != NamespaceKind.Typed;
            }
        }

        return false;
    }

    /// <summary>Writes the watermark rows for the days. Call it after all series.</summary>
    public void WriteWatermarks(IColumnSink sink, TimeRange samples, SequenceNumber lastWrite)
    {
        long[] starts = [.. Days.In(samples)];
        double[] writes = new double[starts.Length];
        writes.AsSpan().Fill(lastWrite.Value);
        foreach (LabelSet labels in rules.Select(rule => RollupLabel.WatermarkOf(rule.Name)).Distinct().Order())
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
