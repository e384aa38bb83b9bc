using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Tests.Chunks;

public sealed class HiddenTimesTests
{
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void Union_AnyRanges_HidesExactlyThoseRanges((byte From, byte Length)[] parts, byte from, byte length)
    {
        TimeRange[] ranges = [.. parts.Select(part => new TimeRange(part.From, part.From + (part.Length % 16)))];
        HiddenTimes? hidden = ranges.Select(HiddenTimes.Of).Aggregate((HiddenTimes?)null, HiddenTimes.Union);
        bool IsHidden(long timeNs) => ranges.Any(range => range.Contains(timeNs));
        if (hidden is null)
        {
            return;
        }

        var asked = new TimeRange(from, from + (length % 32));
        long[] times = [.. Enumerable.Range(from, (length % 32) + 1)];
        Assert.That(Enumerable.Range(0, 280).Where(time => hidden.Contains(time)), Is.EqualTo(Enumerable.Range(0, 280).Where(time => IsHidden(time))));
        Assert.That(hidden.Overlaps(asked), Is.EqualTo(times.Any(IsHidden)));
        Assert.That(hidden.Covers(asked), Is.EqualTo(times.All(IsHidden)));
        Assert.That(hidden.Within(asked).ToArray(), Is.EqualTo(hidden.Ranges.ToArray().Where(asked.Overlaps)));
        Assert.That(ranges.Select(HiddenTimes.Of).Aggregate((all, next) => all.With(next)).Ranges.ToArray(), Is.EqualTo(hidden.Ranges.ToArray()));

        double[] values = [.. times.Select(time => time * 0.5)];
        long[] expected = [.. times.Where(time => !IsHidden(time))];
        int left = hidden.RemoveFrom(times, values);
        Assert.That(times[..left], Is.EqualTo(expected));
        Assert.That(values[..left], Is.EqualTo(expected.Select(time => time * 0.5)));
    }

    [Test]
    public void Union_AdjacentRanges_AreMerged()
    {
        HiddenTimes? hidden = HiddenTimes.Union(HiddenTimes.Of(new TimeRange(5, 9)), HiddenTimes.Of(new TimeRange(1, 4)));

        Assert.That(hidden!.Ranges.ToArray(), Is.EqualTo(new[] { new TimeRange(1, 9) }));
    }

    [Test]
    public void RemoveFrom_EverythingHidden_LeavesNothing()
    {
        HiddenTimes hidden = HiddenTimes.Union(HiddenTimes.Of(TimeRange.All), HiddenTimes.Of(new TimeRange(0, 3)))!;

        Assert.That(hidden.RemoveFrom([long.MinValue, 0, long.MaxValue], new double[3]), Is.Zero);
        Assert.That(hidden.Covers(TimeRange.All), Is.True);
    }

    [Test]
    public void Of_EmptyRange_Throws() => Assert.That(() => HiddenTimes.Of(new TimeRange(2, 1)), Throws.TypeOf<ArgumentOutOfRangeException>());
}
