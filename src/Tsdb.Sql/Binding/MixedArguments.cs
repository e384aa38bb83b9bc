using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Binding;

/// <summary>Chooses the reading of each <see cref="MixedValue"/> among the arguments of a scalar function.</summary>
internal static class MixedArguments
{
    public static Expr Bind(MixedFields fields, string function, Expr[] arguments, Func<Expr[], Expr> bind) => function switch
    {
        _ when !Array.Exists(arguments, argument => argument is MixedValue) => bind(arguments),
        "coalesce" or "nvl" or "ifnull" => MixedValue.Choose(arguments, bind),
        "nullif" when arguments is [var value, _] => NullIf(value, fields.Equal(arguments)),
        "greatest" or "least" when Array.Exists(arguments, argument => argument is not MixedValue && argument.Type == SqlType.Text) =>
            bind(Array.ConvertAll(arguments, argument => argument.ReadAs(SqlType.Text))),
        "greatest" or "least" => MixedValue.AsExtreme(MixedValue.Choose(arguments, bind)),
        _ when ScalarFunctions.IsMath(function) => bind(Array.ConvertAll(arguments, Readings.OwnValues)),
        _ => BindFirstThatFits([Readings.OriginalValues, argument => argument.ReadAs(SqlType.Text), Readings.OwnValues], arguments, bind),
    };

    private static Expr NullIf(Expr value, Expr condition) => MixedValue.Lift([value], each => new Case([condition], [Constant.Null(each[0].Type), each[0]]));

    private static Expr BindFirstThatFits(Converter<Expr, Expr>[] readings, Expr[] arguments, Func<Expr[], Expr> bind)
    {
        try
        {
            // A function that turns a number into text, such as upper, means the words too. Binding it to empty columns shows where it does so.
            Expr[] probes = Array.ConvertAll(arguments, argument => argument is MixedValue ? new ColumnRef("probe", readings[0](argument).Type) : argument);
            HashSet<Expr> asText = [.. bind(probes).SelfAndDescendants().OfType<Cast>().Where(cast => cast.Type == SqlType.Text).Select(cast => cast.Operand)];
            return bind([.. arguments.Select((argument, i) => asText.Contains(probes[i]) ? argument.AllValues() : readings[0](argument))]);
        }
        catch (StatementException) when (readings.Length > 1)
        {
            return BindFirstThatFits(readings[1..], arguments, bind);
        }
    }
}
