using NodaTime;

namespace Tsdb.Sql.Time;

/// <summary>Divides time into bins.</summary>
/// <param name="Months">The length in months, or 0.</param>
/// <param name="StepNs">Otherwise, the length in nanoseconds.</param>
/// <param name="OriginNs">The start of one bin, in local time if there is a zone.</param>
/// <param name="Zone">The zone whose wall clock the bins follow, if any.</param>
internal sealed record Bins(int Months, long StepNs, long OriginNs, DateTimeZone? Zone = null)
{
    /// <summary>True if all bins have the length <see cref="StepNs"/>.</summary>
    public bool IsFixed => Months == 0 && Zone is null;

    /// <summary>Returns the start of the bin of a time.</summary>
    public long Floor(long timeNs)
    {
        if (Zone is null)
        {
            return LocalStart(timeNs, 0);
        }

        long offsetNs = WallClock.OffsetNs(timeNs, Zone);
        long localNs = LocalStart(checked(timeNs + offsetNs), 0);
        long changeNs = WallClock.OffsetPeriod(timeNs, Zone).StartNs;

        // An hour that the clock repeats has its own bins, but a repeated midnight starts no second day.
        if (localNs - offsetNs > changeNs || (localNs - offsetNs == changeNs && !OutlastsRepetition(changeNs, offsetNs)))
        {
            return Months == 0 && StepNs < WallClock.DayNs ? localNs - offsetNs : WallClock.ToUtc(localNs, Zone);
        }

        bool spansChange = localNs == LocalStart(WallClock.ToLocal(changeNs - 1, Zone), 0);
        return spansChange ? Floor(changeNs - 1) : changeNs;
    }

    /// <summary>Returns the start of the bin after that of a time; <see cref="long.MaxValue"/> if there is none.</summary>
    public long Next(long timeNs)
    {
        try
        {
            long nextNs = timeNs;
            do
            {
                long offsetNs = WallClock.OffsetNs(nextNs, Zone);
                nextNs = Math.Min(checked(LocalStart(nextNs + offsetNs, 1) - offsetNs), WallClock.OffsetPeriod(nextNs, Zone).EndNs);
            }
            while (Zone is not null && nextNs < long.MaxValue && Floor(nextNs) <= timeNs);
            return nextNs;
        }
        catch (OverflowException)
        {
            return long.MaxValue;
        }
    }

    private long LocalStart(long localNs, int binsLater)
    {
        if (Months == 0)
        {
            long elapsedNs = WallClock.Modulo(localNs, StepNs) - WallClock.Modulo(OriginNs, StepNs);
            return checked(localNs - (elapsedNs < 0 ? elapsedNs + StepNs : elapsedNs) + (binsLater * StepNs));
        }

        DateOnly date = WallClock.DateOf(localNs);
        DateOnly origin = WallClock.DateOf(OriginNs);
        long bin = WallClock.FloorDivide((12 * (date.Year - origin.Year)) + date.Month - origin.Month, Months);
        bin -= WallClock.AddMonths(OriginNs, bin * Months) > localNs ? 1 : 0;
        return WallClock.AddMonths(OriginNs, (bin + binsLater) * Months);
    }

    // When 02:00 to 03:00 is repeated, the bin from 02:00 to 04:00 starts at the earlier 02:00, and has three hours.
    private bool OutlastsRepetition(long changeNs, long offsetNs) =>
        Months == 0 && WallClock.OffsetNs(changeNs - 1, Zone) - offsetNs is > 0 and long repeatedNs && StepNs > repeatedNs && StepNs < WallClock.DayNs;
}
