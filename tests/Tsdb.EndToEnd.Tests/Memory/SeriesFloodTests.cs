using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Memory;

[Platform(Exclude = "Win")]
public sealed class SeriesFloodTests
{
    private const int SeriesPerRequest = 10_000;
    private const int HeapMebibytes = 256;

    [Test]
    public async Task Write_SeriesExceedHeapLimit_ReturnsRetryAfterAndLosesNothing()
    {
        using var directory = new TemporaryDirectory();
        int accepted = 0;
        await using (ServerProcess server = await SmallHeapServer.StartAsync(directory, HeapMebibytes))
        {
            string rejection = "";
            while (!rejection.Contains("Storage:NewSeriesHeapLimit", StringComparison.Ordinal))
            {
                Assert.That(accepted * SeriesPerRequest, Is.LessThan(3_000_000), "this many series cannot fit in the heap");
                using var lines = new StringContent(Lines(accepted));
                using HttpResponseMessage response = await server.Client.PostAsync("/write?precision=s", lines);
                rejection = await response.Content.ReadAsStringAsync();
                Assert.That(response.StatusCode == HttpStatusCode.NoContent || response.Headers.RetryAfter is not null, Is.True, rejection);
                accepted += response.IsSuccessStatusCode ? 1 : 0;
            }

            using var known = new StringContent(Lines(0));
            using HttpResponseMessage again = await server.Client.PostAsync("/write?precision=s", known);
            Assert.That(again.StatusCode, Is.EqualTo(HttpStatusCode.NoContent), "existing series are not affected");
            Assert.That(server.Output, Does.Not.Contain(nameof(OutOfMemoryException)));
            await server.KillAsync();
        }

        await using ServerProcess restarted = await SmallHeapServer.StartAsync(directory, HeapMebibytes);
        Assert.That(await restarted.QueryNumberAsync($"count(flood{{request=\"{accepted - 1}\"}})", 1000), Is.EqualTo(SeriesPerRequest));
    }

    private static string Lines(int request) =>
        string.Concat(Enumerable.Range(0, SeriesPerRequest).Select(i => $"flood,request={request},id={request:d32}{i:d32} value=1 1000\n"));
}
