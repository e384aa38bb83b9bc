using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Retention;

/// <summary>Maps each series of a block to its retention rule. Immutable.</summary>
internal sealed class RuleRows
{
    private readonly byte[] _ruleOfRow; // empty if one rule applies to all rows

    private RuleRows(byte[] ruleOfRow, IReadOnlyList<int> present)
    {
        _ruleOfRow = present.Count == 1 ? [] : ruleOfRow;
        Present = present;
    }

    /// <summary>The indexes of the rules that apply to any row. The rule count stands for the default retention.</summary>
    public IReadOnlyList<int> Present { get; }

    /// <summary>Returns the index of the rule that applies to a series.</summary>
    public int RuleOf(uint row) => _ruleOfRow.Length == 0 ? Present[0] : _ruleOfRow[row];

    /// <summary>Finds the rule of every row of a block. Typed series that are not included get the default.</summary>
    public static RuleRows Of(Block block, IReadOnlyList<RetentionRule> rules, bool includesTyped = true)
    {
        byte[] ruleOfRow = new byte[block.SeriesCount];
        ruleOfRow.AsSpan().Fill((byte)rules.Count);
        var matches = new PostingBuffer();
        foreach (SeriesNamespace labels in SeriesNamespace.In(block).Append(SeriesNamespace.Default).Where(labels => includesTyped || !labels.IsTyped))
        {
            foreach ((int index, RetentionRule rule) in rules.Index().Reverse().Where(entry => (entry.Item.Tenant ?? labels.Tenant) == labels.Tenant))
            {
                SeriesSelector.Select(block, labels.Stored(rule.Matchers), matches);
                foreach (uint row in matches.Items)
                {
                    ruleOfRow[row] = (byte)index; // earlier rules overwrite this
                }
            }
        }

        return new RuleRows(ruleOfRow, [.. ruleOfRow.Distinct().Select(rule => (int)rule)]);
    }
}
