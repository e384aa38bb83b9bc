using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Testing.Files;

namespace Tsdb.Sql.Tests;

public sealed class CatalogTests
{
    [TestCase("m v=1i 1\nm v=2.5 2", "1, 2.5")]
    [TestCase("m v=\"a\" 1\nm v=2i 2", "a, 2")]
    [TestCase("m v=true 1\nm v=\"a\" 2", "true, a")]
    [TestCase("m v=true 1\nm v=2i 2", "1i, 2i")]
    [TestCase("m,v=a w=1 1\nm v=2 2", "a, 2.0")]
    [TestCase("m v=\"a\" 1\nm,v=b w=1 2", "a, b")]
    [TestCase("m,id=a v=21.5 2\nm,id=b v=19i 1", "19, 21.5")]
    [TestCase("m,id=a v=-1i 2\nm,id=b v=19u 1", "19, -1")]
    public async Task Column_WithSeveralMeanings_ShowsTheValueOfEachRow(string lines, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(lines);

        Answer answer = test.Query("SELECT v FROM m ORDER BY time");

        Assert.That(answer.ToString(), Is.EqualTo(expected));
        Assert.That(answer.Warnings, Is.Empty);
        Assert.That(test.Query("SELECT count(*) FROM m").ToString(), Is.EqualTo("2i"));
    }

    [Test]
    public async Task Metric_OfAnotherProtocol_HasAValueAndNoRowsForMarkers()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync();
        foreach ((string job, long timeNs, double value) in new[] { ("a", 1L, 1.0), ("a", 2, StalenessMarker.Value), ("b", 3, double.NaN) })
        {
            test.Database.Write(LabelSet.OfMetric("up", ("db", "d"), ("job", job)), timeNs, value);
        }

        await test.Database.CompactAsync();

        Assert.That(test.Query("SELECT * FROM up").ToString(), Is.EqualTo("a 1 1"));
        Assert.That(test.Query("SELECT DISTINCT job FROM up").ToString(), Is.EqualTo("a"));
        Assert.That(test.Query("SELECT count(*), max(time) FROM up").ToString(), Is.EqualTo("1i 1"));
        Assert.That(test.Query("SELECT table_name FROM information_schema.tables WHERE table_schema = 'iox'").ToString(), Is.EqualTo("up"));
    }

    [Test]
    public async Task Table_NotFoundAfterTheCatalogWasLost_NamesTheLoss()
    {
        var disk = new InMemoryFileSystem();
        await using (TestDatabase before = await TestDatabase.OpenAsync("m v=1 1", options => options with { FileSystem = disk }))
        {
            await before.Database.CompactAsync();
        }

        disk.DeleteFile("/data/SCHEMA");
        await using TestDatabase test = await TestDatabase.OpenAsync(configure: options => options with { FileSystem = disk });

        Assert.That(() => test.Query("SELECT v FROM m"), Throws.Exception.With.Message.Contains("catalog was corrupt or missing"));
    }

    [Test]
    public async Task Fraction_ThatAnotherProtocolWroteToIntegers_FailsUnlessAPartialResultIsAllowed()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m n=2i 1");
        test.Database.Write(LabelSet.OfMetric("m_n", ("db", "d")), 2, 0.5);
        await test.Database.CompactAsync();
        const string Query = "SELECT sum(n), selector_last(n, time) FROM m";

        Answer answer = test.Query(Query, TestDatabase.Request with { AllowsPartial = true });

        Assert.That(() => test.Query(Query), Throws.Exception.Message.Contains("cannot hold some of its values"));
        Assert.That(answer.ToString(), Is.EqualTo("2i 2i 1"));
        Assert.That(answer.Warnings, Has.One.Contains("cannot hold some of its values"));
    }

    [Test]
    public async Task Table_InTwoRetentionPolicies_HasTheColumnsAndRowsOfOne()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,host=a v=1 1");
        await test.RunInfluxQLAsync("CREATE RETENTION POLICY archive ON d DURATION INF REPLICATION 1");
        await test.RunInfluxQLAsync("SELECT v * 5 AS w INTO archive.m FROM m");

        Assert.That(test.Query("SELECT * FROM m").ToString(), Is.EqualTo("a 1 1"));
        Assert.That(test.Query("SELECT * FROM m", TestDatabase.Request with { RetentionPolicy = "archive" }).ToString(), Is.EqualTo("1 5"));
    }
}
