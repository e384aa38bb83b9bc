using System.Net;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

/// <summary>Uses a stub server for the responses that a real cluster gives only by chance. <see cref="ShardVerbsTests"/> uses a real one.</summary>
public sealed class MoveWaiterTests
{
    private const long PlanVersion = 7;
    private const string Copying = """{"from":"1","to":"b","shards":128,"ranges":"0-127","phase":"copying","bytes":2500000,"error":"The disk is full."}""";

    [Test]
    public async Task Wait_StaleNodeAndOutage_ContinuesUntilMovesHaveFinished()
    {
        (int exitCode, string output) = await WaitAsync(
            Status(PlanVersion - 1, ""), (502, "<html>"), (503, """{"error":"starting"}"""), Status(PlanVersion, Copying), Status(PlanVersion + 1, ""));

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("retrying.").And.Contain("128 virtual shard(s) left; 0-127 to b: copying, 2.5 MB (retrying: The disk is full.)"));
    }

    [Test]
    public async Task Wait_ServerStaysUnreachable_Fails()
    {
        (int exitCode, string output) = await WaitAsync(Status(PlanVersion, Copying));

        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain("The moves were not canceled."));
    }

    [Test]
    public Task Wait_TokenRevoked_FailsWithoutRetry() => Assert.ThatAsync(
        () => WaitAsync((401, """{"error":"revoked"}""")), Throws.TypeOf<HttpRequestException>().With.Message.EqualTo("revoked"));

    // An earlier plan was canceled, which must not end the wait for this one.
    private static (int, string) Status(long version, string moves) =>
        (200, $$$"""{"data":{"mapVersion":{{{version}}},"canceledVersion":{{{PlanVersion - 1}}},"missing":[],"moves":[{{{moves}}}]}}""");

    // The server stops after the last response. The clock is advanced only then by enough to end an outage.
    private static async Task<(int ExitCode, string Output)> WaitAsync(params (int Status, string Body)[] responses)
    {
        string address = $"http://127.0.0.1:{PeerProcess.FreePort()}/";
        using var server = new HttpListener();
        server.Prefixes.Add(address);
        server.Start();
        var console = new TextConsole();
        var time = new FakeTimeProvider();
        Task<int> waiting = new MoveWaiter(new Uri(address), console.Console, time).WaitAsync(PlanVersion, CancellationToken.None);
        foreach ((int status, string body) in responses)
        {
            Task<HttpListenerContext> request = server.GetContextAsync();
            await AdvanceUntilAsync(Task.WhenAny(request, waiting), TimeSpan.FromMilliseconds(100));
            Assert.That(waiting.IsCompleted, Is.False, console.Text);
            HttpListenerResponse response = (await request).Response;
            response.StatusCode = status;
            response.Close(System.Text.Encoding.UTF8.GetBytes(body), willBlock: true);
        }

        server.Stop();
        await AdvanceUntilAsync(waiting, TimeSpan.FromMinutes(1));
        return (await waiting, console.Text);

        async Task AdvanceUntilAsync(Task done, TimeSpan step)
        {
            while (!await done.EndsWithinAsync(TimeSpan.FromMilliseconds(5)))
            {
                time.Advance(step);
            }
        }
    }
}
