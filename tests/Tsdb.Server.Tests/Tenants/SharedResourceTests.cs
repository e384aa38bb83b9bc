using System.Globalization;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Query;
using Tsdb.Server.Hosting;
using Tsdb.Server.Push;
using Tsdb.Storage.Groups;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Tenants;

/// <summary>A tenant that takes all it can of a shared resource leaves another tenant's requests working.</summary>
public sealed class SharedResourceTests
{
    [TestCase("busy")]
    [TestCase("default")]
    public async Task RequestMemory_StalledUploadsOfOneTenant_OtherTenantWrites(string busy)
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("Http:MaxTotalRequestBytes", "1MiB"));
        (_, string quiet) = (await harness.TenantAsync("busy"), await harness.TenantAsync("quiet"));
        RequestBudget budget = harness.Server.Services.GetRequiredService<RequestBudget>();
        budget.PauseSecond = TimeSpan.FromHours(1); // the uploads stand for slow ones, which are not ended
        string body = string.Concat(Enumerable.Repeat("m value=1 1\n", 6000));
        List<TcpClient> uploads = [];

        // Each upload takes a buffer of 64 KiB, and stalls late enough to keep the minimum data rate. The last one is rejected.
        do
        {
            long before = budget.UsedBytes;
            uploads.Add(new TcpClient(harness.Server.Client.BaseAddress!.Host, harness.Server.Client.BaseAddress.Port));
            await uploads[^1].GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes(
                $"POST /api/v1/write HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {harness.Admin}\r\nX-Scope-OrgID: {busy}\r\n" +
                "Content-Type: application/x-protobuf\r\nContent-Encoding: snappy\r\nContent-Length: 65536\r\n\r\n" + body[..60_000]));
            await Eventually.HoldsAsync(
                () => Task.FromResult(uploads[^1].Available > 0 || (budget.UsedBytes > before && uploads.Count <= (budget.LimitBytes * 3 / 4 / (48 << 10)))),
                Eventually.MaxWait,
                () => "an upload beyond the tenant's share was accepted");
        }
        while (uploads[^1].Available == 0);

        Assert.That((await harness.WriteAsync(harness.Admin, body, busy)).Text, Does.Contain("this tenant's share"));
        Assert.That((await harness.WriteAsync(quiet, body)).Status, Is.EqualTo(204));
        uploads.ForEach(upload => upload.Dispose());
        await Eventually.HoldsAsync(() => Task.FromResult(budget.UsedBytes == 0), Eventually.MaxWait, () => "memory is still held");
        Assert.That((await harness.WriteAsync(harness.Admin, body, busy)).Status, Is.EqualTo(204));
    }

    [Test]
    public async Task LiveQueries_LatestResults_CountAgainstTheTenantsQueryMemory()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string secret = await harness.TenantAsync("a", "query_bytes=1MiB");
        QueryMemory memory = harness.Server.Services.GetRequiredService<QueryMemory>();
        await harness.WriteAsync(secret, string.Join('\n', Enumerable.Range(0, 10).Select(i => $"m,l={i}{new string('x', 10_000)} value=1")));
        List<HttpResponseMessage> streams = [];
        string? message = "";
        while (streams.Count < 12 && !message.Contains("query_bytes of the tenant", StringComparison.Ordinal))
        {
            string url = $"/api/v1/stream?query=m offset -1m * {streams.Count}&step=10s&p={secret}";
            streams.Add(await harness.Server.Client.GetAsync(url, HttpCompletionOption.ResponseHeadersRead));
            using var reader = new StreamReader(await streams[^1].Content.ReadAsStreamAsync(), leaveOpen: true);
            while (!(message = await reader.ReadLineAsync())!.StartsWith("data:", StringComparison.Ordinal))
            {
            }
        }

        Assert.That(streams, Has.Count.InRange(4, 11), "results of 100 KB each");
        streams.ForEach(stream => stream.Dispose());
        await Eventually.HoldsAsync(() => Task.FromResult(memory.HeldBytes == 0), Eventually.MaxWait, () => "memory is still held");
    }

    [Test]
    public async Task Watchers_OfTwoTenants_LeaveSomeToAThird()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("Http:MaxConnections", "22")); // 16 watchers
        List<HttpResponseMessage> streams = [];
        foreach ((string tenant, int count) in new[] { ("a", 8), ("b", 8), ("c", 1) })
        {
            string secret = await harness.TenantAsync(tenant);
            for (int i = 0; i < count; i++)
            {
                streams.Add(await harness.Server.Client.GetAsync($"/api/v1/stream?query=1&p={secret}", HttpCompletionOption.ResponseHeadersRead));
            }
        }

        Assert.That((streams.Count(stream => stream.IsSuccessStatusCode), streams[^1].IsSuccessStatusCode), Is.EqualTo((13, true)));
        streams.ForEach(stream => stream.Dispose());
    }

    [Test]
    public async Task Push_BacklogOfOneTenant_IsOvertakenByAnother()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string[] secrets = [await harness.TenantAsync("busy"), await harness.TenantAsync("quiet")];
        string series = string.Concat(Enumerable.Range(0, 500).Select(i => $"m{i} 1\n"));
        await Task.WhenAll(secrets.Select(secret => harness.SendAsync(secret, "PUT /metrics/job/j", new StringContent(series))));
        PushGateway gateway = harness.Server.Services.GetRequiredService<PushGateway>();
        Task[] changes;
        lock (harness.Server.Services.GetRequiredService<DatabaseHost>().Database.Storage.Stored.State.Gate) // stalls the first change
        {
            changes = [.. Enumerable.Repeat("busy", 50).Append("quiet").Select(
                tenant => gateway.RecordFailureAsync(new GroupId(tenant, LabelSet.Of(("job", "j"))), Durability.Always, default))];
        }

        await Task.WhenAll(changes);
        Assert.That(await LastChangeAsync(secrets[1]), Is.Positive.And.LessThan(await LastChangeAsync(secrets[0])));

        async Task<double> LastChangeAsync(string secret) => double.Parse(
            (await harness.SendAsync(secret, "GET /api/v1/query?query=push_failure_time_seconds")).Data.GetProperty("result")[0].GetProperty("value")[1]
                .GetString()!,
            CultureInfo.InvariantCulture);
    }
}
