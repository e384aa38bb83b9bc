using Tsdb.Model.Time;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Tests;

public sealed class TimeSlicerTests
{
    private const int MaxRows = 100;

    [Test]
    public void Slices_OfBurstsFarApart_HaveEachTimeOnceAndInOrder([Values] bool isDescending, [Range(0, 9)] int seed)
    {
        var random = new Random(seed);
        IEnumerable<long> bursts = Enumerable.Range(0, 5).Select(_ => random.NextInt64() - (long.MaxValue / 2))
            .SelectMany(startNs => Enumerable.Range(0, 300).Select(i => startNs + (i * (1L << (4 * seed)))));
        long[] timesNs = [long.MinValue, .. bursts.Order(), long.MaxValue];
        timesNs = isDescending ? [.. timesNs.OrderDescending()] : timesNs;

        // The estimate misses the first two bursts.
        var slicer = new TimeSlicer(
            TimeRange.All, isDescending, firstRows: 10, (range, isEstimate) => [.. timesNs.Where(range.Contains).Skip(isEstimate ? 700 : 0).Take(1)]);
        List<long> read = [];
        for (int attempts = 0; slicer.MoveNext(); attempts++)
        {
            Assert.That(attempts, Is.LessThan(150));
            long[] own = [.. timesNs.Where(slicer.Current.Contains)];
            if (own.Length > MaxRows)
            {
                slicer.Reject();
                continue;
            }

            read.AddRange(own);
            slicer.Accept(own.Length == 0 ? TimeSlicer.Growth : 0.8 * MaxRows / own.Length, mayHaveGap: own.Length == 0);
        }

        Assert.That(read, Is.EqualTo(timesNs));
    }

    [Test]
    public void Slices_WithWindows_CutNone()
    {
        var slicer = new TimeSlicer(new TimeRange(5, 9999), isDescending: true, firstRows: 2, (range, _) => [Math.Min(range.MaxTimeNs, 1234)])
        {
            Windows = new Windowing(new WindowLength(10), OffsetNs: 0, Zone: null),
        };
        List<TimeRange> slices = [];
        for (; slicer.MoveNext(); slicer.Accept(TimeSlicer.Growth, mayHaveGap: true))
        {
            slices.Add(slicer.Current);
        }

        Assert.That(slices, Is.EqualTo(new TimeRange[] { new(1210, 9999), new(1050, 1209), new(5, 1049) }));
    }

    [Test]
    public void MoveNext_WithoutRows_IsFalse() => Assert.That(new TimeSlicer(TimeRange.All, isDescending: false, 1, (_, _) => []).MoveNext(), Is.False);
}
