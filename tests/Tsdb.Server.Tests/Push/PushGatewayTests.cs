using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Push;

public sealed class PushGatewayTests
{
    private const string Job = "/metrics/job/a";
    private const string Tenants = "/api/v1/admin/tenants";

    [Test]
    public async Task PutAndDelete_OtherSeriesWithTheSameLabels_AffectOnlyTheirGroup()
    {
        await using PushHarness harness = await PushHarness.StartAsync();
        await harness.SucceedAsync("POST /write", "scraped,job=a value=1");
        await harness.SucceedAsync($"PUT {Job}/task/x", "nested 2\n");
        await harness.SucceedAsync($"PUT {Job}", "old{instance=\"i\"} 3\nold{task=\"x\"} 4\n");

        await harness.SucceedAsync($"PUT {Job}", "new{instance=\"i\"} 5\n");
        Assert.That(await harness.ValuesAsync(), Is.EqualTo("1 2 5"));

        await harness.SucceedAsync($"PUT {Job}", "");
        Assert.That((await harness.ValuesAsync(), await harness.ValuesAsync("count(push_time_seconds)")), Is.EqualTo(("1 2", "2")));

        await harness.SucceedAsync($"DELETE {Job}");
        await harness.SucceedAsync($"DELETE {Job}");
        Assert.That((await harness.ValuesAsync(), await harness.ValuesAsync("count(push_time_seconds)")), Is.EqualTo(("1 2", "1")));
        Assert.That(await harness.ValuesAsync("last_over_time(new[1m])"), Is.EqualTo("5"), "the history remains");

        await harness.SucceedAsync("PUT /metrics/job/b/x/1/y/2", "ordered 6\n");
        await harness.SucceedAsync("DELETE /metrics/job@base64/Yg/y/2/x@base64/MQ==");
        Assert.That(await harness.ValuesAsync(), Is.EqualTo("1 2"), "the order and the encoding of the labels do not matter");
    }

    [Test]
    public async Task Post_SameMetricName_ReplacesTheWholeFamilyAcrossARestart()
    {
        await using PushHarness harness = await PushHarness.StartAsync();
        await harness.SucceedAsync($"POST {Job}", """
            state{is="failed"} 1
            # TYPE took summary
            took{quantile="0.5"} 2
            took_sum 2
            took_count 2
            # TYPE size histogram
            size_bucket{le="+Inf"} 3
            size_sum 3
            size_count 3
            rows_count 4
            """);
        await harness.RestartAsync();

        await harness.SucceedAsync($"POST {Job}", "state{is=\"done\"} 5\n# TYPE took summary\ntook_sum 6\ntook_count 6\nsize 7\nrows 8\n");
        await harness.SucceedAsync($"POST {Job}", "");

        Assert.That(await harness.ValuesAsync(), Is.EqualTo("4 5 6 6 7 8"));
    }

    [Test]
    public async Task Groups_AfterRestartsCompactionAndInASnapshot_AreRepeatedUntilDeleted()
    {
        await using PushHarness harness = await PushHarness.StartAsync(("Storage:Retention", "1h"));
        await harness.SucceedAsync($"PUT {Job}", $"kept{{long=\"{new string('x', 16_000)}\"}} 1\nreplaced 2\n");
        await harness.SucceedAsync($"POST {Job}", "replaced{new=\"yes\"} NaN\n");
        await harness.SucceedAsync("PUT /metrics/job/deleted", "deleted 3\n");
        for (int round = 0; round < 8; round++) // beyond the retention
        {
            await harness.RepeatLaterAsync();
        }

        await harness.SucceedAsync("DELETE /metrics/job/deleted");
        await harness.SucceedAsync("POST /api/v1/admin/tsdb/compact");
        await harness.SucceedAsync("PUT /metrics/job/late", "late 4\n");
        string snapshot = (await harness.SucceedAsync("POST /api/v1/admin/tsdb/snapshot")).Data.GetProperty("name").GetString()!;
        await harness.SucceedAsync("DELETE /metrics/job/late");

        await harness.RestartAsync();
        await harness.RepeatLaterAsync();
        Assert.That(await harness.ValuesAsync(), Is.EqualTo("1 NaN"));
        Assert.That(await harness.ValuesAsync("push_time_seconds"), Is.EqualTo($"{PushHarness.StartSeconds + 2}"));
        Assert.That((await harness.SendAsync("GET /api/v1/labels")).Data.GetRawText(), Is.EqualTo("""["__name__","job","long","new"]"""));

        await harness.RestartAsync(Path.Combine(harness.DataDirectory, "snapshots", snapshot));
        await harness.RepeatLaterAsync();
        Assert.That(await harness.ValuesAsync(), Is.EqualTo("1 4 NaN"));
    }

    [Test]
    public async Task Group_LargerThanAWalRecordAndOlderThanTheRetention_SurvivesARestart()
    {
        await using PushHarness harness = await PushHarness.StartAsync(("Storage:Retention", "1h"));
        await harness.SucceedAsync($"PUT {Job}", Series(1_200).Replace("{", $"{{long=\"{new string('x', 16_000)}\",", StringComparison.Ordinal));
        harness.Advance(TimeSpan.FromDays(30));

        await harness.RestartAsync();
        await harness.RepeatLaterAsync();

        Assert.That(await harness.ValuesAsync("count(many)"), Is.EqualTo("1200"));
    }

    [Test]
    public async Task Repeater_EachInterval_AppendsTheGroups()
    {
        await using PushHarness harness = await PushHarness.StartAsync(("Push:Interval", "100ms"));
        await harness.SucceedAsync($"PUT {Job}", "m 1\n");
        for (int i = 0; i < 2; i++)
        {
            harness.Advance(TimeSpan.FromHours(1));
            await Eventually.HoldsAsync(async () => await harness.ValuesAsync() == "1", TimeSpan.FromSeconds(60), () => "The group was not appended again.");
        }
    }

    [Test]
    public async Task Delete_AfterClockStepsBack_SurvivesRestart()
    {
        await using PushHarness harness = await PushHarness.StartAsync();
        await harness.SucceedAsync($"PUT {Job}", "m 1\n");
        harness.Advance(TimeSpan.FromMinutes(-1));
        await harness.RestartAsync();
        await harness.SucceedAsync($"DELETE {Job}");

        await harness.RestartAsync();
        await harness.RepeatLaterAsync();

        Assert.That(await harness.ValuesAsync(), Is.Empty);
    }

    [Test]
    public async Task Push_Rejected_ChangesOnlyTheFailureTime()
    {
        await using PushHarness harness = await PushHarness.StartAsync(("Push:MaxBytes", "16KiB"));
        await harness.SucceedAsync($"PUT {Job}/instance/i", "owned 1\n");
        await harness.SucceedAsync($"PUT {Job}", "m 2\n");
        await harness.SucceedAsync("PUT /metrics/job/large", Series(50));
        (string Body, int Status, string Reason)[] pushes =
        [
            ("m 3\nbad line\n", 400, "\"written\":0"),
            ("m{job=\"x\"} 3\nm{job=\"y\"} 4\n", 400, "occurs twice"),
            ("owned{instance=\"i\"} 3\n", 400, "belongs to the group"),
            (Series(30), 400, "(setting Push:MaxBytes)"),
            (Series(100), 413, "(setting Push:MaxBytes)"),
        ];
        foreach ((string body, int status, string reason) in pushes)
        {
            harness.Advance(TimeSpan.FromSeconds(1));
            Response response = await harness.SendAsync($"PUT {Job}", body);
            Assert.That(response.Status, Is.EqualTo(status), body);
            Assert.That(response.Text, Does.Contain(reason));
            Assert.That(await harness.ValuesAsync("{job='a',__name__!~'push_.+'}"), Is.EqualTo("1 2"));
            Assert.That(await harness.ValuesAsync("time() - (push_failure_time_seconds > push_time_seconds)"), Is.EqualTo("0"));
        }

        await harness.SucceedAsync("DELETE /metrics/job/large");
        await harness.SucceedAsync($"PUT {Job}", Series(30));
        Assert.That(await harness.ValuesAsync("push_time_seconds - push_failure_time_seconds"), Is.EqualTo("2"));
    }

    [Test]
    public async Task Push_SmallBodyWithManySeries_CountsTowardRequestBudget()
    {
        await using PushHarness harness = await PushHarness.StartAsync(("Http:MaxTotalRequestBytes", "4MiB"));

        Response response = await harness.SendAsync($"PUT {Job}", Series(12_000));

        Assert.That((response.Status, await harness.ValuesAsync()), Is.EqualTo((413, "")));
        Assert.That(response.Text, Does.Contain("(setting Http:MaxTotalRequestBytes)"));
    }

    [Test]
    public async Task Push_TimestampsAndOwnPushTime_KeepsTheHistoryAndRepeatsTheNewestValue()
    {
        await using PushHarness harness = await PushHarness.StartAsync();
        await harness.SucceedAsync(
            $"PUT {Job}", $"m 2 {PushHarness.StartSeconds - 600}000\nm 1 {PushHarness.StartSeconds - 1200}000\npush_time_seconds{{x=\"y\"}} 7\n");
        await harness.RepeatLaterAsync();

        Assert.That(await harness.ValuesAsync($"m @ {PushHarness.StartSeconds - 1200}"), Is.EqualTo("1"));
        Assert.That((await harness.ValuesAsync(), await harness.ValuesAsync("push_time_seconds")), Is.EqualTo(("2", $"{PushHarness.StartSeconds + 1}")));
    }

    [Test]
    public async Task Groups_OfTenants_AreSeparateLimitedAndDeletedWithTheTenant()
    {
        await using PushHarness harness = await PushHarness.StartAsync(("Push:MaxBytes", "16KiB"));
        await harness.SucceedAsync($"POST {Tenants}?name=small&series=3");
        await harness.SucceedAsync($"POST {Tenants}?name=gone");
        await harness.SucceedAsync($"PUT {Job}", "m 1\n");
        harness.Tenant = "small";
        await harness.SucceedAsync($"PUT {Job}", "m 2\n");
        Assert.That((await harness.SendAsync($"PUT {Job}", Series(3))).Text, Does.Contain("(limit series)"));
        harness.Tenant = "gone";
        await harness.SucceedAsync($"PUT {Job}", Series(10));
        Assert.That((await harness.SendAsync("PUT /metrics/job/b", Series(10))).Text, Does.Contain("this tenant would need more than 4096 bytes"));

        await harness.SucceedAsync($"DELETE {Tenants}?name=gone");
        await harness.SucceedAsync($"POST {Tenants}?name=gone");
        await harness.RepeatLaterAsync();
        Assert.That(await harness.ValuesAsync(), Is.Empty);

        await harness.RestartAsync();
        await harness.RepeatLaterAsync();
        foreach ((string? tenant, string values) in ((string?, string)[])[(null, "1"), ("small", "2"), ("gone", "")])
        {
            harness.Tenant = tenant;
            Assert.That(await harness.ValuesAsync(), Is.EqualTo(values), tenant);
        }
    }

    private static string Series(int count) => string.Concat(Enumerable.Range(0, count).Select(i => $"many{{i=\"{i}\"}} 9\n"));
}
