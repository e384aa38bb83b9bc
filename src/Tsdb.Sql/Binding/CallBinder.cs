using Tsdb.Model.Schema;
using Tsdb.Model.Text;
using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;
using Tsdb.Sql.Windows;

namespace Tsdb.Sql.Binding;

/// <summary>Binds calls of scalar, aggregate and window functions.</summary>
internal static class CallBinder
{
    public static readonly string[] FillNames = ["locf", "interpolate"];

    // Functions of InfluxQL, PostgreSQL and TimescaleDB whose names resemble none of ours.
    private static readonly Dictionary<string, string> Replacements = new()
    {
        ["time"] = "date_bin",
        ["time_bucket_gapfill"] = "date_bin_gapfill",
        ["generate_series"] = "date_bin_gapfill",
        ["time_weight"] = SpanFunctions.Mean,
        ["non_negative_difference"] = SpanFunctions.Increase,
        ["counter_agg"] = SpanFunctions.Increase,
        ["rate"] = SpanFunctions.Increase,
    };

    public static Expr Bind(ExpressionBinder binder, FunctionNode node)
    {
        string name = node.Name;
        bool isSpan = SpanFunctions.Names.Contains(name);
        bool isAggregate = isSpan || AggregateFunctions.Names.Contains(name);
        bool isWindow = WindowFunctions.Names.Contains(name);
        if (!isAggregate && !isWindow)
        {
            return BindScalar(binder, node);
        }

        // With FILTER (WHERE v > 0), a span would silently stretch over the time in which v was 0.
        if (isSpan && node.Filter is not null)
        {
            throw node.At.Unsupported($"FILTER with {name}", "to leave out the time of some rows, integrate CASE WHEN … THEN v ELSE 0 END");
        }

        if (isSpan && !node.IsPlain)
        {
            throw node.At.Unsupported($"OVER, DISTINCT or an order with {name}", "it follows each tag set in the order of time, and takes bins from GROUP BY");
        }

        ExpressionBinder inner = binder with { Windows = null, PrefersAliases = false };
        if (node.Over is { } over)
        {
            WindowBinder windows = binder.Windows ?? throw node.At.Error($"the window function {name} is not allowed here: use a subquery");
            return node.IsDistinct || node.OrderBy is not null || (isWindow && node.Filter is not null)
                ? throw node.At.Unsupported($"DISTINCT, ORDER BY or FILTER in the window function {name}")
                : Collect(inner, node, isWindow, call => windows.Add(inner, node.At, call, over));
        }

        if (!isAggregate)
        {
            throw node.At.Error($"the window function {name} needs OVER");
        }

        GroupBinder groups = binder.Groups ?? throw node.At.Error($"the aggregate {name} is not allowed here: use HAVING or a subquery");
        inner = inner with { Groups = null, Aliases = null, Mixed = MixedFields.All };
        return isSpan ? groups.AddSpan(node.At, ResolveSpan(inner, node)) : Collect(inner, node, isWindow: false, groups.Add);
    }

    private static Expr BindScalar(ExpressionBinder binder, FunctionNode node)
    {
        bool isFill = FillNames.Contains(node.Name);
        if (!isFill && !ScalarFunctions.Names.Contains(node.Name))
        {
            string? similar = Replacements.GetValueOrDefault(node.Name) ?? AggregateFunctions.Names.Concat(ScalarFunctions.Names).Concat(WindowFunctions.Names)
                .Concat(SpanFunctions.Names).FirstOrDefault(name => IsMisspelling(node.Name, name));
            throw node.At.Error($"the function {node.At} is not supported{(similar is null ? "" : $"; did you mean {similar}?")}");
        }

        if (!node.IsPlain)
        {
            throw node.At.Error($"{node.Name} is not an aggregate or window function");
        }

        Expr[] arguments = Array.ConvertAll<Node, Expr>(node.Arguments, isFill ? binder.BindItem : binder.BindMixed);
        if (MistakenCalls.Find(node, arguments) is { } mistake)
        {
            throw node.At.Error(mistake);
        }

        return isFill
            ? binder.Groups?.AddFill(node.At, arguments) ?? throw node.At.Error($"{node.Name} is not allowed here")
            : MixedArguments.Bind(binder.Mixed, node.Name, arguments, readings => ScalarFunctions.Bind(binder.Invoke(node.Name, readings)));
    }

    private static bool IsMisspelling(string written, string name) =>
        Math.Abs(name.Length - written.Length) <= 1 && Spelling.Distance(name, written) <= name.Length / 5;

    private static Expr Collect(ExpressionBinder binder, FunctionNode node, bool isWindow, Func<AggregateCall, ColumnRef> add)
    {
        Expr[] arguments = ArgumentsOf(binder, node);
        Expr result = (AggregateFunctions.CanonicalName(node.Name), arguments) switch
        {
            ("count" or "approx_distinct" or "string_agg", _) => Add(Array.ConvertAll(arguments, Readings.AllValues)),
            ("bool_and" or "bool_or" or "count_if", _) => Add(Array.ConvertAll(arguments, argument => argument.ReadAs(SqlType.Boolean))),
            ("min" or "max", _) => MixedValue.AsExtreme(MixedValue.Lift(arguments, Add)),
            ("lag" or "lead", [var value, var distance, var otherwise]) =>
                MixedValue.Choose([value, otherwise], each => Add([each[0], distance.OwnValues(), each[1]])),
            (var name, [var value, .. var rest]) when ReturnsArgument(name) =>
                MixedValue.Lift([value], each => Add([each[0], .. rest.Select(Readings.OwnValues)])),
            _ => Add(Array.ConvertAll(arguments, Readings.OwnValues)),
        };
        return result is MixedValue { Own: SelectorValue } selectors
            ? new SelectorValue(selectors.Map(each => ((SelectorValue)each).Value), selectors.Map(each => ((SelectorValue)each).Time))
            : result;

        Expr Add(Expr[] readings)
        {
            AggregateCall call = Resolve(binder, node, readings, isWindow);
            return call.Name.StartsWith("selector_", StringComparison.Ordinal)
                ? new SelectorValue(add(call), add(call with { SelectsTime = true, Type = call.Arguments[1].Type }))
                : add(call);
        }
    }

    private static bool ReturnsArgument(string name) =>
        name is "first_value" or "last_value" or "nth_value" or "lag" or "lead" or "selector_first" or "selector_last" or "min_by" or "max_by";

    private static AggregateCall ResolveSpan(ExpressionBinder binder, FunctionNode node) => SpanFunctions.Resolve(
        binder.Invoke(node.Name, [.. node.Arguments.Select(argument => WithoutWords(binder.Mixed, binder.BindMixed(argument).OwnValues()))]));

    // A word in place of a value ends a span, so no use of a mixed field hides it. One "unavailable" makes the column of a Boolean field text.
    private static Expr WithoutWords(MixedFields mixed, Expr value) =>
        (value.Type == SqlType.Text ? mixed.Cast(value, SqlType.Boolean, isTry: true) : null) ?? value;

    private static AggregateCall Resolve(ExpressionBinder binder, FunctionNode node, Expr[] arguments, bool isWindow)
    {
        Signature signature = isWindow ? WindowFunctions.Resolve(node.Name, arguments) : AggregateFunctions.Resolve(node.Name, arguments);
        if (node.IgnoresNulls && signature.Name is not ("first_value" or "last_value" or "nth_value" or "lag" or "lead"))
        {
            throw node.At.Unsupported($"IGNORE NULLS with {node.Name}");
        }

        ValueList<SortKey> order = [.. (node.OrderBy ?? []).Select(binder.BindOrder).SelectMany(Readings.Expand)];
        return new AggregateCall(signature.Name, [.. arguments.Select((argument, i) => argument.To(signature.Parameters[i]))], signature.Result)
        {
            IsDistinct = node.IsDistinct,
            IgnoresNulls = node.IgnoresNulls,
            CountsDown = signature.Name == "percentile_disc" && node.WithinGroup is [{ IsDescending: true }],
            Filter = node.Filter is null ? null : binder.BindCondition(node.Filter),
            OrderBy = signature.Name is "first_value" or "last_value" or "string_agg" ? order : [],
        };
    }

    private static Expr[] ArgumentsOf(ExpressionBinder binder, FunctionNode node) => node switch
    {
        { WithinGroup: [var key], Arguments: [var fraction, .. var rest] } when node.Name.EndsWith("_cont", StringComparison.Ordinal) =>
        [
            binder.BindMixed(key.Value),
            binder.Bind(key.IsDescending ? new OperatorNode(fraction.At, "-", new LiteralNode(node.At, FieldValue.From(1L)), fraction) : fraction),
            .. rest.Select(binder.Bind),
        ],
        { WithinGroup: [var key], Arguments: [var fraction], Name: "percentile_disc" } => [binder.BindMixed(key.Value), binder.Bind(fraction)],
        { WithinGroup: not null } => throw node.At.Error("WITHIN GROUP needs a percentile function, a fraction and one sort key"),
        { IsDistinct: true, Arguments: [] } => throw node.At.Error("DISTINCT needs an argument"),
        { Name: "count", IsDistinct: false, Arguments: [StarNode { Table: null, Excluded: null } or LiteralNode { Value.IsNull: false }] } => [],
        _ => Array.ConvertAll(node.Arguments, binder.BindMixed),
    };
}
