using Microsoft.Extensions.Time.Testing;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

public sealed class BackupNameTests
{
    [Test]
    public void NewName_ClockJumps_SortsAfterEarlierNames()
    {
        var random = new Random(1);
        var clock = new FakeTimeProvider(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        List<string> names = ["20251231T000000.000Z-ffffffff"]; // a name in the format of earlier releases
        for (int i = 0; i < 200; i++)
        {
            clock.AdjustTime(clock.GetUtcNow() + TimeSpan.FromMilliseconds(random.Next(-5000, 5000)));
            names.Add(BackupCatalog.NewName(names, clock, random));
        }

        Assert.That(names, Is.Ordered.Using((IComparer<string>)StringComparer.Ordinal).And.Unique);
    }

    [Test]
    public void NewName_CorrectClock_UsesCurrentTime() => Assert.That(
        BackupCatalog.NewName(
            ["weekly", "20260101T000000.000Z-00000000"], new FakeTimeProvider(new DateTimeOffset(2026, 1, 1, 0, 0, 1, TimeSpan.Zero)), new Random(1)),
        Does.Match("^20260101T000001.000Z-[0-9a-f]{8}$"));
}
