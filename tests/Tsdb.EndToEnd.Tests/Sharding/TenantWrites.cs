using System.Text.Json;
using Tsdb.Testing.Processes;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;
using static Tsdb.EndToEnd.Tests.Sharding.WriteChecks;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>Writes as tenants, and exceeds their limits across shard groups.</summary>
internal sealed class TenantWrites(WriteChecks checks)
{
    private const string Tenants = "/api/v1/admin/tenants";
    private const string Write = "POST /write?precision=s";

    public async Task WriteAsTenantAsync()
    {
        await checks.At(Gateway).SendAsync($"POST {Tenants}?name=shop");
        foreach (int node in Nodes)
        {
            await checks.At(node).SendAsync($"{Write}&db=till", Lines(SeriesCount, i => $"sold,i={i},n={node} value=1 {Time}"), "shop");
        }

        await ExpectUsageAsync("shop", usage => usage.GetProperty("samples").GetInt32() == Total && usage.GetProperty("series").GetInt32() == Total);
        for (int i = 0; i < Nodes.Length; i++)
        {
            await checks.NodeAfter(i).SendAsync("POST /v1/metrics", DeltaLoad.Request(SeriesCount, i), "shop");
        }

        await checks.ExpectAsync("count(sold)", Total, tenant: "shop");
        await checks.ExpectAsync("sum(ticks_total)", Total, Time + Nodes.Length, "shop");
        await checks.ExpectAsync("count(sold or ticks_total)", 0);
        await checks.ExpectTextAsync("/query?q=SHOW DATABASES", "till", tenant: "shop");
        await checks.ExpectTextAsync("/query?q=SHOW DATABASES", "till", count: 0);
    }

    public async Task DeleteAndRecreateTenantAsync()
    {
        (string Path, string Part)[] listings =
        [
            ("/query?q=SHOW DATABASES", "ledger"), ("/api/v1/metadata", "Owed"), ("/api/v1/label/__name__/values", "\"debt\""),
            ($"/api/v1/query_exemplars?query=owed_total&start={Time}&end={Time}", "trace_id"),
        ];
        await checks.At(Replica).SendAsync($"POST {Tenants}?name=again");
        await WriteAsync();
        await checks.At(Replica).SendAsync("PUT /metrics/job/old", Lines(1, _ => "pushed 1"), "again");
        await checks.At(Gateway).SendAsync($"DELETE {Tenants}?name=again");
        await checks.At(OtherGroup).SendAsync($"POST {Tenants}?name=again");
        foreach ((int node, (string path, string part)) in from node in Nodes from listing in listings select (node, listing))
        {
            Assert.That(await checks.At(node).SendAsync($"GET {path}", tenant: "again"), Does.Not.Contain(part), $"at server {node}");
        }

        await WriteAsync();
        await checks.ExpectAsync("count(pushed)", 0, time: null, "again");
        foreach ((string path, string part) in listings)
        {
            await checks.ExpectTextAsync(path, part, tenant: "again");
        }

        async Task WriteAsync()
        {
            await checks.At(OtherGroup).SendAsync($"{Write}&db=ledger", Lines(SeriesCount, i => $"debt,i={i} value=1 {Time}"), "again");
            string text = $"# TYPE owed counter\n# HELP owed Owed\nowed_total 1 {Time} # {{trace_id=\"ab\"}} 1 {Time}\n# EOF";
            await checks.At(OtherGroup)
                .SendAsync("POST /api/v1/import/prometheus", Lines(1, _ => text, "application/openmetrics-text; version=1.0.0"), "again");
        }
    }

    public async Task ExceedSeriesLimitAsync()
    {
        await checks.At(Primary).SendAsync($"POST {Tenants}?name=few&series={SeriesCount}");
        await checks.At(Gateway).SendAsync(Write, Lines(SeriesCount, i => $"kept,i={i} value=1 {Time}"), "few");
        await ExpectUsageAsync("few", usage => usage.GetProperty("series").GetInt32() == SeriesCount);

        foreach (int node in Nodes)
        {
            (int status, string text) = await checks.At(node).TrySendAsync(Write, Lines(2 * SeriesCount, i => $"kept,i={i} value=2 {Time}"), "few");
            Assert.That(status, Is.EqualTo(400), text);
            Assert.That(text, Does.Contain($"{SeriesCount} series rejected, {SeriesCount} samples written").And.Contain("limit series"));
            Assert.That((await checks.At(node).TrySendAsync("PUT /metrics/job/more", Lines(1, _ => "more 1"), "few")).Status, Is.EqualTo(400));
            Assert.That(await checks.At(node).SendAsync("POST /v1/metrics", DeltaLoad.Request(SeriesCount, 0), "few"), Does.Contain($"\"{SeriesCount}\""));
        }

        await checks.ExpectAsync("sum({i!=''})", 2 * SeriesCount, tenant: "few");
    }

    public async Task ExceedAsync(string limit)
    {
        string tenant = $"limited_{limit.Split('=')[0]}";
        await checks.At(Primary).SendAsync($"POST {Tenants}?name={tenant}&{limit}");

        // One series, so that only one group has bytes.
        await checks.At(OtherGroup).SendAsync(Write, Lines(1000, i => $"much value=1 {Time + i}"), tenant);

        foreach (int node in Nodes)
        {
            await ExpectRejectionAsync(node, tenant);
        }
    }

    /// <summary>Writes immediately after creating each tenant, so that some writes precede another node's first usage exchange for it.</summary>
    public async Task ExceedRateOfNewTenantsAsync()
    {
        (string Name, int Writer, int Other)[] tenants =
            [.. Enumerable.Range(0, 8).Select(i => i % 2 == 0 ? ($"new{i}", Primary, OtherGroup) : ($"new{i}", OtherGroup, Primary))];
        foreach ((string name, int writer, _) in tenants)
        {
            await checks.At(Primary).SendAsync($"POST {Tenants}?name={name}&samples_per_second=1");
            await checks.At(writer).SendAsync(Write, Lines(1000, i => $"much value=1 {Time + i}"), name);
        }

        foreach ((string name, _, int other) in tenants)
        {
            await ExpectRejectionAsync(other, name);
        }
    }

    private Task ExpectRejectionAsync(int node, string tenant) => Eventually.HoldsAsync(
        async () => await checks.At(node).TrySendAsync(Write, Lines(0, _ => ""), tenant) is (503, var text)
            && text.Contains($"Tenant {tenant} ", StringComparison.Ordinal),
        TimeSpan.FromMinutes(2),
        () => $"Server {node} accepts writes of the tenant {tenant}.");

    private async Task ExpectUsageAsync(string tenant, Func<JsonElement, bool> condition)
    {
        foreach (int node in Nodes)
        {
            JsonElement usage = default;
            await Eventually.HoldsAsync(
                async () => condition(usage = DataOf(await checks.At(node).SendAsync($"GET {Tenants}")).EnumerateArray()
                    .Single(listed => listed.GetProperty("name").GetString() == tenant).GetProperty("usage")),
                TimeSpan.FromMinutes(1),
                () => $"Server {node} reports {usage}");
        }
    }
}
