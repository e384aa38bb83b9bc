using System.Diagnostics;
using Tsdb.Client;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Writes continuously, with the default settings, while server processes fail.</summary>
public sealed class ClientOutageTests
{
    private const int SeriesCount = 20;

    [Test]
    public async Task Write_ServerKilledAndRestarted_LosesAndDuplicatesNothing()
    {
        using var directory = new TemporaryDirectory();
        string address = $"http://127.0.0.1:{PeerProcess.FreePort()}";
        string[] arguments = ["--data-dir", directory["data"], "--listen", address];
        await using ServerProcess first = ServerProcess.LaunchUnder([], arguments);
        await first.ListeningAsync();
        await using var client = new TsdbClient(
            new TsdbClientOptions { Endpoints = [new(address)], SyncTimeout = Eventually.MaxWait, RetryTimeout = Eventually.MaxWait });
        using var stop = new CancellationTokenSource();
        Task<int> writing = WriteAsync(client, stop.Token);
        await client.SyncAsync();
        await using IAsyncEnumerator<TsdbResult> watch = client.WatchAsync("time()", TimeSpan.FromMilliseconds(500)).GetAsyncEnumerator();
        await watch.MoveNextAsync();

        await first.KillAsync();
        Task<bool> resumed = watch.MoveNextAsync().AsTask();
        await Task.Delay(TimeSpan.FromSeconds(TestSize.IsLong ? 30 : 1));
        await using ServerProcess second = ServerProcess.LaunchUnder([], arguments);
        await client.SyncAsync();
        await stop.CancelAsync();
        await VerifyAsync(client, await writing);
        Assert.That(await resumed.WaitAsync(Eventually.MaxWait), Is.True);
        await client.DisposeAsync();
    }

    [TestCase("KILL")]
    [TestCase("STOP")]
    [Platform(Exclude = "Win")]
    public async Task Write_PrimaryFails_LosesAndDuplicatesNothing(string signal)
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.WaitUntilInSyncAsync();
        int primary = await cluster.FindPrimaryAsync();
        await using var client = new TsdbClient(new TsdbClientOptions
        {
            Endpoints = [.. cluster.Servers.OrderBy(server => server.Key != primary).Select(server => server.Value.Client.BaseAddress!)],
        });
        using var stop = new CancellationTokenSource();
        Task<int> writing = WriteAsync(client, stop.Token);
        await client.SyncAsync();
        await Task.Delay(TimeSpan.FromSeconds(2));

        await cluster.SignalAsync(signal, primary);
        long failed = Stopwatch.GetTimestamp();
        await client.QueryAsync("1");
        TimeSpan queried = Stopwatch.GetElapsedTime(failed);
        await client.SyncAsync();
        TestContext.Out.WriteLine(
            $"After SIG{signal}, a query took {queried.TotalSeconds:F1} s, and a write {Stopwatch.GetElapsedTime(failed).TotalSeconds:F1} s.");
        await Task.Delay(TimeSpan.FromSeconds(2));
        await stop.CancelAsync();
        await VerifyAsync(client, await writing);
        Assert.That(queried, Is.LessThan(TimeSpan.FromSeconds(30)));
    }

    // Timestamps are the client's own: a retry that assigned new ones would show as a duplicate.
    private static async Task<int> WriteAsync(TsdbClient client, CancellationToken stop)
    {
        int rounds = 0;
        for (; !stop.IsCancellationRequested; rounds++)
        {
            for (int series = 0; series < SeriesCount; series++)
            {
                client.Write("outage", rounds, ("series", $"{series}"));
            }

            await Task.Delay(20, CancellationToken.None);
        }

        return rounds;
    }

    private static async Task VerifyAsync(TsdbClient client, int rounds)
    {
        await client.SyncAsync();
        TsdbResult result = await client.QueryAsync("outage[1h]");
        Assert.That(
            result.Series.Count(series => series.Points.Select(point => (int)point.Value).SequenceEqual(Enumerable.Range(0, rounds))),
            Is.EqualTo(SeriesCount),
            () => $"{rounds} rounds: {result}");
    }
}
