using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Resolves the names and types of the expressions of one clause.</summary>
internal sealed record ExpressionBinder(QueryBinder Queries, Relation Input)
{
    /// <summary>Collects the aggregates; null where none is allowed.</summary>
    public GroupBinder? Groups { get; init; }

    /// <summary>Collects the window functions; null where none is allowed.</summary>
    public WindowBinder? Windows { get; init; }

    /// <summary>The selected columns, where the clause can refer to them.</summary>
    public Relation? Aliases { get; init; }

    public bool PrefersAliases { get; init; }

    public MixedFields Mixed { get; init; } = MixedFields.All;

    public BindingSession Session => Queries.Session;

    public Expr Bind(Node node) => BindMixed(node).AllValues();

    public Expr BindCondition(Node node) => node.At.Locate(BindMixed(node).ReadAs(SqlType.Boolean).AsCondition);

    public SortKey BindOrder(OrderItem item) => new(BindMixed(item.Value), item.IsDescending, item.NullsFirst);

    /// <summary>Like <see cref="Bind"/>, but the result may be a <see cref="MixedValue"/>, of which the caller chooses a reading.</summary>
    public Expr BindMixed(Node node) => RequireScalar(node.At, BindItem(node));

    /// <summary>Like <see cref="BindMixed"/>, but the result may be the struct of a selector.</summary>
    public Expr BindItem(Node node)
    {
        Session.CountTerms(node.At);
        Session.CountText(node is NameNode or LiteralNode ? node.At.Text.Length : 0);
        if (node is OperatorNode or CaseNode or CastNode { Operand: not LiteralNode } or FunctionNode { Over: not null })
        {
            Session.CountOperator(node.At);
        }

        return node.At.Locate(() => Session.Fold(node.At, node switch
        {
            LiteralNode literal => Session.Literal(literal.Value),
            ParameterNode => ValuesOf(node.At) is [var only] ? only : throw node.At.Error($"the parameter {node.At} is a list, which only IN takes"),
            NameNode name => Session.Reuse(name.At, Resolve(name)),
            OperatorNode operation => OperatorBinder.Bind(this, operation),
            CastNode cast => BindCast(cast),
            CaseNode choice => BindCase(choice),
            FunctionNode call => CallBinder.Bind(this, call),
            SubqueryNode subquery => BindScalar(subquery),
            _ => throw node.At.Error("* is allowed only as a selected column and in count(*)"),
        }));
    }

    public static Expr RequireScalar(Token at, Expr value) =>
        value is SelectorValue ? throw at.Error("a selector is a struct: add ['value'] or ['time']") : value;

    public Invocation Invoke(string name, params Expr[] arguments) => new(name, arguments, Session.Context.NowNs);

    public Expr[] ValuesOf(Token parameter) => Session.Parameters?.Invoke(parameter.Text) switch
    {
        BoundScalar scalar => [ConstantOf(parameter, scalar.Value)],
        BoundDuration duration => [Constant.Of(FieldValue.From(duration.Text)).To(SqlType.Duration)],
        BoundRegex regex => [ConstantOf(parameter, FieldValue.From(regex.Pattern))],
        BoundList list => [.. list.Items.Select(item => ConstantOf(parameter, item))],
        _ => throw parameter.Error($"no value for the parameter {parameter}"),
    };

    public Plan BindQuery(SubqueryNode subquery) => Queries.BindWithin(this, subquery.Query).Plan;

    /// <summary>Binds a subquery with one column, which may have several readings.</summary>
    public Relation BindColumn(SubqueryNode subquery) => Queries.BindWithin(this, subquery.Query) is { Fields: [{ Value: not SelectorValue }] } rows
        ? rows
        : throw subquery.At.Error("the subquery must have one column, which is not a struct");

    private Constant ConstantOf(Token parameter, FieldValue value)
    {
        Session.CountText(value.TextLength);
        parameter.RequireUnicode(value.Type == FieldType.Text ? value.AsString() : "");
        bool isTime = value.Type == FieldType.Text && Session.Parameters?.Invoke(BoundScalar.TimeMarkerName(parameter.Text)) is not null;
        return Constant.Of(value) with { IsTimeText = isTime };
    }

    // DataFusion's timestamps have a unit, which a cast to a number counts. Our types have none, so only the operand itself tells it.
    private static long UnitNsOf(Node node) => node switch
    {
        FunctionNode { Name: "to_timestamp_seconds" or "from_unixtime" } => 1_000_000_000,
        FunctionNode { Name: "to_timestamp_millis" } => 1_000_000,
        FunctionNode { Name: "to_timestamp_micros" } => 1000,
        CastNode { Target: { Type.Kind: SqlKind.Timestamp, Scale.At.Text: [var digits] } } => (long)Math.Pow(10, '9' - digits),
        _ => 1,
    };

    // Running it now makes it a constant, which can limit the time range of a scan.
    private Expr BindScalar(SubqueryNode subquery)
    {
        Relation rows = BindColumn(subquery);
        return rows.Fields[0].Value is MixedValue mixed ? mixed.Map(reading => Only(rows.WithReadings((_, _) => reading).Plan)) : Only(rows.Plan);

        Constant Only(Plan plan)
        {
            FieldValue[] values = [.. Session.Run(plan).Take(2)];
            return values.Length > 1 ? throw subquery.At.Error("the subquery returned more than one row") : new(values.FirstOrDefault(), plan.Output[0].Type);
        }
    }

    private Expr Resolve(NameNode name)
    {
        if ((PrefersAliases ? FindAlias(name) ?? Input.Find(name)?.Value : Input.Find(name)?.Value ?? FindAlias(name)) is { } value)
        {
            return value;
        }

        if (name.Table is not null && Input.Find(new NameNode(name.At, null, name.Table))?.Value is SelectorValue selector)
        {
            return OperatorBinder.Member(selector, name.Name);
        }

        for (ExpressionBinder? outer = Queries.Outer; outer is not null; outer = outer.Queries.Outer)
        {
            if (outer.Input.Find(name) is not null)
            {
                throw name.At.Unsupported(
                    $"a correlated subquery, which refers to the outer column {name},", "join a grouped subquery, or use ASOF JOIN or a window function");
            }
        }

        return (Input with { Fields = [.. Input.Fields, .. (Aliases?.Fields ?? []).Select(alias => alias with { Table = null })] }).Get(name).Value;
    }

    private Expr? FindAlias(NameNode name) => name.Table is not null || Aliases is null
        ? null
        : (Input with { Fields = [.. Aliases.Named(name.Name).DistinctBy(alias => alias.Value)] }).Find(name)?.Value;

    private Expr BindCast(CastNode cast)
    {
        Expr value = cast.Target.Type.Kind == SqlKind.Timestamp ? BindMixed(cast.Operand).OriginalValues() : BindMixed(cast.Operand);
        if (cast.Target is { Type.Kind: SqlKind.Timestamp, Scale.At.Text: var digits and not "9" })
        {
            string unit = digits switch { "0" => "seconds", "3" => "millis", _ => "micros" };
            value = ScalarFunctions.Bind(Invoke($"to_timestamp_{unit}", value.Type.IsNumber ? value : value.To(SqlType.Timestamp, cast.IsTry)));
        }

        if (cast.Target.Type.IsNumber && UnitNsOf(cast.Operand) is > 1 and var unitNs)
        {
            value = Arithmetic.Bind("/", value.To(SqlType.Int64), Constant.Of(FieldValue.From(unitNs)));
        }

        value = Mixed.Cast(value, cast.Target.Type, cast.IsTry) ?? (value.Type == cast.Target.Type ? value : value.To(cast.Target.Type, cast.IsTry));
        return cast.Target is { Type.IsNumber: true, Scale: { } scale } ? ScalarFunctions.Bind(Invoke("round", value, Bind(scale))) : value;
    }

    private Expr BindCase(CaseNode node)
    {
        Expr? operand = node.Operand is null ? null : BindMixed(node.Operand);
        ValueList<Expr> conditions =
        [
            .. node.Branches.Select(branch => operand is null
                ? BindCondition(branch.Condition)
                : Mixed.Equal([operand, BindMixed(branch.Condition)])),
        ];
        Expr[] results = [.. node.Branches.Select(branch => BindMixed(branch.Result)), BindMixed(node.Else ?? new LiteralNode(node.At, default))];
        return MixedValue.Choose(results, each => new Case(conditions, Coercions.UnifyBranches([.. each])));
    }
}
