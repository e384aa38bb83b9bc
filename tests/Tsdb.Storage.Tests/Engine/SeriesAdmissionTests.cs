using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Tests.Engine;

public sealed class SeriesAdmissionTests
{
    [TestCase(2000, true)]
    [TestCase(1_000_000_000, false)]
    public void Guest_HeapAboveTheLimit_IsRejectedOnlyForItsOwnSeries(long series, bool isAdmitted)
    {
        var admission = new SeriesAdmission(limitBytes: 1, TimeProvider.System, NullLogger.Instance) { Guest = (64L << 30, () => series) };

        Assert.That(Enumerable.Range(0, 2000).All(_ => admission.HasMemoryFor(labelBytes: 50)), Is.EqualTo(isAdmitted));
    }
}
