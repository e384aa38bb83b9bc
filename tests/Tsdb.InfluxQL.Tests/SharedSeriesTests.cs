namespace Tsdb.InfluxQL.Tests;

/// <summary>Deletions in the databases <c>d</c> and <c>tsdb</c> of a directory that does not keep databases as labels.</summary>
public sealed class SharedSeriesTests
{
    private const string Rows = "SELECT v FROM tsdb..m; SELECT v FROM tsdb.common.m; SELECT v FROM tsdb.loose.m; SELECT v FROM d.own.m";
    private const string All = "m: 1 1i; m: 2 2i; m: 3 3i; m: 4 4i";

    [TestCase("d", "DELETE FROM m", "share their series", All)]
    [TestCase("d", "DELETE FROM m WHERE time > 1s", "share their series", All)]
    [TestCase("unknown", "DROP SERIES FROM /./", "share their series", All)]
    [TestCase("d", "DROP MEASUREMENT m", "share their series", All)]
    [TestCase("d", "DROP FIELD v FROM m", "share their series", All)]
    [TestCase("d", "DROP RETENTION POLICY common ON d", "belongs to the database tsdb", All)]
    [TestCase("d", "ALTER RETENTION POLICY common ON d DURATION 1h", "belongs to the database tsdb", All)]
    [TestCase("d", "DROP RETENTION POLICY own ON tsdb", "belongs to the database d", All)]
    [TestCase("d", "ALTER RETENTION POLICY own ON tsdb DURATION 1h", "belongs to the database d", All)]
    [TestCase("d", "CREATE RETENTION POLICY loose ON d DURATION 1h REPLICATION 1; DROP RETENTION POLICY loose ON d", "^; $", All)]
    [TestCase("d", "DELETE FROM m WHERE time > 3s", "^$", "m: 1 1i; m: 2 2i; m: 3 3i; ")]
    [TestCase("tsdb", "DELETE FROM m WHERE time > 3s; DELETE FROM m WHERE time < 3s", "^; $", "; ; m: 3 3i; m: 4 4i")]
    [TestCase(null, "CREATE RETENTION POLICY loose ON tsdb DURATION INF REPLICATION 1; DROP MEASUREMENT m", "^; $", "; ; ; m: 4 4i")]
    public async Task Statement_InOneDatabase_LeavesTheRowsOfOthers(string? database, string statement, string outcome, string remaining)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            configure: o => TestDatabase.Shared(o with { Storage = new() { EnforceRetentionPolicies = true } }));
        await test.WriteAsync("m v=1i 1", database: "");
        await test.RunAsync("CREATE RETENTION POLICY common ON tsdb DURATION INF REPLICATION 1; CREATE RETENTION POLICY own ON d DURATION INF REPLICATION 1");
        await test.WriteAsync("m v=2i 2", "common", database: "");
        await test.WriteAsync("m v=3i 3", "loose", database: "");
        await test.WriteAsync("m v=4i 4", "own", database: "");

        Assert.That(await test.RunAsync(statement, new() { Database = database }), Does.Match(outcome));
        Assert.That(await test.RunAsync(Rows), Is.EqualTo(remaining));
    }
}
