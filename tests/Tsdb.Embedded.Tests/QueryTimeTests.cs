using Tsdb.Model.Time;
using Tsdb.Query.Results;

namespace Tsdb.Embedded.Tests;

public sealed class QueryTimeTests : OpenDatabaseFixture
{
    [TestCase("temperature")]
    [TestCase("last_over_time(temperature[1m])")]
    [TestCase("temperature @ start()")]
    [TestCase("temperature @ end()")]
    [TestCase("sum(temperature) + time() * 0")]
    public async Task QueryAsync_AtTheTimeOfAWrite_SeesItAndNoLaterOne(string query)
    {
        DateTimeOffset[] times = [Now, DateTimeOffset.UnixEpoch.AddTicks(-7_654)];
        foreach (DateTimeOffset at in times)
        {
            Db.Write(Kitchen, at.AddTicks(-1), 1);
            Db.Write(Kitchen, at, 2);
            Db.Write(Kitchen, at.AddTicks(1), 3);
            using QueryResult result = await Db.QueryAsync(query, at.ToOffset(TimeSpan.FromHours(2)));
            ResultPoint point = result.Series.Single().Single();
            Assert.That((point.Timestamp, point.Value, result.StepTime(0)), Is.EqualTo((at, 2d, at)));
        }
    }

    [Test]
    public void Query_RangeSelectorWithOffset_IsOpenAtItsExactStartAndClosedAtItsEnd()
    {
        DateTimeOffset[] times = [Now.AddSeconds(-60), Now.AddSeconds(-60).AddTicks(1), Now, Now.AddTicks(1)];
        Array.ForEach(times, at => Db.Write(Kitchen, at, 1));
        using QueryResult result = Db.Query("temperature[1m] offset 5s", Now.AddSeconds(5));
        Assert.That(result.Series.Single().Select(point => point.Timestamp), Is.EqualTo(times[1..3]));
    }

    [Test]
    public async Task QueryRangeAsync_StepsAtTheTimesOfWrites_SeeEachOfThem(
        [Values(10_000, 19_999, 150_000_000, 150_003_333)] long stepTicks, [Values] bool isFlushed)
    {
        DateTimeOffset[] times = [.. Enumerable.Range(0, 100).Select(step => Now.AddTicks(step * stepTicks))];
        foreach ((int index, DateTimeOffset at) in times.Index())
        {
            Db.Write(Kitchen, at, index);
            Db.Write(Kitchen, at.AddTicks(1), -1);
        }

        if (isFlushed)
        {
            await Db.CompactAsync();
        }

        using QueryResult result = await Db.QueryRangeAsync("temperature", Now, times[^1], TimeSpan.FromTicks(stepTicks));
        Assert.That(result.Series.Single().Select(point => ((int)point.Value, point.Timestamp)), Is.EqualTo(times.Index()));
        Assert.That(result.StepTimeMs(99), Is.EqualTo(times[^1].ToUnixTimeMilliseconds()));
    }

    [Test]
    public void QueryRange_EndBetweenSteps_IsExactForTheEndModifier()
    {
        DateTimeOffset end = Now.AddSeconds(2).AddTicks(-1);
        Db.Write(Kitchen, end, 7);
        using QueryResult result = Db.QueryRange("temperature @ end()", Now, end, TimeSpan.FromSeconds(1));
        Assert.That(result.Series.Single().Select(point => point.Value), Is.EqualTo(new[] { 7d, 7d }));
    }

    [Test]
    public void Query_Subquery_KeepsItsAlignedSteps()
    {
        using QueryResult result = Db.Query("vector(1)[2s:1s]", Now);
        Assert.That(result.Series.Single().Select(point => point.TimestampNs / 1e9), Is.EqualTo(new[] { 1_699_999_999d, 1_700_000_000d }));
    }

    [Test]
    public void Query_Milliseconds_DoesNotSeeTheRestOfThatMillisecond()
    {
        Db.Write(Kitchen, Now, 1);
        using QueryResult result = Db.Query("temperature", Now.ToUnixTimeMilliseconds());
        Assert.That(result.Series, Is.Empty);
    }

    [Test]
    public void QueryRange_EndBeforeStartOrStepTooShort_Throws()
    {
        Assert.That(() => Db.QueryRange("1", Now, Now.AddTicks(-1), TimeSpan.FromSeconds(1)), Throws.ArgumentException);
        Assert.That(() => Db.QueryRange("1", Now, Now, TimeSpan.FromTicks(9_999)), Throws.TypeOf<ArgumentOutOfRangeException>());
    }

    [TestCase(1677, 10)]
    [TestCase(2023, 1)]
    [TestCase(2262, 3)]
    public async Task SelectAndDelete_AtTheTimeOfAWrite_FindExactlyIt(int year, int month)
    {
        DateTimeOffset at = new DateTimeOffset(year, month, 1, 0, 0, 0, TimeSpan.Zero).AddTicks(7_654);
        Db.Write(Kitchen, at, 1);
        Db.Write(Kitchen, at.AddTicks(1), 2);
        Assert.That((await Db.SelectAsync([], at, at).SingleAsync()).Samples.Single().Value, Is.EqualTo(1));

        await Db.DeleteAsync([[]], TimeRange.Between(at, at));
        Assert.That((await Db.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue).SingleAsync()).Samples.Single().Value, Is.EqualTo(2));
    }
}
