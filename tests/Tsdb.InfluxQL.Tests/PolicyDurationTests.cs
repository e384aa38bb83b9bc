namespace Tsdb.InfluxQL.Tests;

/// <summary>The durations of retention policies with default settings.</summary>
public sealed class PolicyDurationTests
{
    private const string CreateShort = "CREATE RETENTION POLICY short ON d DURATION 2h REPLICATION 1";

    [TestCase("CREATE DATABASE d WITH DURATION 2h")]
    [TestCase("CREATE DATABASE d WITH DURATION 2h NAME short; CREATE DATABASE d WITH DURATION 2h NAME short")]
    [TestCase($"{CreateShort} DEFAULT; {CreateShort} DEFAULT")]
    [TestCase($"{CreateShort}; ALTER RETENTION POLICY short ON d REPLICATION 2 DEFAULT")]
    [TestCase("CREATE DATABASE d; ALTER RETENTION POLICY autogen ON d DURATION 2h")]
    public async Task NewDuration_RejectsAnOlderPoint(string statements)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("");

        Assert.That(await test.RunAsync(statements), Does.Not.Contain("error"));

        Assert.That(await test.RejectedAsync("m v=1 1"), Has.One.Contains("retention"));
    }

    [Test]
    public async Task ChangedDuration_HidesOlderPointsUntilItIsLifted()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1 1");

        Assert.That(await test.RunAsync("ALTER RETENTION POLICY autogen ON d DURATION 2h; SELECT v FROM m"), Is.EqualTo("; "));
        Assert.That(await test.RunAsync("ALTER RETENTION POLICY autogen ON d DURATION INF; SELECT v FROM m"), Is.EqualTo("; m: 1 1"));
    }

    [Test]
    public async Task NewDuration_WithEnforcementStatedAsFalse_ExpiresNothing()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("", o => o with { Storage = o.Storage with { EnforceRetentionPolicies = false } });

        await test.RunAsync("CREATE DATABASE d WITH DURATION 2h");
        await test.WriteAsync("m v=1 1");

        Assert.That(await test.RunAsync("SELECT v FROM m"), Is.EqualTo("m: 1 1"));
    }

    [TestCase($"{CreateShort}; {CreateShort}; ALTER RETENTION POLICY short ON d DURATION 2h", false)]
    [TestCase($"{CreateShort}; ALTER RETENTION POLICY autogen ON d DURATION 2h", false)]
    [TestCase($"{CreateShort}; ALTER RETENTION POLICY short ON d DURATION 1h", true)]
    [TestCase("CREATE RETENTION POLICY ever ON d DURATION INF REPLICATION 1; ALTER RETENTION POLICY ever ON d DURATION 1h", true)]
    [TestCase("ALTER RETENTION POLICY autogen ON tsdb DURATION 2h", true)]
    [TestCase("CREATE RETENTION POLICY short ON tsdb DURATION 2h REPLICATION 1", false)]
    public async Task Duration_OfAnEmptyPolicy_NeedsAdminToChange(string statements, bool expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("");
        bool needsAdmin = false;

        Assert.That(await test.RunAsync(statements, new InfluxQueryParameters { RequireAdmin = () => needsAdmin = true }), Does.Not.Contain("error"));
        Assert.That(needsAdmin, Is.EqualTo(expected));
    }
}
