using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Scans;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Sql.Optimizing;

/// <summary>Divides the conditions on a table into a time range, matchers, and tests of series and rows.</summary>
internal static class ScanConditions
{
    private static TimeRange Never => new(long.MaxValue, long.MinValue);

    /// <summary>Narrows a scan that has no condition on rows yet.</summary>
    public static ScanPlan Apply(ScanPlan scan, Expr[] conditions)
    {
        TimeRange range = scan.Selection.Range;
        (List<LabelMatcher> matchers, List<Expr> onTags, List<Expr> onRows) =
            ([.. scan.Selection.Matchers], [.. scan.Selection.TagCondition?.Conjuncts() ?? []], []);
        foreach (Expr condition in conditions)
        {
            range = range.Intersect(BoundsOf(condition));
            if (RangeOf(condition) is not null)
            {
                continue;
            }

            if (!condition.ReadsOnlyTags())
            {
                onRows.Add(condition);
            }
            else if (MatchersOf(condition) is [_, ..] equivalent)
            {
                matchers.AddRange(equivalent);
            }
            else
            {
                onTags.Add(condition);
            }
        }

        return scan with
        {
            Selection = scan.Selection with { Range = range, Matchers = matchers, TagCondition = Expr.And(onTags) },
            Condition = Expr.And(onRows),
            NullRows = onRows.Any(NullFacts.NeedsField) ? NullRows.None : NullRows.All,
        };
    }

    /// <summary>Returns matchers that together are equivalent to a condition on tags, or none.</summary>
    public static LabelMatcher[] MatchersOf(Expr condition)
    {
        LabelMatcher? matcher = condition switch
        {
            IsNull { Operand: ColumnRef tag } => new(MatchType.Equal, tag.Name, ""),
            Not { Operand: IsNull { Operand: ColumnRef tag } } => new(MatchType.NotEqual, tag.Name, ""),
            Compare { Operator: Comparator.NotEqual, Left: ColumnRef tag, Right: Constant { Value: { IsNull: false } value } } =>
                new(MatchType.NotEqual, tag.Name, value.AsString()),
            Matches { Operand: ColumnRef tag } test => new(MatchType.Matches, tag.Name, test.Pattern),
            Not { Operand: Matches { Operand: ColumnRef tag } test } => new(MatchType.NotMatches, tag.Name, test.Pattern),
            _ when condition.Columns().Count() != 1 => null,
            Not not => AlternativesOf(not.Operand) is { } values ? LabelMatcher.NoneOf(condition.Columns().First().Name, values) : null,
            _ => AlternativesOf(condition) is { } values ? LabelMatcher.OneOf(condition.Columns().First().Name, values) : null,
        };

        // A matcher takes an absent tag as empty, but it is null.
        return matcher switch
        {
            null => [],
            { MatchesEmpty: true } when condition is not IsNull => [matcher, new LabelMatcher(MatchType.NotEqual, matcher.Name, "")],
            _ => [matcher],
        };
    }

    private static string[]? AlternativesOf(Expr condition) => condition switch
    {
        Compare { Operator: Comparator.Equal, Left: ColumnRef, Right: Constant { Value: { IsNull: false } value } } => [value.AsString()],
        InList { Operand: ColumnRef } list => [.. list.Values.Select(value => value.AsString()).Distinct()],
        Logical { IsAnd: false } any when any.Operands.Select(AlternativesOf).ToArray() is var parts && parts.All(part => part is not null) =>
            [.. parts.SelectMany(part => part!).Distinct()],
        _ => null,
    };

    // Returns the range that is equivalent to a condition, if there is one.
    private static TimeRange? RangeOf(Expr condition) => condition switch
    {
        Constant constant => constant.Value == FieldValue.From(true) ? TimeRange.All : Never,
        Compare { Right: Constant { Value: { IsNull: false } value } } test when test.Left.IsTime() => (test.Operator, value.AsInt64()) switch
        {
            (Comparator.Less, long.MinValue) or (Comparator.Greater, long.MaxValue) => Never,
            (Comparator.Equal, var timeNs) => new TimeRange(timeNs, timeNs),
            (Comparator.Less, var timeNs) => new TimeRange(long.MinValue, timeNs - 1),
            (Comparator.LessOrEqual, var timeNs) => new TimeRange(long.MinValue, timeNs),
            (Comparator.Greater, var timeNs) => new TimeRange(timeNs + 1, long.MaxValue),
            (Comparator.GreaterOrEqual, var timeNs) => new TimeRange(timeNs, long.MaxValue),
            _ => null,
        },
        _ => null,
    };

    // Returns a range outside of which a condition does not hold.
    private static TimeRange BoundsOf(Expr condition) => condition switch
    {
        Logical { IsAnd: true } all => all.Operands.Select(BoundsOf).Aggregate((a, b) => a.Intersect(b)),
        Logical any => any.Operands.Select(BoundsOf).Aggregate((a, b) => new(Math.Min(a.MinTimeNs, b.MinTimeNs), Math.Max(a.MaxTimeNs, b.MaxTimeNs))),
        InList list when list.Operand.IsTime() => new TimeRange(list.Values.Min(time => time.AsInt64()), list.Values.Max(time => time.AsInt64())),
        _ => RangeOf(condition) ?? TimeRange.All,
    };
}
