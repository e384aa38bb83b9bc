using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Binding;

/// <summary>Reduces the operators to the few kinds of bound expression.</summary>
internal static class OperatorBinder
{
    public static Expr Bind(ExpressionBinder binder, OperatorNode node) => (node.Name, node.Operands) switch
    {
        ("and" or "or", _) => new Logical(node.Name == "and", [.. node.Operands.Select(binder.BindCondition)]),
        ("[", [var value, var member]) => Member(binder.BindItem(value), (binder.Bind(member) as Constant)?.Value.ToString()),
        ("at time zone", [var time, var zone]) => AtTimeZone.Bind(binder, time, zone),
        ("exists", [SubqueryNode query]) => Constant.Of(binder.Session.Run(new LimitPlan(binder.BindQuery(query), 0, 1)).Any()),
        ("is null" or "||", _) => Apply(binder.Invoke(node.Name, [.. node.Operands.Select(binder.Bind)])),
        ("not" or "is true" or "is false" or "is unknown", [var value]) => Apply(binder.Invoke(node.Name, binder.BindMixed(value).ReadAs(SqlType.Boolean))),
        ("in", [var value, SubqueryNode query]) => InQuery(binder.Session, binder.BindMixed(value), binder.BindColumn(query)),
        ("in", [var value, .. var items]) =>
            binder.Mixed.Apply(
                [binder.BindMixed(value), .. items.SelectMany(item => item is ParameterNode ? ListOf(binder, item.At) : [binder.BindMixed(item)])],
                operands => AsTimes(operands, each => In(each[0], each.Skip(1)), isEquality: true),
                MixedFields.OperatorKind.Equality),
        _ => binder.Mixed.Apply(
            Array.ConvertAll(node.Operands, binder.BindMixed),
            operands => KindOf(node.Name) == MixedFields.OperatorKind.Other
                ? Apply(binder.Invoke(node.Name, operands))
                : AsTimes(operands, each => Apply(binder.Invoke(node.Name, each)), KindOf(node.Name) == MixedFields.OperatorKind.Equality),
            KindOf(node.Name)),
    };

    // A date field is text, and a time has many spellings. Text that is no time is still compared as text, and so is a tag for equality, which the index finds.
    private static Expr AsTimes(Expr[] operands, Func<Expr[], Expr> compare, bool isEquality)
    {
        bool takesSpellings = !isEquality || operands.Any(operand => operand.Columns().Any(column => column.Role != ColumnRole.Tag));
        return Array.TrueForAll(operands, operand => operand.Type == SqlType.Text)
            && Array.Exists(operands, operand => operand is Constant text && (text.IsTimeText || (takesSpellings && HasTimeOfDay(text))))
            ? new Coalesce([compare(Array.ConvertAll(operands, operand => operand.To(SqlType.Timestamp, isTry: true))), compare(operands)])
            : compare(operands);
    }

    private static bool HasTimeOfDay(Constant text) => !text.Value.IsNull && text.Value.AsString().Contains(':', StringComparison.Ordinal)
        && text.To(SqlType.Timestamp, isTry: true) is Constant { Value.IsNull: false };

    private static MixedFields.OperatorKind KindOf(string name) => name switch
    {
        "<" or "<=" or ">" or ">=" or "between" => MixedFields.OperatorKind.Order,
        _ => Compare.Symbols.Contains(name) ? MixedFields.OperatorKind.Equality : MixedFields.OperatorKind.Other,
    };

    public static Expr Member(Expr value, string? name) => (value, name) switch
    {
        (SelectorValue selector, "value") => selector.Value,
        (SelectorValue selector, "time") => selector.Time,
        _ => throw new StatementException("a subscript is supported only on a selector, as ['value'] or ['time']"),
    };

    private static Expr Apply(Invocation call) => call.Name switch
    {
        _ when Array.IndexOf(Compare.Symbols, call.Name) is >= 0 and int index => Coercions.Comparison((Comparator)index, call[0], call[1]),
        "not" => call[0] is Not twice ? twice.Operand : new Not(call[0].AsCondition()),
        "is null" => new IsNull(call[0]),
        "is unknown" => new IsNull(call[0].AsCondition()),
        "is true" => new Coalesce([call[0].AsCondition(), Constant.Of(false)]),
        "is false" => new Coalesce([new Not(call[0].AsCondition()), Constant.Of(false)]),
        "is distinct from" => new Not(AreSame(call[0], call[1])),
        "<=>" => AreSame(call[0], call[1]),
        "between" => new Logical(
            IsAnd: true, [Coercions.Comparison(Comparator.GreaterOrEqual, call[0], call[1]), Coercions.Comparison(Comparator.LessOrEqual, call[0], call[2])]),
        ['!', .. var positive] => new Not(Apply(call with { Name = positive })),
        "like" or "~~" => Patterns.Like(call, ""),
        "ilike" or "~~*" => Patterns.Like(call, "i"),
        "~" => Patterns.Search(call, ""),
        "~*" => Patterns.Search(call, "i"),
        "||" => TextFunctions.Concatenate(call),
        "-" when call.Count == 1 => Arithmetic.Negate(call[0]),
        "+" when call.Count == 1 => call[0].Type.Kind is SqlKind.Text or SqlKind.Boolean ? throw new StatementException("+ needs a number") : call[0],
        _ => Arithmetic.Bind(call.Name, call[0], call[1]),
    };

    private static Coalesce AreSame(Expr left, Expr right) =>
        new([Coercions.Comparison(Comparator.Equal, left, right), new Logical(IsAnd: true, [new IsNull(left), new IsNull(right)])]);

    private static Expr[] ListOf(ExpressionBinder binder, Token parameter)
    {
        Expr[] values = binder.ValuesOf(parameter);
        binder.Session.CountTerms(parameter, values.Length);
        return values;
    }

    private static Logical InQuery(BindingSession session, Expr value, Relation items)
    {
        Expr compared = items.Fields[0].Value is MixedValue { IsExtreme: true } ? value.OwnValues() : value.AllValues();
        Plan plan = items.WithReadings((_, mixed) => mixed.ReadAs(compared.Type)).Plan;
        value = value.ReadAs(plan.Output[0].Type);
        ColumnRef column = plan.Output[0];
        _ = Coercions.Comparison(Comparator.Equal, value, column); // the types must match even without rows
        return In(value, session.Run(QueryBinder.Distinct(plan)).Select(item => new Constant(item, column.Type)));
    }

    private static Logical In(Expr value, IEnumerable<Expr> items)
    {
        var lists = new Dictionary<Expr, List<FieldValue>>(); // by the cast of the value that the constants need
        var others = new HashSet<Expr>();
        foreach (Compare equal in items.Select(item => Coercions.Comparison(Comparator.Equal, value, item)))
        {
            if (equal is not { Operator: Comparator.Equal, Right: Constant { Value.IsNull: false } constant })
            {
                others.Add(equal);
            }
            else if (equal.Left.Type != constant.Type)
            {
                others.Add(new Compare(Comparator.NotEqual, equal.Left, equal.Left)); // an integer out of range: false, or null for null
            }
            else
            {
                (CollectionsMarshal.GetValueRefOrAddDefault(lists, equal.Left, out _) ??= []).Add(constant.Value);
            }
        }

        return new Logical(IsAnd: false, [Constant.Of(false), .. lists.Select(list => new InList(list.Key, [.. list.Value])), .. others]);
    }
}
