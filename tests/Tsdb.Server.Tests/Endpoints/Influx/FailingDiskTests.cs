using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>When the disk fails, writes get 503 with Retry-After and the cause, and queries still succeed.</summary>
public sealed class FailingDiskTests
{
    private const string Write = "/write?precision=s";

    [Test]
    public async Task Write_SyncFails_Answers503UntilARestartAndGoesOnAnsweringQueries()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using RunningServer server = await RunningServer.StartOnAsync(files, ("Storage:ShardCount", "1"));
        Assert.That((await server.WriteAsync(Write, "up value=1 1700000000")).Status, Is.EqualTo(204));

        files.Fail(FileCall.Sync);
        for (int attempt = 0; attempt < 2; attempt++)
        {
            Answer refused = await server.WriteAsync(Write, "up value=2 1700000010");
            Assert.That(refused.Status, Is.EqualTo(503), refused.Text);
            Assert.That(refused.Text, Does.Contain("could not be written or synced").And.Contain("check the disk, then restart"));
            Assert.That(refused.Headers.RetryAfter?.Delta, Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(1)));
        }

        Answer ready = await server.GetAsync("/-/ready");
        Assert.That(ready.Status, Is.EqualTo(503));
        Assert.That(ready.Text, Does.Contain("check the disk, then restart"));
        Answer found = await server.GetAsync("/api/v1/query?query=up&time=1700000001");
        Assert.That(found.Result, Does.Contain("\"1\""));
    }

    [Test]
    public async Task Write_NoBlockCanBeWritten_Answers503OnceMemoryIsFull()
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

        Answer answer = await WriteUntilRefusedAsync(server);

        Assert.That(answer.Status, Is.EqualTo(503), answer.Text);
        Assert.That(answer.Text, Does.Contain("The write rate exceeds the disk's throughput"));
        Assert.That(answer.Headers.RetryAfter?.Delta, Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(1)));
        Assert.That((await server.GetAsync("/api/v1/query?query=count(up)&time=1700000001")).Status, Is.EqualTo(200));
        files.BeforeCall = null;
    }

    private static async Task<Answer> WriteUntilRefusedAsync(RunningServer server)
    {
        Answer answer;
        int second = 1_700_000_000;
        do
        {
            string lines = string.Concat(Enumerable.Range(0, 5000).Select(i => $"up,i={i} value={(i * 0.37) + second} {second}\n"));
            answer = await server.WriteAsync(Write, lines);
            second++;
        }
        while (answer.Status == 204);
        return answer;
    }
}
