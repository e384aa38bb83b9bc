namespace Tsdb.InfluxQL.Tests;

/// <summary>Stored data never changes its retention policy. Durations are enforced, and the points at 1 s and 2 s are a day old.</summary>
public sealed class PolicyTests
{
    private const string CreateHour = "CREATE RETENTION POLICY hour ON d DURATION 1h REPLICATION 1 DEFAULT";
    private const string CreateYear = "CREATE RETENTION POLICY year ON d DURATION 52w REPLICATION 1";

    [TestCase("CREATE DATABASE d WITH DURATION 1h", true)]
    [TestCase("CREATE DATABASE d WITH DURATION 1h NAME hour", true)]
    [TestCase("CREATE RETENTION POLICY autogen ON d DURATION 1h REPLICATION 1", true)]
    [TestCase("ALTER RETENTION POLICY hour ON d DURATION 1h DEFAULT", true)]
    [TestCase($"{CreateHour}; ALTER RETENTION POLICY hour ON d ADOPT", true)]
    [TestCase("CREATE DATABASE d; CREATE DATABASE d WITH NAME autogen", false)]
    [TestCase($"{CreateHour}; {CreateHour}; CREATE DATABASE d WITH NAME hour", false)]
    [TestCase($"{CreateHour}; DROP RETENTION POLICY hour ON d", false)]
    public async Task Statement_OnADatabaseWithData_LeavesItInAutogen(string statements, bool fails)
    {
        await using TestDatabase test = await OpenAsync("m v=1 1");

        Assert.That(await test.RunAsync(statements), fails ? Does.Contain("error") : Does.Not.Contain("error"));
        await test.Database.CompactAsync();
        Assert.That(await test.RunAsync("SELECT v FROM autogen.m"), Is.EqualTo("m: 1 1"));
    }

    [TestCase("m v=2 1", "year")]
    [TestCase("CREATE DATABASE d WITH NAME year\n# CONTEXT-RETENTION-POLICY:year\nm v=2 1", null)]
    public async Task Write_ToAnUndeclaredPolicy_HasItsOwnSeries(string lines, string? policy)
    {
        await using TestDatabase test = await OpenAsync("m v=1 1");
        Assert.That(await test.RunAsync("SELECT v FROM year.m"), Is.EqualTo("error: retention policy not found: year"));

        await test.WriteAsync(lines, policy);

        Assert.That(await test.RunAsync("SELECT v FROM m; SELECT v FROM year.m; SHOW RETENTION POLICIES"), Does.Match("^m: 1 1; m: 1 2; .*, year 0s"));
        Assert.That(test.Export(), Does.Contain("POLICY:year\nm v=2 "));
        Assert.That(await test.RunAsync("DROP RETENTION POLICY year ON d; SELECT v FROM m; SELECT v FROM year.m"), Does.StartWith("; m: 1 1; error"));
    }

    [Test]
    public async Task Select_DefaultPolicy_AdvisesOfPointsInAnUndeclaredOne()
    {
        await using TestDatabase test = await OpenAsync("other v=1 1");
        await test.WriteAsync("m v=2 2", policy: "year");

        foreach (string source in (string[])["m", "autogen.m", "/m/"])
        {
            Assert.That(await test.HintsAsync($"SELECT v FROM {source}"), Has.One.Contains("undeclared retention policy year"));
            Assert.That(await test.WarningsAsync($"SELECT v FROM {source}"), Is.Empty);
        }

        Assert.That(await test.HintsAsync("SELECT v FROM other, year.m"), Is.Empty);
        Assert.That(await test.HintsAsync("SELECT v FROM m WHERE time > 2s"), Is.Empty);
        await test.RunAsync(CreateYear);
        Assert.That(await test.HintsAsync("SELECT v FROM m"), Is.Empty);
    }

    [Test]
    public async Task Write_AfterTheDefaultPolicyIsDropped_IsRejected()
    {
        await using TestDatabase test = await OpenAsync("");
        await test.RunAsync($"{CreateYear}; DROP RETENTION POLICY autogen ON d");

        Assert.That(await test.RejectedAsync("m v=1 1"), Has.One.Contains("no default policy"));
    }

    [TestCase(CreateHour)]
    [TestCase("CREATE DATABASE d WITH DURATION 1h")]
    [TestCase("CREATE DATABASE d WITH DURATION 1h NAME hour")]
    [TestCase("ALTER RETENTION POLICY hour ON d DURATION 1h DEFAULT")]
    [TestCase("ALTER RETENTION POLICY autogen ON d DURATION 1h")]
    public async Task EarlierLines_WhenAClientRepeatsItsDefinition_ContinueAndDoNotExpire(string statement)
    {
        await using TestDatabase test = await OpenAsync("");
        test.WriteUnrecorded("m v=1 1");
        await test.WriteAsync("m v=2 2", policy: "hour");

        Assert.That(await test.WarningsAsync(statement), Has.One.Contains("expires nothing"));
        Assert.That(await test.RunAsync(statement), Is.Empty);
        await test.WriteAsync("m v=3 86000");
        await test.Database.CompactAsync();

        Assert.That(await test.RunAsync("SELECT v FROM m; SELECT count(v) FROM autogen.m"), Is.EqualTo("m: 1 1, 2 2, 86000 3; m: 0 3i"));
    }

    [Test]
    public async Task EarlierLines_AreDroppedOverwrittenOrExpiredOnlyOnceAdopted()
    {
        await using TestDatabase test = await OpenAsync("");
        test.WriteUnrecorded("m v=1 1\nm v=3 86000");
        await test.RunAsync($"{CreateHour}; {CreateYear}");

        Assert.That(await test.WarningsAsync("SELECT v FROM year.m"), Has.One.Contains("ADOPT"));
        Assert.That(await test.RunAsync("SELECT max(v) AS v INTO autogen.m FROM m"), Does.Contain("would overwrite its source"));
        Assert.That(await test.RunAsync("DROP RETENTION POLICY autogen ON d; DROP RETENTION POLICY hour ON d"), Does.StartWith("; error: nothing was dropped"));
        Assert.That(await test.RunAsync("SELECT v FROM m"), Is.EqualTo("m: 1 1, 86000 3"));
        Assert.That(await test.RunAsync("ALTER RETENTION POLICY hour ON d ADOPT; SELECT v FROM m"), Is.EqualTo("; m: 86000 3"));
        Assert.That(await test.WarningsAsync("SELECT v FROM year.m"), Is.Empty);
    }

    [Test]
    public async Task Write_ToAPolicyThatSharesEarlierLinesWithTheDefault_StaysInIt()
    {
        await using TestDatabase test = await OpenAsync("");
        test.WriteUnrecorded("m v=1 1");
        await test.RunAsync(CreateHour);
        await test.WriteAsync("m v=2 2", policy: "autogen");

        Assert.That(await test.RunAsync("SELECT v FROM autogen.m; SELECT v FROM m"), Is.EqualTo("m: 1 1, 2 2; m: 1 1"));
        Assert.That(await test.RunAsync("ALTER RETENTION POLICY hour ON d ADOPT; SELECT v FROM autogen.m"), Is.EqualTo("; m: 2 2"));
    }

    [Test]
    public async Task Policies_WhereDatabasesAreNotLabels_BelongToOneDatabase()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(configure: TestDatabase.Shared);
        await test.WriteAsync("m v=1 1", database: "");

        string defined = await test.RunAsync(
            "CREATE DATABASE d WITH DURATION 1d NAME p; CREATE DATABASE e WITH DURATION 2d NAME p; "
            + $"{CreateYear}; CREATE RETENTION POLICY year ON e DURATION 53w REPLICATION 1; "
            + "SELECT v INTO d.year.m FROM m; SELECT v * 2 AS v INTO e.year.m FROM m; DROP RETENTION POLICY year ON d");

        Assert.That(defined, Does.Not.Contain("error"));
        Assert.That(await test.RunAsync("SELECT v FROM e.year.m; SELECT v FROM f..m"), Is.EqualTo("m: 1 2; m: 1 1"));
        Assert.That(await test.RunAsync("SHOW RETENTION POLICIES ON f"), Does.Match("^: autogen [^,]*$"));
    }

    [TestCase("", "CREATE DATABASE d WITH DURATION 1h", false)]
    [TestCase("", CreateHour, false)]
    [TestCase("m v=1 1", $"CREATE DATABASE d; {CreateYear}; ALTER RETENTION POLICY autogen ON d DURATION INF DEFAULT", false)]
    [TestCase("m v=1 1", CreateHour, true)]
    [TestCase("m v=1 1", $"{CreateYear}; ALTER RETENTION POLICY year ON d DEFAULT", true)]
    [TestCase("m v=1 1", "ALTER RETENTION POLICY autogen ON d DURATION 1h", true)]
    [TestCase("m v=1 1", "ALTER RETENTION POLICY autogen ON d ADOPT", true)]
    public async Task Statement_NeedsAdmin_ByItsEffect(string lines, string statements, bool expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(lines);
        bool needsAdmin = false;

        Assert.That(await test.RunAsync(statements, new InfluxQueryParameters { RequireAdmin = () => needsAdmin = true }), Does.Not.Contain("error"));
        Assert.That(needsAdmin, Is.EqualTo(expected));
    }

    private static Task<TestDatabase> OpenAsync(string lines) =>
        TestDatabase.OpenAsync(lines, options => options with { Storage = options.Storage with { EnforceRetentionPolicies = true } });
}
