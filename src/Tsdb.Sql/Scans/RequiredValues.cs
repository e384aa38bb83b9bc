using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Scans;

/// <summary>Finds the values of a field for which a condition can hold, so that storage and shard groups can skip the others.</summary>
internal static class RequiredValues
{
    /// <summary>Returns null if they are not known.</summary>
    public static ValueFilter? Of(Expr? condition, ColumnRef field, StatementContext context)
    {
        context.Budget.ThrowIfStopped();
        if (condition is null || Expr.And(condition.Conjuncts().Where(part => OnlyCompares(part, field))) is not { } own)
        {
            return null;
        }

        IEnumerable<FieldValue> constants = own.SelfAndDescendants().SelectMany(part => part switch
        {
            Constant constant => [constant.Value],
            InList list => list.Values,
            _ => [],
        });
        return ValueFilters.Of(field.Type.Storage, [.. constants], values =>
        {
            var stored = new ColumnRef(field.Name, SqlType.Of(values[0].Type));
            var evaluator = Evaluator.Create(AsStored(own, stored), [stored], BatchMemory.Uncharged(), context);
            return Array.ConvertAll(evaluator.Evaluate(new RowBatch(values.Length, [ColumnBuffer.Of(values)])).Bits.ToArray(), bit => bit != 0);
        });
    }

    private static bool OnlyCompares(Expr condition, ColumnRef field) => condition switch
    {
        Logical or Not => condition.Children.All(child => OnlyCompares(child, field)),
        Compare { Right: Constant { Value.IsNull: false } } or InList =>
            condition.Children[0] == field || (field.Type.IsNumber && condition.Children[0] == new Cast(field, SqlType.Float64)),
        _ => false,
    };

    private static Expr AsStored(Expr condition, ColumnRef stored) => condition.Replace(part => part switch
    {
        ColumnRef or Cast => stored,
        Constant constant => Constant.Of(FieldTypes.Cast(constant.Value, stored.Type.Storage)),
        InList list => new InList(stored, [.. list.Values.Select(value => FieldTypes.Cast(value, stored.Type.Storage))]),
        _ => null,
    });
}
