using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Takes snapshots of a server under load, and opens each with another server.</summary>
public sealed class SnapshotTests
{
    [Test]
    public async Task Snapshot_UnderLoad_ContainsAllPreviouslyAcknowledgedWrites()
    {
        using var directory = new TemporaryDirectory();
        var writers = Enumerable.Range(0, 4).Select(connection => new CrashWriter(0, connection)).ToArray();
        var snapshots = new List<(string Name, int[] Acknowledged)>();
        await using (ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--storage-memtable-bytes", "1MiB", "--storage-wal-segment-bytes", "1MiB"))
        {
            using var acknowledged = new SemaphoreSlim(0);
            Task[] running = [.. writers.Select(writer => writer.RunAsync(server, acknowledged))];
            for (int i = 0; i < 4; i++)
            {
                for (int request = 0; request < 100; request++)
                {
                    Assert.That(await acknowledged.WaitAsync(Eventually.MaxWait), "The server stopped responding.");
                }

                int[] before = [.. writers.Select(writer => writer.Acknowledged)];
                using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/admin/tsdb/snapshot", null);
                using JsonDocument json = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
                snapshots.Add((json.RootElement.GetProperty("data").GetProperty("name").GetString()!, before));
            }

            await server.KillAsync();
            await Task.WhenAll(running);
        }

        foreach ((string name, int[] minCounts) in snapshots)
        {
            await using ServerProcess copy = await ServerProcess.StartAsync(directory[$"data/snapshots/{name}"]);
            JsonElement result = await copy.QueryAsync("crash[30d]", CrashWriter.AfterAllSeconds);
            for (int i = 0; i < writers.Length; i++)
            {
                List<int> present = writers[i].Find(result);
                Assert.That(present, Is.EqualTo(Enumerable.Range(0, present.Count)));
                Assert.That(present, Has.Count.GreaterThanOrEqualTo(minCounts[i]));
            }
        }
    }
}
