using Tsdb.Server.Hosting;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Hosting;

public sealed class QueryWarmUpTests
{
    [Test]
    public async Task WhenDone_AllQueries_SucceedAndLeaveNothingOnDisk()
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory("/logs");
        Tsdb.AspNetCore.Configuration.QueryOptions options = SettingTests.Read().Query with { LogFile = "/logs/queries.log" };
        await using var warmUp = new QueryWarmUp(options, files, TimeProvider.System);

        await warmUp.WhenDone;
        await warmUp.OptimizeAsync(CancellationToken.None);

        Assert.That(files.List("/logs"), Is.Empty);
    }

    [Test]
    public async Task WhenDone_LowQueryLimits_Succeeds()
    {
        Tsdb.AspNetCore.Configuration.QueryOptions options = SettingTests.Read().Query with
        {
            Timeout = TimeSpan.FromMilliseconds(1),
            MaxSamples = 10,
            MaxBytes = 1024,
            MaxTotalBytes = 1024,
            MaxPointsPerSeries = 10,
        };
        await using var warmUp = new QueryWarmUp(options, new InMemoryFileSystem(), TimeProvider.System);

        await Assert.ThatAsync(() => warmUp.WhenDone, Throws.Nothing);
    }

    [Test]
    public async Task Start_WarmUpQueries_AreNotCountedInMetrics()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Query:WarmUp", "true"));

        string metrics = await server.Client.GetStringAsync("/metrics");

        Assert.That(metrics, Does.Contain("query_memory_limit"));
        Assert.That(metrics, Does.Not.Contain("query_ended").And.Not.Contain("query_samples_read"));
    }
}
