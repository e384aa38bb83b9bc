using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>Requests to the servers of a sharded cluster.</summary>
internal static class ShardedCluster
{
    /// <summary>Sends a request once.</summary>
    /// <param name="server">The server.</param>
    /// <param name="request">The method and the path, separated by a space.</param>
    /// <param name="body">The body, if any. It is disposed.</param>
    /// <param name="tenant">The tenant; null for the default one.</param>
    public static async Task<(int Status, string Text)> TrySendAsync(this ServerProcess server, string request, HttpContent? body = null, string? tenant = null)
    {
        string[] parts = request.Split(' ', 2);
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]) { Content = body };
        message.Headers.Add("X-Scope-OrgID", tenant is null ? [] : [tenant]);
        using HttpResponseMessage response = await server.Client.SendAsync(message);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Like <see cref="TrySendAsync"/>, but asserts success and returns the response body.</summary>
    public static async Task<string> SendAsync(this ServerProcess server, string request, HttpContent? body = null, string? tenant = null)
    {
        (int status, string text) = await server.TrySendAsync(request, body, tenant);
        Assert.That(status, Is.InRange(200, 299), () => $"{request}: {text}\n{server.Output}");
        return text;
    }

    /// <summary>Runs an instant query that yields at most one series; returns its value, or 0 if there is none.</summary>
    /// <param name="server">The server.</param>
    /// <param name="query">The query.</param>
    /// <param name="timeSeconds">The time; null for now.</param>
    /// <param name="tenant">The tenant; null for the default one.</param>
    public static async Task<double> NumberAsync(this ServerProcess server, string query, long? timeSeconds, string? tenant = null)
    {
        string request = string.Create(CultureInfo.InvariantCulture, $"GET /api/v1/query?query={Uri.EscapeDataString(query)}&time={timeSeconds}");
        return new QueryResponse(DataOf(await server.SendAsync(request, tenant: tenant)).GetProperty("result"), HasWarnings: false).Number;
    }

    /// <summary>Returns the sum of the series in a server's <c>/metrics</c> that have a name and contain a text.</summary>
    public static async Task<double> MetricAsync(this ServerProcess server, string name, string label = "")
    {
        await Task.Delay(TimeSpan.FromMilliseconds(350)); // the exporter caches its response for 300 ms
        return (await server.SendAsync("GET /metrics")).Split('\n')
            .Where(line => line.StartsWith(name, StringComparison.Ordinal) && line.Contains(label, StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }

    /// <summary>Returns the member <c>data</c> of a response.</summary>
    public static JsonElement DataOf(string response) => JsonElement.Parse(response).GetProperty("data");

    /// <summary>Joins one line for each number from 0.</summary>
    public static StringContent Lines(int count, Func<int, string> line, string type = "text/plain") =>
        new(string.Concat(Enumerable.Range(0, count).Select(i => line(i) + "\n")), MediaTypeHeaderValue.Parse(type));

    /// <summary>Returns the entries of <c>nodes</c>, <c>groups</c> or <c>moves</c> in a server's cluster status.</summary>
    public static async Task<JsonElement[]> ListAsync(this ServerProcess server, string member) =>
        [.. DataOf(await server.Client.GetStringAsync("/api/v1/status/cluster")).GetProperty(member).EnumerateArray()];

    /// <summary>Returns the number of virtual shards of each group.</summary>
    public static async Task<int[]> SharesAsync(this ServerProcess server) =>
        [.. (await server.ListAsync("groups")).Select(group => group.GetProperty("shards").GetInt32())];

    /// <summary>Runs a command below <c>/api/v1/admin/cluster/</c>, and waits until all planned moves are committed.</summary>
    public static async Task MoveAsync(this ClusterHarness cluster, int number, string command)
    {
        await cluster.AdminAsync(number, $"cluster/{command}");
        await cluster.WaitForMovesAsync(number, phases => phases.All(phase => phase == "committed"));
    }

    /// <summary>Waits until the phases of the moves in a server's status meet a condition.</summary>
    public static Task WaitForMovesAsync(this ClusterHarness cluster, int number, Func<string[], bool> condition)
    {
        JsonElement[] moves = [];
        return Eventually.HoldsAsync(
            async () => condition([.. (moves = await cluster.Servers[number].ListAsync("moves")).Select(move => move.GetProperty("phase").GetString()!)]),
            Eventually.MaxWait,
            () => $"The moves are {string.Join(' ', moves)}\n{cluster.Describe()}");
    }
}
