using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>A paused primary is replaced without knowing it. What it cannot find may exist on its successor.</summary>
[Platform("Linux")]
public sealed class PausedPrimaryTests
{
    private const string Predicate = """{"start":"1970-01-01T00:00:00Z","stop":"1971-01-01T00:00:00Z","predicate":"_measurement=\"d\""}""";

    [Test]
    public async Task Delete_DataOfTheSuccessor_IsDeletedIfAcknowledged()
    {
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.WaitUntilInSyncAsync();
        int paused = await cluster.FindPrimaryAsync();
        ServerProcess other = cluster.Servers[(paused % 3) + 1];
        await DeleteAllAsync(cluster.Servers[paused]); // compiles these routes, so that they later run before the node learns of its successor

        await cluster.SignalAsync("STOP", paused);
        Assert.That(await other.WriteAsync("failover value=1"), Is.EqualTo(204)); // the paused node gets the first attempt of this write
        Assert.That(await other.WriteAsync("a value=1 1000000000\nb value=1 1000000000\nc value=1 1000000000\nd value=1 1000000000"), Is.EqualTo(204));
        Task deleting = DeleteAllAsync(cluster.Servers[paused]);
        await cluster.SignalAsync("CONT", paused);
        await deleting;

        Assert.That((await other.QueryAsync("{__name__=~'a|b|c|d'}", 1)).EnumerateArray().Select(series => $"{series}"), Is.Empty, cluster.Describe);
    }

    private static Task DeleteAllAsync(ServerProcess server) => Task.WhenAll(
        PostAsync(server, "/api/v1/admin/tsdb/delete_series?match[]=a"),
        PostAsync(server, "/query?db=tsdb&q=DELETE FROM b"),
        PostAsync(server, "/query?db=tsdb&q=DROP MEASUREMENT c"),
        PostAsync(server, "/api/v2/delete?bucket=tsdb", Predicate));

    // A refusal is repeated, as a client does.
    private static Task PostAsync(ServerProcess server, string path, string body = "") => Eventually.HoldsAsync(
        async () =>
        {
            using var content = new StringContent(body);
            using HttpResponseMessage response = await server.Client.PostAsync(path, content);
            string answer = await response.Content.ReadAsStringAsync();
            Assert.That((int)response.StatusCode, Is.Not.InRange(400, 499), answer);
            return response.IsSuccessStatusCode && !answer.Contains("\"error\"", StringComparison.Ordinal);
        },
        Eventually.MaxWait,
        () => $"{path} was not acknowledged.");
}
