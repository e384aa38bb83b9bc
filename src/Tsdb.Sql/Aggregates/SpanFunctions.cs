using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Aggregates;

/// <summary>The names and arguments of the aggregates that weigh the spans between rows. Each is the sum of a <see cref="SpanMeasure"/>.</summary>
internal static class SpanFunctions
{
    public const string Mean = "time_weighted_avg";
    public const string Integral = "integral";
    public const string Increase = "increase";

    public static readonly string[] Names = [Mean, Integral, Increase];

    /// <summary>Returns the call with checked arguments: the value, the unit of an integral, whether the spans are linear, and their limit.</summary>
    /// <exception cref="StatementException">The function does not take such arguments.</exception>
    public static AggregateCall Resolve(Invocation call)
    {
        int required = call.Name == Integral ? 2 : 1;
        bool hasLimit = call.Count > required && IsDuration(call[^1]);
        int methods = call.Count - required - (hasLimit ? 1 : 0);
        bool hasValue = call.Arguments is [{ Type: { IsNumber: true } or { Kind: SqlKind.Boolean } }, ..];
        if (!hasValue || methods < 0 || methods > (call.Name == Increase ? 0 : 1))
        {
            throw AggregateFunctions.Mismatch(call.Name, call.Arguments);
        }

        bool isLinear = methods > 0 && call.TextAt(required).ToLowerInvariant() switch
        {
            "linear" => true,
            "locf" => false,
            _ => throw new StatementException($"the method of {call.Name} must be 'linear', or 'locf', which holds the earlier value and is the default"),
        };
        Expr unit = call.Name == Integral ? DurationAt(call, 1, "unit") : Constant.Null(SqlType.Duration);
        Expr limit = hasLimit ? DurationAt(call, call.Count - 1, "longest span") : Constant.Null(SqlType.Duration);
        Expr value = call.Name == Increase && call[0].Type.IsInteger ? call[0] : call[0].To(SqlType.Float64);
        return new AggregateCall(call.Name, [value, unit, Constant.Of(isLinear), limit], SqlType.Float64);
    }

    public static SpanKind KindOf(AggregateCall call) =>
        call.Name == Increase ? SpanKind.Increase : call.Arguments[2] == Constant.Of(true) ? SpanKind.Linear : SpanKind.Held;

    /// <summary>Returns the <see cref="SpanMeasure.LimitNs"/> of a call.</summary>
    public static long? LimitOf(AggregateCall call) => call.Arguments[3] is Constant { Value: { IsNull: false } limit } ? limit.AsInt64() : null;

    private static bool IsDuration(Expr argument) => argument.Type == SqlType.Duration
        || (argument is Constant { Value.Type: FieldType.Text } text && IntervalText.Parse(text.Value.AsString()) is not null);

    private static Constant DurationAt(Invocation call, int index, string meaning) =>
        call.ConstantAt(index, SqlType.Duration).To(SqlType.Duration) is Constant duration && duration.Value.AsInt64() > 0
            ? duration
            : throw new StatementException($"the {meaning} of {call.Name} must be greater than zero");
}
