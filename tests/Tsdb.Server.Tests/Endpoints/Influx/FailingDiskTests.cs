using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>When the disk fails, writes get 503 with Retry-After and the cause, and queries still succeed.</summary>
public sealed class FailingDiskTests
{
    private const string Write = "/write?precision=s";

    [Test]
    public async Task Write_FsyncFails_Returns503UntilRestartAndQueriesSucceed()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using RunningServer server = await RunningServer.StartOnAsync(files, ("Storage:ShardCount", "1"));
        Assert.That((await server.WriteAsync(Write, "up value=1 1700000000")).Status, Is.EqualTo(204));

        files.Fail(FileCall.Sync);
        for (int attempt = 0; attempt < 2; attempt++)
        {
            Response rejected = await server.WriteAsync(Write, "up value=2 1700000010");
            Assert.That(rejected.Status, Is.EqualTo(503), rejected.Text);
            Assert.That(rejected.Text, Does.Contain("could not be written or synced").And.Contain("check the disk, then restart"));
            Assert.That(rejected.Headers.RetryAfter?.Delta, Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(1)));
        }

        Response ready = await server.GetAsync("/-/ready");
        Assert.That(ready.Status, Is.EqualTo(503));
        Assert.That(ready.Text, Does.Contain("check the disk, then restart"));
        Response found = await server.GetAsync("/api/v1/query?query=up&time=1700000001");
        Assert.That(found.Result, Does.Contain("\"1\""));
    }

    [Test]
    public async Task Write_FlushFails_Returns503WhenMemtableIsFull()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using RunningServer server = await RunningServer.StartOnAsync(
            files, ("Storage:ShardCount", "1"), ("Storage:MemtableBytes", "1MiB"), ("Write:Durability", "os"));
        files.BeforeCall = (call, path) =>
        {
            if (path.Contains("/blocks", StringComparison.Ordinal))
            {
                throw new IOException("Injected block write failure.");
            }
        };

        Response response = await WriteUntilRejectedAsync(server);

        Assert.That(response.Status, Is.EqualTo(503), response.Text);
        Assert.That(response.Text, Does.Contain("The write rate exceeds disk throughput"));
        Assert.That(response.Headers.RetryAfter?.Delta, Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(1)));
        Assert.That((await server.GetAsync("/api/v1/query?query=count(up)&time=1700000001")).Status, Is.EqualTo(200));
        files.BeforeCall = null;
    }

    private static async Task<Response> WriteUntilRejectedAsync(RunningServer server)
    {
        Response response;
        int second = 1_700_000_000;
        do
        {
            string lines = string.Concat(Enumerable.Range(0, 5000).Select(i => $"up,i={i} value={(i * 0.37) + second} {second}\n"));
            response = await server.WriteAsync(Write, lines);
            second++;
        }
        while (response.Status == 204);
        return response;
    }
}
