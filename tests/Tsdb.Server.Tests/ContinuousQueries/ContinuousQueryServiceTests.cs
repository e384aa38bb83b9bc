using System.Text.RegularExpressions;
using Tsdb.Server.Tests.Endpoints.Influx;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.ContinuousQueries;

public sealed class ContinuousQueryServiceTests
{
    private const string Create = "CREATE CONTINUOUS QUERY total ON d BEGIN SELECT sum(f) INTO totals FROM m GROUP BY time(1s) END";

    [Test]
    public async Task Query_OfAnyTenant_RunsAndCatchesUpAfterRestart()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string secret = await harness.TenantAsync("shop");
        await RowsAsync($"CREATE DATABASE d; {Create}");
        long soon = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1;

        // Points lie ahead, so that each exists when its window is computed, however slow the machine is.
        string lines = string.Concat(Enumerable.Range(0, 600).Select(i => $"m f=1 {soon + i}\n"));
        await harness.SendAsync(secret, "POST /write?db=d&precision=s", new StringContent(lines));
        long first = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1;
        await ExpectWindowsAsync(1);

        await harness.RestartAsync(whileDown: () => Task.Delay(TimeSpan.FromSeconds(2)));

        await ExpectWindowsAsync(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - first);
        await ExpectRunAsync(async () => (await harness.AdministerAsync("GET /metrics")).Text, "ok");

        async Task<string> RowsAsync(string query) => InfluxRequests.RowsOf(await harness.SendAsync(secret, $"POST /query?db=d&epoch=s&q={query}"));

        Task ExpectWindowsAsync(long count) => Eventually.HoldsAsync(
            async () => await RowsAsync($"SELECT sum(sum) FROM totals WHERE time >= {first}s AND time < {first + count}s") == $"[[{first},{count}]]",
            Eventually.MaxWait,
            () => $"Not all {count} windows were computed.");
    }

    [Test]
    public async Task Query_Failing_IsLoggedAndCounted()
    {
        using var logging = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(logging);
        await server.RowsAsync($"CREATE DATABASE d; {Create}");
        await server.WriteAsync("/write?db=d", "m f=\"text\"");

        await Eventually.HoldsAsync(
            () => Task.FromResult(logging.Logger.Messages.Any(entry => entry.Message.Contains("will be retried: total on d: ", StringComparison.Ordinal))),
            Eventually.MaxWait,
            () => "The failure was not logged.");
        await ExpectRunAsync(async () => (await server.GetAsync("/metrics")).Text, "error");
    }

    // A run is counted only after its effects are visible.
    private static Task ExpectRunAsync(Func<Task<string>> scrape, string outcome) => Eventually.HoldsAsync(
        async () => Regex.IsMatch(await scrape(), $"continuous_query_runs_total.*outcome=\"{outcome}\""),
        Eventually.MaxWait,
        () => $"No run was counted as {outcome}.");
}
