using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>The table of scalar functions.</summary>
internal static class ScalarFunctions
{
    private static readonly ScalarFunction[] Conditional =
    [
        new("coalesce", 1, int.MaxValue, call => new Coalesce(Coercions.Unify(call.Arguments))),
        new("nvl ifnull", 2, 2, call => new Coalesce(Coercions.UnifyBranches(call.Arguments))),
        new("nvl2", 3, 3, call => new Case([new IsNull(call[0])], Coercions.UnifyBranches([call[2], call[1]]))),
        new("nullif", 2, 2, NullIf),
        new("greatest", 1, int.MaxValue, call => Extreme(call, 1)),
        new("least", 1, int.MaxValue, call => Extreme(call, -1)),
    ];

    private static readonly Dictionary<string, ScalarFunction[]> ByKind = new()
    {
        ["Time"] = TimeFunctions.All,
        ["Math"] = MathFunctions.All,
        ["String"] = [.. TextFunctions.All, .. Patterns.All],
        ["Conditional"] = Conditional,
    };

    private static readonly Dictionary<string, ScalarFunction> ByName =
        new(from functions in ByKind.Values from function in functions from name in function.Names.Split(' ') select KeyValuePair.Create(name, function));

    public static IEnumerable<string> Names => ByName.Keys;

    public static IEnumerable<(string Kind, IEnumerable<string> Names)> Kinds =>
        ByKind.Select(kind => (kind.Key, kind.Value.SelectMany(function => function.Names.Split(' '))));

    public static bool IsMath(string name) => MathFunctions.All.Contains(ByName[name]);

    public static Expr Bind(Invocation call)
    {
        ScalarFunction function = ByName[call.Name];
        if (call.Count < function.MinArguments || call.Count > function.MaxArguments)
        {
            string expected = call.Count < function.MinArguments ? $"at least {function.MinArguments}" : $"at most {function.MaxArguments}";
            throw new StatementException($"the number of arguments of {call.Name} must be {expected}, not {call.Count}{FunctionReference.UsageOf(call.Name)}");
        }

        return function.Bind(call with { Name = function.Names.Split(' ')[0] });
    }

    private static Case NullIf(Invocation call)
    {
        Compare equal = Coercions.Comparison(Comparator.Equal, call[0], call[1]);
        Expr value = call[0].Type.IsInteger && call[1].Type.IsInteger ? call[0] : Coercions.Unify(call.Arguments)[0];
        return new Case([equal], [Constant.Null(value.Type), value]);
    }

    private static Call Extreme(Invocation call, int sign)
    {
        ValueList<Expr> values = Coercions.Unify(call.Arguments);
        return new Call(call.Name, values, values[0].Type, Predicates.Extreme(values[0].Type, sign)) { IsStrict = false };
    }
}
