using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Push;

public sealed class PushGatewayTests
{
    private const string Job = "/metrics/job/a";
    private const string Tenants = "/api/v1/admin/tenants";

    [Test]
    public async Task PutAndDelete_OtherSeriesWithTheSameLabels_AffectOnlyTheirGroup()
    {
        await using PushBed bed = await PushBed.StartAsync();
        await bed.SucceedAsync("POST /write", "scraped,job=a value=1");
        await bed.SucceedAsync($"PUT {Job}/task/x", "nested 2\n");
        await bed.SucceedAsync($"PUT {Job}", "old{instance=\"i\"} 3\nold{task=\"x\"} 4\n");

        await bed.SucceedAsync($"PUT {Job}", "new{instance=\"i\"} 5\n");
        Assert.That(await bed.ValuesAsync(), Is.EqualTo("1 2 5"));

        await bed.SucceedAsync($"PUT {Job}", "");
        Assert.That((await bed.ValuesAsync(), await bed.ValuesAsync("count(push_time_seconds)")), Is.EqualTo(("1 2", "2")));

        await bed.SucceedAsync($"DELETE {Job}");
        await bed.SucceedAsync($"DELETE {Job}");
        Assert.That((await bed.ValuesAsync(), await bed.ValuesAsync("count(push_time_seconds)")), Is.EqualTo(("1 2", "1")));
        Assert.That(await bed.ValuesAsync("last_over_time(new[1m])"), Is.EqualTo("5"), "the history remains");

        await bed.SucceedAsync("PUT /metrics/job/b/x/1/y/2", "ordered 6\n");
        await bed.SucceedAsync("DELETE /metrics/job@base64/Yg/y/2/x@base64/MQ==");
        Assert.That(await bed.ValuesAsync(), Is.EqualTo("1 2"), "the order and the encoding of the labels do not matter");
    }

    [Test]
    public async Task Post_SameMetricName_ReplacesTheWholeFamilyAcrossARestart()
    {
        await using PushBed bed = await PushBed.StartAsync();
        await bed.SucceedAsync($"POST {Job}", """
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
        await bed.RestartAsync();

        await bed.SucceedAsync($"POST {Job}", "state{is=\"done\"} 5\n# TYPE took summary\ntook_sum 6\ntook_count 6\nsize 7\nrows 8\n");
        await bed.SucceedAsync($"POST {Job}", "");

        Assert.That(await bed.ValuesAsync(), Is.EqualTo("4 5 6 6 7 8"));
    }

    [Test]
    public async Task Groups_AfterRestartsCompactionAndInASnapshot_AreRepeatedUntilDeleted()
    {
        await using PushBed bed = await PushBed.StartAsync(("Storage:Retention", "1h"));
        await bed.SucceedAsync($"PUT {Job}", $"kept{{long=\"{new string('x', 16_000)}\"}} 1\nreplaced 2\n");
        await bed.SucceedAsync($"POST {Job}", "replaced{new=\"yes\"} NaN\n");
        await bed.SucceedAsync("PUT /metrics/job/deleted", "deleted 3\n");
        for (int round = 0; round < 8; round++) // beyond the retention
        {
            await bed.RepeatLaterAsync();
        }

        await bed.SucceedAsync("DELETE /metrics/job/deleted");
        await bed.SucceedAsync("POST /api/v1/admin/tsdb/compact");
        await bed.SucceedAsync("PUT /metrics/job/late", "late 4\n");
        string snapshot = (await bed.SucceedAsync("POST /api/v1/admin/tsdb/snapshot")).Data.GetProperty("name").GetString()!;
        await bed.SucceedAsync("DELETE /metrics/job/late");

        await bed.RestartAsync();
        await bed.RepeatLaterAsync();
        Assert.That(await bed.ValuesAsync(), Is.EqualTo("1 NaN"));
        Assert.That(await bed.ValuesAsync("push_time_seconds"), Is.EqualTo($"{PushBed.StartSeconds + 2}"));
        Assert.That((await bed.SendAsync("GET /api/v1/labels")).Data.GetRawText(), Is.EqualTo("""["__name__","job","long","new"]"""));

        await bed.RestartAsync(Path.Combine(bed.DataDirectory, "snapshots", snapshot));
        await bed.RepeatLaterAsync();
        Assert.That(await bed.ValuesAsync(), Is.EqualTo("1 4 NaN"));
    }

    [Test]
    public async Task Repeater_EachInterval_AppendsTheGroups()
    {
        await using PushBed bed = await PushBed.StartAsync(("Push:Interval", "100ms"));
        await bed.SucceedAsync($"PUT {Job}", "m 1\n");
        for (int i = 0; i < 2; i++)
        {
            bed.Advance(TimeSpan.FromHours(1));
            await Eventually.HoldsAsync(async () => await bed.ValuesAsync() == "1", TimeSpan.FromSeconds(60), () => "The group was not appended again.");
        }
    }

    [Test]
    public async Task Delete_AfterTheClockSteppedBack_OutlastsARestart()
    {
        await using PushBed bed = await PushBed.StartAsync();
        await bed.SucceedAsync($"PUT {Job}", "m 1\n");
        bed.Advance(TimeSpan.FromMinutes(-1));
        await bed.RestartAsync();
        await bed.SucceedAsync($"DELETE {Job}");

        await bed.RestartAsync();
        await bed.RepeatLaterAsync();

        Assert.That(await bed.ValuesAsync(), Is.Empty);
    }

    [Test]
    public async Task Push_Rejected_ChangesOnlyTheFailureTime()
    {
        await using PushBed bed = await PushBed.StartAsync(("Push:MaxBytes", "16KiB"));
        await bed.SucceedAsync($"PUT {Job}/instance/i", "owned 1\n");
        await bed.SucceedAsync($"PUT {Job}", "m 2\n");
        await bed.SucceedAsync("PUT /metrics/job/large", Series(50));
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
            bed.Advance(TimeSpan.FromSeconds(1));
            Answer response = await bed.SendAsync($"PUT {Job}", body);
            Assert.That(response.Status, Is.EqualTo(status), body);
            Assert.That(response.Text, Does.Contain(reason));
            Assert.That(await bed.ValuesAsync("{job='a',__name__!~'push_.+'}"), Is.EqualTo("1 2"));
            Assert.That(await bed.ValuesAsync("time() - (push_failure_time_seconds > push_time_seconds)"), Is.EqualTo("0"));
        }

        await bed.SucceedAsync("DELETE /metrics/job/large");
        await bed.SucceedAsync($"PUT {Job}", Series(30));
        Assert.That(await bed.ValuesAsync("push_time_seconds - push_failure_time_seconds"), Is.EqualTo("2"));
    }

    [Test]
    public async Task Push_SmallBodyOfManySeries_CountsTowardTheMemoryOfRequests()
    {
        await using PushBed bed = await PushBed.StartAsync(("Http:MaxTotalRequestBytes", "4MiB"));

        Answer response = await bed.SendAsync($"PUT {Job}", Series(12_000));

        Assert.That((response.Status, await bed.ValuesAsync()), Is.EqualTo((413, "")));
        Assert.That(response.Text, Does.Contain("(setting Http:MaxTotalRequestBytes)"));
    }

    [Test]
    public async Task Push_TimestampsAndOwnPushTime_KeepsTheHistoryAndRepeatsTheNewestValue()
    {
        await using PushBed bed = await PushBed.StartAsync();
        await bed.SucceedAsync($"PUT {Job}", $"m 2 {PushBed.StartSeconds - 600}000\nm 1 {PushBed.StartSeconds - 1200}000\npush_time_seconds{{x=\"y\"}} 7\n");
        await bed.RepeatLaterAsync();

        Assert.That(await bed.ValuesAsync($"m @ {PushBed.StartSeconds - 1200}"), Is.EqualTo("1"));
        Assert.That((await bed.ValuesAsync(), await bed.ValuesAsync("push_time_seconds")), Is.EqualTo(("2", $"{PushBed.StartSeconds + 1}")));
    }

    [Test]
    public async Task Groups_OfTenants_AreSeparateLimitedAndDeletedWithTheTenant()
    {
        await using PushBed bed = await PushBed.StartAsync(("Push:MaxBytes", "16KiB"));
        await bed.SucceedAsync($"POST {Tenants}?name=small&series=3");
        await bed.SucceedAsync($"POST {Tenants}?name=gone");
        await bed.SucceedAsync($"PUT {Job}", "m 1\n");
        bed.Tenant = "small";
        await bed.SucceedAsync($"PUT {Job}", "m 2\n");
        Assert.That((await bed.SendAsync($"PUT {Job}", Series(3))).Text, Does.Contain("(limit series)"));
        bed.Tenant = "gone";
        await bed.SucceedAsync($"PUT {Job}", Series(10));
        Assert.That((await bed.SendAsync("PUT /metrics/job/b", Series(10))).Text, Does.Contain("this tenant would need more than 4096 bytes"));

        await bed.SucceedAsync($"DELETE {Tenants}?name=gone");
        await bed.SucceedAsync($"POST {Tenants}?name=gone");
        await bed.RepeatLaterAsync();
        Assert.That(await bed.ValuesAsync(), Is.Empty);

        await bed.RestartAsync();
        await bed.RepeatLaterAsync();
        foreach ((string? tenant, string values) in ((string?, string)[])[(null, "1"), ("small", "2"), ("gone", "")])
        {
            bed.Tenant = tenant;
            Assert.That(await bed.ValuesAsync(), Is.EqualTo(values), tenant);
        }
    }

    private static string Series(int count) => string.Concat(Enumerable.Range(0, count).Select(i => $"many{{i=\"{i}\"}} 9\n"));
}
