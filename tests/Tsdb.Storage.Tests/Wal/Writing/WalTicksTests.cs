using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Tests.Wal.Writing;

public sealed class WalTicksTests
{
    [Test]
    public void Require_AfterNeedlessTicksHaveSlowedDown_KeepsTheSyncInterval()
    {
        List<double> delaysMs = [];
        var ticks = new WalTicks(TimeSpan.FromMilliseconds(100), delay => delaysMs.Add(delay.TotalMilliseconds));
        for (int i = 0; i < 100; i++)
        {
            ticks.OnTick(wasNeeded: false);
            ticks.Schedule();
            ticks.Schedule();
        }

        ticks.Require();
        ticks.Require();

        Assert.That((delaysMs.Count, delaysMs[0], delaysMs[^2], delaysMs[^1]), Is.EqualTo((101, 100, 1000, 100)));
    }
}
