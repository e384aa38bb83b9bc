using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The writers and the deleter of one crash test round.</summary>
internal sealed class CrashLoad(int round)
{
    private const int Connections = 6;
    private const int ExpiredSamples = 2000;
    private const long ExpiredSecond = 1_500_000_000; // much older than all other samples, so these are flushed to a separate block

    private readonly CrashDeleter _deleter = new(round);

    /// <summary>Required server arguments: a 1 h retention rule for the samples that are meant to expire.</summary>
    public static IReadOnlyList<string> Arguments { get; } = ["--storage-retention-rules", "{__name__=\"expired\"} 1h"];

    /// <summary>The writers, one per connection.</summary>
    public IReadOnlyList<CrashWriter> Writers { get; } = [.. Enumerable.Range(0, Connections).Select(connection => new CrashWriter(round, connection))];

    /// <summary>The number of acknowledged deletions.</summary>
    public int Deletions => _deleter.Deleted;

    /// <summary>
    /// Returns true if a request failed because the server was killed. A client that has just connected throws the socket's exception unwrapped.
    /// </summary>
    public static bool IsCausedByKill(Exception error) => error is HttpRequestException or IOException or SocketException or OperationCanceledException;

    /// <summary>Writes on every connection, and kills the server at the given moment.</summary>
    public async Task RunUntilKilledAsync(ServerProcess server, CrashPoint moment, Random random)
    {
        using var acknowledged = new SemaphoreSlim(0);
        using var deleted = new SemaphoreSlim(0);
        Task[] running = [.. Writers.Select(writer => writer.RunAsync(server, acknowledged)), _deleter.RunAsync(server, deleted)];
        await WaitAsync(acknowledged, moment == CrashPoint.AfterStartup ? random.Next(0, 3) : random.Next(20, 80));
        await PrepareAsync(server, moment, deleted, random);
        Task administration = moment switch
        {
            CrashPoint.WhileFlushing or CrashPoint.WhileCompacting or CrashPoint.WhileExpiring => PostAdminAsync(server, "compact"),
            CrashPoint.WhileSnapshotting => PostAdminAsync(server, "snapshot"),
            CrashPoint.WhileReclaiming => PostAdminAsync(server, "clean_tombstones"),
            _ => Task.CompletedTask,
        };
        if (moment is not (CrashPoint.AfterAcknowledgement or CrashPoint.AfterStartup or CrashPoint.WhileDeleting))
        {
            await Task.Delay(random.Next(0, 100)); // randomizes the kill time; does not wait for a condition
        }

        await server.KillAsync();
        await Task.WhenAll(running);
        await administration;
    }

    /// <summary>Asserts that every acknowledged sample exists, and no unsent, deleted or expired one; returns the number of acknowledged samples.</summary>
    public async Task<long> CheckAsync(ServerProcess server)
    {
        JsonElement result = await server.QueryAsync($"crash{{round=\"{round}\"}}[30d]", CrashWriter.AfterAllSeconds);
        foreach (CrashWriter writer in Writers)
        {
            List<int> present = writer.Find(result);
            Assert.That(present.Count(i => i < writer.Acknowledged), Is.EqualTo(writer.Acknowledged), $"acknowledged samples of round {round}");
            Assert.That(present.Where(i => i >= writer.Sent), Is.Empty, $"samples of round {round} that were never sent");
        }

        await _deleter.CheckAsync(server);
        Assert.That((await server.QueryAsync("expired[30d]", ExpiredSecond + ExpiredSamples)).GetArrayLength(), Is.Zero, "samples that have expired");
        return Writers.Sum(writer => (long)writer.Acknowledged);
    }

    // Creates the work that the kill interrupts: deletions, samples in blocks, or expired samples.
    private static async Task PrepareAsync(ServerProcess server, CrashPoint moment, SemaphoreSlim deleted, Random random)
    {
        switch (moment)
        {
            case CrashPoint.WhileDeleting:
                await WaitAsync(deleted, random.Next(1, 40));
                break;
            case CrashPoint.WhileReclaiming or CrashPoint.WhileCompacting:
                await PostAdminAsync(server, "compact");
                await WaitAsync(deleted, 2); // the samples of these series are in a block already
                break;
            case CrashPoint.WhileExpiring:
                Assert.That(await server.WriteAsync(ExpiredLines()), Is.EqualTo(204));
                break;
        }
    }

    private static string ExpiredLines()
    {
        var lines = new StringBuilder();
        for (int i = 0; i < ExpiredSamples; i++)
        {
            lines.Append(CultureInfo.InvariantCulture, $"expired,i={i % 100} value={i} {ExpiredSecond + i}000000000\n");
        }

        return lines.ToString();
    }

    private static async Task WaitAsync(SemaphoreSlim acknowledged, int count)
    {
        for (int i = 0; i < count; i++)
        {
            Assert.That(await acknowledged.WaitAsync(Eventually.MaxWait), Is.True, "The server stopped responding.");
        }
    }

    private static async Task PostAdminAsync(ServerProcess server, string action)
    {
        try
        {
            using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tsdb/{action}", null);
        }
        catch (Exception error) when (IsCausedByKill(error))
        {
            // Expected: the test killed the server during the request.
        }
    }
}
