using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Server.Tenants;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Tenants;

/// <summary>Per-tenant limits and usage accounting.</summary>
public sealed class TenantLimitTests
{
    private static readonly string ThousandSeries = string.Join('\n', Enumerable.Range(0, 1000).Select(i => $"m,n={i} value={i} 1000000000"));

    private TenantHarness _harness = null!;

    [SetUp]
    public async Task StartAsync() => _harness = await TenantHarness.StartAsync();

    [TearDown]
    public async Task StopAsync() => await _harness.DisposeAsync();

    [Test]
    public async Task Change_OfOneTenant_LeavesTheOthersAloneUnlikeThatOfTheDefaults()
    {
        TenantTable table = _harness.Server.Services.GetRequiredService<TenantTable>();
        await _harness.TenantAsync("m");
        IReadOnlyDictionary<TenantLimit, long> limits = table.Find("m")!.Limits;

        foreach (string request in (string[])["POST ?name=z", "POST ?name=a", "PUT ?name=z&series=5", "DELETE ?name=a"])
        {
            await _harness.AdministerAsync(request.Replace("?", $"{TenantHarness.Tenants}?", StringComparison.Ordinal));
        }

        Assert.That(table.Find("m")!.Limits, Is.SameAs(limits));
        await _harness.AdministerAsync($"PUT {TenantHarness.Tenants}?name=*&series=7");
        Assert.That(
            table.All.Select(tenant => $"{tenant.Name} {tenant.Limits.GetValueOrDefault(TenantLimit.Series)}"), Is.EqualTo(["default 0", "m 7", "z 5"]));
    }

    [Test]
    public async Task SamplesPerSecond_Exceeded_Returns503InEachProtocolUntilLifted()
    {
        string secret = await _harness.TenantAsync("a", "samples_per_second=1");
        Assert.That((await _harness.WriteAsync(secret, ThousandSeries)).Status, Is.EqualTo(204), "a request above the burst size is accepted");

        Response[] rejections = await Task.WhenAll(WriteProtocols.All.Select(protocol => _harness.WriteAsync(secret, protocol, "m", 1)));

        Assert.That(rejections.Select(response => response.Status), Has.All.EqualTo(503));
        Assert.That(rejections.Select(response => response.Text), Has.All.Contains("(limit samples_per_second)"));
        Assert.That(rejections[0].Headers.RetryAfter!.Delta!.Value.TotalSeconds, Is.InRange(500, 1000));
        Assert.That((await _harness.WriteAsync(_harness.Admin, "m value=1")).Status, Is.EqualTo(204));
        await _harness.AdministerAsync($"PUT {TenantHarness.Tenants}?name=a&samples_per_second=none");
        Assert.That((await _harness.WriteAsync(secret, "m value=1")).Status, Is.EqualTo(204));
    }

    [Test]
    public async Task SamplesPerSecond_ExceededWithAnotherStatus_Returns429InEachProtocol()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("Write:RateLimitStatus", "429"));
        string secret = await harness.TenantAsync("a", "samples_per_second=1");
        await harness.WriteAsync(secret, ThousandSeries);

        Response[] rejections = await Task.WhenAll(WriteProtocols.All.Select(protocol => harness.WriteAsync(secret, protocol, "m", 1)));

        Assert.That(rejections.Select(response => response.Status), Has.All.EqualTo(429));
        Assert.That(rejections.Select(response => response.Text), Has.All.Contains("(limit samples_per_second)"));
        Assert.That(rejections[0].Headers.RetryAfter!.Delta!.Value.TotalSeconds, Is.InRange(500, 1000));
    }

    [Test]
    public async Task Series_RejectedRepeatedly_IsCountedEachTimeAndAcceptedOnceThereIsRoom()
    {
        foreach ((int index, var protocol) in WriteProtocols.All.Index())
        {
            string secret = await _harness.TenantAsync($"t{index}", "series=1");
            Tenant tenant = _harness.Server.Services.GetRequiredService<TenantTable>().Find($"t{index}")!;
            await _harness.WriteAsync(secret, protocol, "known", 1);
            for (int i = 0; i < 3; i++)
            {
                await _harness.WriteAsync(secret, protocol, "further", 1);
            }

            Assert.That((tenant.RejectedSeries, tenant.Usage.Samples), Is.EqualTo((3L, 1L)), $"{protocol}");
            await _harness.AdministerAsync($"PUT {TenantHarness.Tenants}?name=t{index}&series=2");
            await _harness.WriteAsync(secret, protocol, "further", 1);
            await _harness.WriteAsync(secret, protocol, "further", 1); // the limit is reached again
            Assert.That((tenant.RejectedSeries, tenant.Usage.Samples), Is.EqualTo((3L, 3L)), $"{protocol}");
        }
    }

    [Test]
    public void SampleRate_TenTimesOverLimit_AcceptsOnlyLimit()
    {
        var time = new FakeTimeProvider();
        long written = 0;
        var rate = new SampleRate(100, () => written, time);
        time.Advance(TimeSpan.FromHours(1));
        for (int tenth = 0; tenth < 1000; tenth++)
        {
            written += rate.TimeToWait() is null ? 100 : 0;
            time.Advance(TimeSpan.FromSeconds(0.1));
        }

        Assert.That(written, Is.EqualTo((100 + 10) * 100).Within(100), "100 s plus the 10 s burst allowance");
    }

    [Test]
    public async Task Series_LimitReached_RejectsNewSeriesInEachProtocol()
    {
        foreach (string protocol in WriteProtocols.All.Except(["influx2"]))
        {
            string secret = await _harness.TenantAsync(protocol, "series=1"); // one tenant per protocol: two OTLP streams must not share a series
            Response known = await _harness.WriteAsync(secret, protocol, "known", 1);
            Response fresh = await _harness.WriteAsync(secret, protocol, "fresh", 1);

            Assert.That(known.Text, Is.AnyOf("", "{}"), protocol);
            Assert.That(fresh.Status, Is.EqualTo(protocol.StartsWith("otlp", StringComparison.Ordinal) ? 200 : 400), protocol);
            Assert.That(fresh.Text, Does.Contain("1 (limit series)"), protocol);
        }
    }

    [Test]
    public async Task Bytes_LimitReached_RejectsWritesUntilDataIsDeleted()
    {
        string secret = await _harness.TenantAsync("a", "bytes=1KiB");
        await _harness.WriteAsync(secret, ThousandSeries);
        await _harness.AdministerAsync("POST /api/v1/admin/tsdb/compact");

        await Eventually.HoldsAsync(async () => (await _harness.WriteAsync(secret, "")).Status == 503, Eventually.MaxWait, () => "limit not enforced");
        Assert.That((await _harness.WriteAsync(secret, "m value=1")).Text, Does.Contain("maximum of 1024 (limit bytes)"));
        await _harness.SendAsync(secret, "POST /api/v1/admin/tsdb/delete_series?match[]=m");
        await _harness.ListedAsync("a");
        Assert.That((await _harness.WriteAsync(secret, "m value=1")).Status, Is.EqualTo(204));
    }

    [Test]
    public async Task Queries_AllSlotsInUse_QueuePerTenantAndCanBeCanceled()
    {
        (string secret, string other) = (await _harness.TenantAsync("a", "queries=1"), await _harness.TenantAsync("b"));
        IDisposable slot = await _harness.Server.Services.GetRequiredService<TenantTable>().Find("a")!.QueryLimiter!.AcquireAsync(default);
        Task<Response>[] waiting = [_harness.SendAsync(secret, "GET /api/v1/query?query=1"), _harness.SendAsync(null, $"GET /api/v1/labels?p={secret}")];
        const string active = "GET /api/v1/status/active_queries";
        await Eventually.HoldsAsync(async () => (await _harness.SendAsync(secret, active)).Data.GetArrayLength() == 2, Eventually.MaxWait, () => "not queued");
        Response listed = await _harness.SendAsync(_harness.Admin, active);
        string end = $"DELETE /api/v1/admin/queries?id={listed.Data[0].GetProperty("id")}";

        Assert.That(listed.Text, Does.Not.Contain(secret));
        Assert.That((await _harness.SendAsync(other, active)).Data.GetArrayLength(), Is.Zero);
        Assert.That((await _harness.SendAsync(other, "GET /api/v1/query?query=1")).Status, Is.EqualTo(200));
        Assert.That((await _harness.SendAsync(other, end)).Status, Is.EqualTo(404));
        Assert.That((await _harness.SendAsync(secret, end)).Status, Is.EqualTo(204));
        Assert.That((await await Task.WhenAny(waiting)).Text, Does.Contain("canceled by an administrator"));
        slot.Dispose();
        Assert.That((await Task.WhenAll(waiting)).Select(response => response.Status), Is.EquivalentTo([200, 422]));
    }

    [Test]
    public async Task QueryLimiter_QueueNeverEmpty_IsOverrunAndBounded()
    {
        var time = new FakeTimeProvider();
        var limiter = new QueryLimiter(count: 1, queueLength: 1, "full", time);
        IDisposable first = await limiter.AcquireAsync(default);
        Task<IDisposable> second = limiter.AcquireAsync(default).AsTask();

        Assert.That(() => limiter.AcquireAsync(default).AsTask(), Throws.TypeOf<UnavailableException>().With.Message.EqualTo("full"));
        Assert.That(limiter.IsOverrun, Is.False);
        time.Advance(TimeSpan.FromSeconds(2));
        first.Dispose();
        using (await second)
        {
            Assert.That(limiter.IsOverrun, Is.True);
        }

        using IDisposable third = await limiter.AcquireAsync(default);
        Assert.That(limiter.IsOverrun, Is.False);
    }

    [TestCase(2, ExpectedResult = null)]
    [TestCase(10, ExpectedResult = 134)]
    public async Task<int?> QueryLimiter_ShortQueriesThatNeverQueue_IsOverrunBeyondTheirShare(int millisecondsOfTen)
    {
        var time = new FakeTimeProvider();
        var limiter = new QueryLimiter(count: 1, queueLength: 1, "full", time);
        for (int queries = 1; queries <= 10_000; queries++)
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            (await limiter.AcquireAsync(default)).Dispose();
            limiter.Charge(TimeSpan.FromMilliseconds(millisecondsOfTen));
            if (limiter.IsOverrun)
            {
                return queries;
            }
        }

        return null;
    }

    [Test]
    public async Task Watchers_OfOneTenant_LeaveHalfToTheOthers()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("Http:MaxConnections", "20"));
        (string secret, string other) = (await harness.TenantAsync("a"), await harness.TenantAsync("b"));

        HttpResponseMessage[] streams = await Task.WhenAll(Enumerable.Repeat(secret, 8).Append(other).Select(
            watcher => harness.Server.Client.GetAsync($"/api/v1/stream?query=1&p={watcher}", HttpCompletionOption.ResponseHeadersRead)));

        Assert.That((streams[..^1].Count(stream => stream.IsSuccessStatusCode), streams[^1].IsSuccessStatusCode), Is.EqualTo((7, true)));
        Array.ForEach(streams, stream => stream.Dispose());
    }

    [Test]
    public async Task QueryBytes_Exceeded_FailsOnlyThatTenantsQuery()
    {
        string secret = await _harness.TenantAsync("a", "query_bytes=1MiB");
        await Task.WhenAll(_harness.WriteAsync(secret, ThousandSeries), _harness.WriteAsync(_harness.Admin, ThousandSeries));
        const string query = "GET /api/v1/query_range?query=m&start=1&end=300&step=1";

        Assert.That((await _harness.SendAsync(secret, query)).Text, Does.Contain("1048576 (setting query_bytes of the tenant)"));
        Assert.That(_harness.Server.Services.GetRequiredService<QueryMemory>().HeldBytes, Is.Zero);
        Assert.That((await _harness.SendAsync(_harness.Admin, query)).Status, Is.EqualTo(200));
    }

    [Test]
    public async Task Defaults_ApplyUnlessOverridden_AndSurviveRestart()
    {
        (string plain, string lifted) = (await _harness.TenantAsync("a"), await _harness.TenantAsync("b", "retention=none"));
        await _harness.AdministerAsync($"PUT {TenantHarness.Tenants}?name=*&retention=30d");
        await _harness.RestartAsync();

        Assert.That((await _harness.WriteAsync(plain, "m value=1 1")).Text, Does.Contain("retention"));
        Assert.That((await _harness.WriteAsync(lifted, "m value=1 1")).Status, Is.EqualTo(204));
        Assert.That((await _harness.WriteAsync(_harness.Admin, "m value=1 1")).Status, Is.EqualTo(204));
        await _harness.AdministerAsync($"PUT {TenantHarness.Tenants}?name=b&retention=default");
        Assert.That((await _harness.ListedAsync("b")).GetProperty("limits").GetProperty("retention").GetString(), Is.EqualTo("30d"));
    }

    [Test]
    public async Task Usage_AccumulatesAcrossRestart()
    {
        string secret = await _harness.TenantAsync("billed");
        await _harness.WriteAsync(secret, ThousandSeries);
        await _harness.SendAsync(secret, "GET /api/v1/query?query=sum(m)&time=1");
        await _harness.RestartAsync();
        await _harness.WriteAsync(secret, "m,n=1 value=1\nbad");

        JsonElement usage = (await _harness.ListedAsync("billed")).GetProperty("usage");

        Assert.That($"{usage.GetProperty("samples")} {usage.GetProperty("series")} {usage.GetProperty("queries")}", Is.EqualTo("1001 1000 1"));
        Assert.That(usage.GetProperty("bytes").GetInt64(), Is.InRange(1000, 100_000));
        Assert.That(usage.GetProperty("querySeconds").GetDouble(), Is.Positive);
        Assert.That(
            (await _harness.AdministerAsync("GET /metrics")).Text,
            Does.Match("tenant_samples_total{.*\"billed\"} 1001").And.Match("tenant_series{.*\"billed\"} 1000")
                .And.Contain("tenant_stored_bytes{").And.Contain("tenant_query_seconds_total{"));
    }
}
