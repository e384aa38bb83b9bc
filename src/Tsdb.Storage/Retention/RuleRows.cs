using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Retention;

/// <summary>Which retention rule holds for each series of a block. Immutable, as blocks are.</summary>
internal sealed class RuleRows
{
    private readonly byte[] _ruleOfRow; // empty when one rule holds for all

    private RuleRows(byte[] ruleOfRow, IReadOnlyList<int> present)
    {
        _ruleOfRow = present.Count == 1 ? [] : ruleOfRow;
        Present = present;
    }

    /// <summary>The rules that hold for any series, by their places; after the last rule, no rule.</summary>
    public IReadOnlyList<int> Present { get; }

    /// <summary>The place of the rule that holds for a series.</summary>
    public int RuleOf(uint row) => _ruleOfRow.Length == 0 ? Present[0] : _ruleOfRow[row];

    /// <summary>Finds the rule of every row of a block.</summary>
    public static RuleRows Of(Block block, IReadOnlyList<RetentionRule> rules)
    {
        byte[] ruleOfRow = new byte[block.SeriesCount];
        ruleOfRow.AsSpan().Fill((byte)rules.Count);
        var matches = new PostingBuffer();
        foreach (TenantLabels labels in TenantLabels.OwnersIn(block).Append(TenantId.Default).Select(TenantLabels.Of))
        {
            foreach ((int place, RetentionRule rule) in rules.Index().Reverse().Where(entry => (entry.Item.Tenant ?? labels.Tenant) == labels.Tenant))
            {
                SeriesSelector.Select(block, labels.Stored(rule.Matchers), matches);
                foreach (uint row in matches.Items)
                {
                    ruleOfRow[row] = (byte)place; // an earlier rule overrules it
                }
            }
        }

        return new RuleRows(ruleOfRow, [.. ruleOfRow.Distinct().Select(rule => (int)rule)]);
    }
}
