using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Optimizing;

/// <summary>Gives the scan of a top N a condition on its first key, so that workers drop the rows that cannot win before they read other columns.</summary>
internal static class TopPushDown
{
    public static SortPlan Apply(SortPlan sort, ScanPath path)
    {
        ScanPlan scan = path.Scan with { IsDrained = true };
        SortKey key = sort.Keys[0];
        Expr value = path.Resolve(key.Value);

        // Which rows are dropped depends on timing, so none may be able to raise an error on its way to the sort.
        bool isSafe = sort.SelfAndDescendants().SelectMany(ColumnPruning.ExpressionsOf).All(ExprFacts.CannotFail);
        bool savesReading = scan.Columns.Except(value.Columns()).Any(column => column.Role == ColumnRole.Field);
        if (!value.Type.IsNumber || value.ReadsOnlyTags() || !isSafe || !savesReading)
        {
            return (SortPlan)path.With(scan);
        }

        var bound = new TopBound();
        var test = new Call("may_be_top", [value], SqlType.Boolean, (arguments, result, _) => Test(arguments[0], key, bound.WorstKey, result))
        {
            IsStrict = false,
        };
        return (SortPlan)path.With(scan with { Condition = Expr.And([.. scan.Condition?.Conjuncts() ?? [], test]) }) with { Bound = bound };
    }

    private static void Test(in ColumnVector values, SortKey key, long worstKey, ColumnBuffer result)
    {
        Span<long> passes = result.Extend(values.Count, FieldType.Bool);
        ReadOnlySpan<long> bits = values.Bits;
        long reversal = key.IsDescending ? -1 : 0;
        for (int row = 0; row < passes.Length; row++)
        {
            FieldType type = values.TypeAt(row);
            bool mayWin = type == FieldType.None ? key.NullsFirst || worstKey == long.MaxValue : (ValueOrder.KeyOf(bits[row], type) ^ reversal) <= worstKey;
            passes[row] = mayWin ? 1 : 0;
        }
    }
}
