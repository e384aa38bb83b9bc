using Tsdb.Embedded;
using Tsdb.Model.Labels;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Deletions by database, beside metrics that have a label <c>db</c> of their own.</summary>
public sealed class OwnDatabaseLabelTests
{
    private static readonly string[] ByDatabase =
    [
        "DROP DATABASE d", "DROP RETENTION POLICY autogen ON d", "DELETE WHERE time < 1d", "DELETE WHERE host = 'a'", "DROP SERIES WHERE host = 'a'",
        "DROP SERIES FROM /.*/", "DELETE FROM /./", "DELETE WHERE _name != 'other'",
    ];

    [TestCaseSource(nameof(ByDatabase))]
    public async Task Delete_ByDatabase_BesideAnExportersMetric_IsRejected(string statement)
    {
        await using TestDatabase test = await OpenWithAsync(LabelSet.OfMetric("pgsize", ("db", "d"), ("host", "a")));

        Assert.That(await test.RunAsync(statement), Does.StartWith("error: ").And.Contain("pgsize may be an exporter's own").And.Contain("{db=\"d\"}"));
        Assert.That(await MetricsAsync(test), Is.EquivalentTo(["m_v", "pgsize"]));
    }

    [TestCaseSource(nameof(ByDatabase))]
    public async Task Delete_ByDatabase_KeepsTheResultsOfRules_AndDeletesWhatWasWrittenToIt(string statement)
    {
        await using TestDatabase test = await OpenWithAsync(
            LabelSet.OfMetric("ALERTS", ("db", "d"), ("host", "a")),
            LabelSet.OfMetric("host:v:max", ("db", "d"), ("host", "a")),
            LabelSet.OfMetric("pgsize", ("db", "d"), ("exported_db", "orders"), ("host", "a")));

        Assert.That(await test.RunAsync(statement), Is.Empty);
        Assert.That(await MetricsAsync(test), Is.EquivalentTo(["ALERTS", "host:v:max"]));
    }

    [TestCase("DROP MEASUREMENT m", "pgsize")]
    [TestCase("DELETE WHERE _name = 'm'", "pgsize")]
    [TestCase("DELETE WHERE room = 'hall'", "pgsize")]
    [TestCase("DROP MEASUREMENT pgsize", "m_v")]
    [TestCase("DELETE FROM /^pg/", "m_v")]
    public async Task Delete_OfWhatIsNamed_BesideAnExportersMetric_Succeeds(string statement, string left)
    {
        await using TestDatabase test = await OpenWithAsync(LabelSet.OfMetric("pgsize", ("db", "d"), ("host", "a")));

        Assert.That(await test.RunAsync(statement), Is.Empty);
        Assert.That(await MetricsAsync(test), Is.EqualTo([left]));
    }

    [Test]
    public async Task Delete_ByDatabase_BetweenTheSamplesOfAnExportersMetric_Succeeds()
    {
        var size = LabelSet.OfMetric("pgsize", ("db", "d"));
        await using TestDatabase test = await OpenWithAsync(size);
        test.Database.Write(size, DateTimeOffset.UnixEpoch, 1);
        await test.Database.CompactAsync();

        Assert.That(await test.RunAsync("DELETE WHERE time > 1h AND time < 2h"), Is.Empty);
    }

    [Test]
    public async Task DropDatabase_ThatOnlyAnExportersLabelNames_KeepsTheMetric()
    {
        await using TestDatabase test = await OpenWithAsync(LabelSet.OfMetric("pgsize", ("db", "shop")));

        Assert.That(await test.WarningsAsync("DROP DATABASE shop"), Has.One.Contain("pgsize are kept"));
        Assert.That(await MetricsAsync(test), Is.EquivalentTo(["m_v", "pgsize"]));
    }

    private static async Task<TestDatabase> OpenWithAsync(params LabelSet[] metrics)
    {
        TestDatabase test = await TestDatabase.OpenAsync("m,host=a,room=hall v=1 86399");
        var batch = new SampleBatch();
        Array.ForEach(metrics, labels => batch.Add(labels, test.Clock.GetUtcNow().AddSeconds(-1), 1));
        await test.Database.WriteAsync(batch);
        return test;
    }

    private static async Task<IEnumerable<string>> MetricsAsync(TestDatabase test) =>
        (await test.Database.QueryAsync("{__name__=~\".+\"}")).Series.Select(series => series.Labels[LabelNames.MetricName]);
}
