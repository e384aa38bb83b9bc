using Tsdb.AspNetCore.Queries;

namespace Tsdb.Server.Tests.Queries;

public sealed class QuickQueriesTests
{
    private static readonly TimeSpan Quick = QuickQueries.MaxDuration / 2;

    [Test]
    public void Contains_LastRunWasFast_TrueForShiftedRange()
    {
        var queries = new QuickQueries();
        Assert.That(queries.Contains(Query("up", 0, 60_000, 1000)), Is.False);

        queries.Record(Query("up", 0, 60_000, 1000), Quick);

        Assert.That(queries.Contains(Query("up", 5000, 65_000, 1000)), Is.True);
    }

    [TestCase("down", 60_000L, 1000L, TestName = "Contains_AnotherText_False")]
    [TestCase("up", 3_600_000L, 1000L, TestName = "Contains_ALongerRange_False")]
    [TestCase("up", 60_000L, 1L, TestName = "Contains_ShorterSteps_False")]
    public void Contains_AnotherQuery_False(string text, long endMs, long stepMs)
    {
        var queries = new QuickQueries();
        queries.Record(Query("up", 0, 60_000, 1000), Quick);

        Assert.That(queries.Contains(Query(text, 0, endMs, stepMs)), Is.False);
    }

    [Test]
    public void Contains_LastRunWasSlow_False()
    {
        var queries = new QuickQueries();
        queries.Record(Query("up", 0, 60_000, 1000), Quick);
        queries.Record(Query("up", 0, 60_000, 1000), QuickQueries.MaxDuration);

        Assert.That(queries.Contains(Query("up", 0, 60_000, 1000)), Is.False);
    }

    [Test]
    public void Contains_NonPromQlRequest_False()
    {
        var queries = new QuickQueries();
        queries.Record(new QueryDescription("/api/v1/series"), Quick);

        Assert.That(queries.Contains(new QueryDescription("/api/v1/series")), Is.False);
    }

    [Test]
    public void Contains_LookupOfTheSameShape_True()
    {
        var queries = new QuickQueries();
        queries.Record(new QueryDescription("/api/v1/labels?start=1&end=2") { Shape = 7 }, Quick);

        Assert.That(queries.Contains(new QueryDescription("/api/v1/labels?start=2&end=3") { Shape = 7 }), Is.True);
        Assert.That(queries.Contains(new QueryDescription("/api/v1/labels?start=1&end=2") { Shape = 8 }), Is.False);
    }

    private static QueryDescription Query(string text, long startMs, long endMs, long stepMs) => new(text) { Range = (startMs, endMs, stepMs) };
}
