using NodaTime;
using Tsdb.Sql.Time;

namespace Tsdb.Sql.Tests;

public sealed class BinsTests
{
    // Havana changes its clocks at midnight, and Lord Howe by half an hour.
    [Test]
    public void FloorAndNext_AroundClockChanges_DivideTimeWithoutGaps(
        [Values("Europe/Berlin", "America/Havana", "America/Santiago", "Australia/Lord_Howe")] string name, [Values(20, 60, 150, 1440)] int minutes)
    {
        DateTimeZone zone = DateTimeZoneProviders.Tzdb[name];
        var bins = new Bins(0, minutes * WallClock.MinuteNs, 0, zone);
        long firstNs = WallClock.OffsetPeriod(WallClock.StartOf(new DateOnly(2024, 1, 1)), zone).EndNs;
        foreach (long changeNs in new[] { firstNs, WallClock.OffsetPeriod(firstNs, zone).EndNs })
        {
            long startNs = bins.Floor(changeNs - (2 * WallClock.DayNs));
            for (long timeNs = startNs; timeNs < changeNs + (2 * WallClock.DayNs); timeNs += 10 * WallClock.MinuteNs)
            {
                startNs = timeNs >= bins.Next(startNs) ? timeNs : startNs;
                Assert.That(bins.Floor(timeNs), Is.EqualTo(startNs));
                Assert.That(LocalBin(timeNs), Is.EqualTo(LocalBin(startNs)), TimeText.Timestamp(timeNs, zone));
            }
        }

        long LocalBin(long timeNs) => WallClock.ToLocal(timeNs, zone) / bins.StepNs;
    }
}
