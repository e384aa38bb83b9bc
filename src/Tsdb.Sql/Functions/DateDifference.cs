using NodaTime;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary><c>date_diff</c>, which counts the boundaries of a unit as DuckDB does: from 00:59 to 01:01, that is one hour.</summary>
internal static class DateDifference
{
    public static Expr Bind(Invocation call)
    {
        string name = call.TextAt(0).ToLowerInvariant();
        SqlInterval unit = IntervalText.Unit(name) ?? throw new StatementException($"the unit '{name}' of {call.Name} is not supported");
        SqlType type = Coercions.CommonTime([call[1], call[2]]);
        (Expr start, Expr end) = (call.As(1, type), call.As(2, type));
        DateTimeZone? zone = type.Zone;

        // Weeks are whole multiples of seven days, wherever they begin.
        Kernel kernel = Kernels.OfBits(
            SqlType.Int64, (startNs, endNs) => checked(NumberOf(endNs, unit, zone) - NumberOf(startNs, unit, zone)) / Math.Max(1, unit.Days));
        return new Call($"{name}_diff", [start, end], SqlType.Int64, kernel);
    }

    // Returns the number of the unit that holds a time; for weeks, that of the day.
    private static long NumberOf(long timeNs, SqlInterval unit, DateTimeZone? zone)
    {
        if (unit.Ns > 0)
        {
            // An hour that the clock skips does not count, but the hours of India still begin at half past.
            return WallClock.FloorDivide(checked(timeNs + (WallClock.OffsetNs(timeNs, zone) % unit.Ns)), unit.Ns);
        }

        DateOnly date = WallClock.DateOf(WallClock.ToLocal(timeNs, zone));
        return unit.Months > 0 ? ((12 * date.Year) + date.Month - 1) / unit.Months : date.DayNumber;
    }
}
