using Microsoft.Extensions.Time.Testing;
using Tsdb.Storage.Flushing;

namespace Tsdb.Storage.Tests.Flushing;

public sealed class HeapWatchTests
{
    [Test]
    public void IsCollectionDue_AfterThreeBusyMinutes_WhenCalmAndAgainAfterTheCachesExpire()
    {
        const long Live = 100 << 20;
        var time = new FakeTimeProvider();
        var watch = new HeapWatch(time);
        watch.OnCollected(Live);
        List<int> collections = [];
        for (int minute = 1; minute < 60; minute++)
        {
            time.Advance(TimeSpan.FromMinutes(1));
            if (watch.IsCollectionDue(collections.Count == 0 ? 5 * Live : Live, allocatedBytes: (long)Math.Min(minute, 3) << 30))
            {
                collections.Add(minute);
                watch.OnCollected(Live);
            }
        }

        Assert.That(collections, Is.EqualTo([4, 15]));
    }
}
