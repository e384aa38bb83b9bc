using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Binding;

/// <summary>Binds <c>AT TIME ZONE</c>, which converts a time that has a zone, and takes any other as the reading of a clock in the new zone.</summary>
/// <remarks>
/// A stored time is an instant, but its type has no zone. For 15:00 UTC in Sydney, PostgreSQL returns 01:00 of the next day, and DataFusion 15:00 in Sydney,
/// which is another instant. Either would give some users wrong days, so such an operand is refused.
/// </remarks>
internal static class AtTimeZone
{
    public static Expr Bind(ExpressionBinder binder, Node time, Node zone)
    {
        Invocation call = binder.Invoke("at time zone", binder.Bind(time), binder.Bind(zone));
        SqlType zoned = TimeFunctions.ZonedType(call);
        if (call[0].Type != SqlType.Timestamp || zoned.Zone is { MinOffset.Seconds: 0, MaxOffset.Seconds: 0 })
        {
            return call[0].To(zoned);
        }

        if (!IsClockReading(time, binder.Input))
        {
            string name = call.TextAt(1);
            throw new StatementException($"AT TIME ZONE is ambiguous for a stored time: tz(time, '{name}') is the same instant in that zone, "
                + $"and to_local_time(time) AT TIME ZONE '{name}' is the same clock reading there");
        }

        return new Call("at_time_zone", [call[0]], zoned, Kernels.OfBits(zoned, (localNs, _) => WallClock.ToUtc(localNs, zoned.Zone)));
    }

    // True if the query spells the value out, or has it from to_local_time.
    private static bool IsClockReading(Node node, Relation input) => node switch
    {
        FunctionNode { Name: "to_local_time" } => true,
        FunctionNode { Name: "from_unixtime" } or SubqueryNode => false,
        NameNode => input.Plan is ValuesPlan,
        _ => node.Parts().All(part => IsClockReading(part, input)),
    };
}
