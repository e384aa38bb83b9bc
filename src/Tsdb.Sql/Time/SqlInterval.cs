using NodaTime;

namespace Tsdb.Sql.Time;

/// <summary>A length of time. Months and days follow the calendar.</summary>
internal readonly record struct SqlInterval(int Months, int Days, long Ns)
{
    /// <summary>The length without the months, with days of 24 hours.</summary>
    public long FixedNs => checked((long)(((Int128)Days * WallClock.DayNs) + Ns));

    public SqlInterval Times(long factor) => checked(new((int)(Months * factor), (int)(Days * factor), Ns * factor));

    public SqlInterval Plus(SqlInterval other) => checked(new(Months + other.Months, Days + other.Days, Ns + other.Ns));

    /// <exception cref="OverflowException">The result is not a timestamp.</exception>
    public long AddTo(long timeNs, DateTimeZone? zone)
    {
        if (Months == 0 && (Days == 0 || zone is null))
        {
            return checked(timeNs + FixedNs);
        }

        long localNs = checked(WallClock.AddMonths(WallClock.ToLocal(timeNs, zone), Months) + (Days * WallClock.DayNs));
        return checked(WallClock.ToUtc(localNs, zone) + Ns);
    }
}
