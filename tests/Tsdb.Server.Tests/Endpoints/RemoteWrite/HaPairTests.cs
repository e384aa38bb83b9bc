using Tsdb.Model.Elections;
using Tsdb.Model.Samples;
using Tsdb.Storage.Elections;
using Tsdb.Testing.Files;
using Tsdb.Testing.RemoteWrite;
using V1 = Tsdb.Testing.RemoteWrite.V1;
using V2 = Tsdb.Testing.RemoteWrite.V2;

namespace Tsdb.Server.Tests.Endpoints.RemoteWrite;

public sealed class HaPairTests
{
    [Test]
    public async Task Write_ElectedReplicaFallsSilent_FailsOverWithoutInterleaving([Values] bool isV2)
    {
        await using HaServer ha = await new HaServer(isV2).StartAsync();
        foreach ((long now, string replica) in new[] { (0, "a"), (1, "b"), (10, "a"), (11, "b"), (39, "b"), (41, "b"), (42, "a"), (50, "b") })
        {
            ha.Now = now;
            Assert.That(await ha.WriteAsync(replica, now), Is.EqualTo(204));
        }

        Assert.That((await ha.ReadAsync(), await ha.ElectedAsync()), Is.EqualTo(("a0 a10 b41 b50", "c=b")));

        // Both replay a backlog, and the old replica ends the series.
        await ha.WriteAsync("b", 5, 12, 24, 25, 45);
        await ha.WriteAsync("a", 5, 15, 16, 30, 46);
        (string, string)[] labels = [("__name__", "m"), ("cluster", "c"), ("replica", "a")];
        const long staleMs = HaServer.StartMs + 51_000;
        await ha.PostAsync(isV2 ? new V2Message().Series(staleMs, StalenessMarker.Value, labels).Bytes
            : new V1Message().Series(staleMs, StalenessMarker.Value, labels).Bytes);

        Assert.That(await ha.ReadAsync(), Is.EqualTo("a0 a5 a10 a15 b25 b41 b45 b50"));
        Assert.That(
            (await ha.Server.GetAsync("/api/v1/query?query=m&time=1700000052")).Result,
            Is.EqualTo("""[{"metric":{"__name__":"m","cluster":"c"},"value":[1700000052,"98"]}]"""));
        Assert.That((await ha.Server.GetAsync("/metrics")).Text, Does.Match(@"\ningest_samples_deduplicated_total\{.*\} 11\b"));
    }

    [Test]
    public async Task Write_MixedRequest_DecidesPerSeriesAndTenant([Values] bool isV2)
    {
        await using HaServer ha = await new HaServer(isV2).StartAsync();
        await ha.Server.PostFormAsync("/api/v1/admin/tenants", ("name", "other"));
        Assert.That((await ha.WriteAsync([("m", "c", "b", [0])], "other")).Status, Is.EqualTo(204));
        for (; ha.Now < 3; ha.Now++)
        {
            long[] now = [ha.Now];
            Response response = await ha.WriteAsync(
            [
                ("m", "c", "a", now), ("m", "d", "b", now), ("m", "c", "b", now), ("m", "d", "a", now), ("standby", "c", "b", now), ("plain", "c", "", now),
                ("unpaired", "", "b", now),
            ]);
            Assert.That((response.Status, response.Header("X-Prometheus-Remote-Write-Samples-Written")), Is.EqualTo((204, isV2 ? "7" : null)));
        }

        Assert.That(await ha.ElectedAsync(), Is.EqualTo("c=a d=b"));
        Assert.That((await ha.ReadAsync("m{cluster='c'}"), await ha.ReadAsync("m{cluster='d'}")), Is.EqualTo(("a0 a1 a2", "b0 b1 b2")));
        Assert.That((await ha.ReadAsync("plain"), await ha.ReadAsync("unpaired{replica='b'}")), Is.EqualTo(("-0 -1 -2", "b0 b1 b2")));
        Assert.That((await ha.Server.GetAsync("/api/v1/label/__name__/values?start=0")).Data.GetRawText(), Is.EqualTo("""["m","plain","unpaired"]"""));
    }

    [Test]
    public async Task Write_HistogramsAndExemplars_KeepsThoseOfElectedAndConfirmsAll([Values] bool isV2)
    {
        await using HaServer ha = await new HaServer(isV2).StartAsync();
        foreach ((string replica, long timeMs) in new[] { ("a", HaServer.StartMs - 2), ("b", HaServer.StartMs - 1) })
        {
            (string, string)[] labels = [("__name__", "h"), ("cluster", "c"), ("replica", replica)];
            (V1Message v1, V2Message v2) = (new V1Message().Series([], labels).Series([], labels), new V2Message().Series([], labels).Series([], labels));
            v1.Request.Timeseries[0].Histograms.Add(new V1.Histogram { Timestamp = timeMs, CountInt = 1, ZeroCountInt = 1 });
            v2.Request.Timeseries[0].Histograms.Add(new V2.Histogram { Timestamp = timeMs, CountInt = 1, ZeroCountInt = 1 });
            v1.Request.Timeseries[1].Exemplars.Add(new V1.Exemplar { Timestamp = timeMs, Labels = { new V1.Label { Name = "id", Value = replica } } });
            v2.Request.Timeseries[1].Exemplars.Add(new V2.Exemplar { Timestamp = timeMs, LabelsRefs = { v2.Symbol("id"), v2.Symbol(replica) } });

            Response response = await ha.PostAsync(isV2 ? v2.Bytes : v1.Bytes);

            string written = string.Concat(((string[])["Samples", "Histograms", "Exemplars"]).Select(
                kind => response.Header($"X-Prometheus-Remote-Write-{kind}-Written")));
            Assert.That((response.Status, written), Is.EqualTo((204, isV2 ? "011" : "")));
        }

        Assert.That(
            (await ha.Server.GetAsync("/api/v1/query?query=count_over_time(h[1m])")).Result, Does.Contain("""{"cluster":"c"},"value":[1700000000,"1"]"""));
        Assert.That(
            (await ha.Server.GetAsync("/api/v1/query_exemplars?query=h&start=0&end=1700000001")).Text,
            Does.Contain("""{"id":"a"}""").And.Not.Contain("\"b\"").And.Not.Contain("replica"));
    }

    [Test]
    public async Task Restart_AfterLongOutage_KeepsElectionAndLosesNoBacklog([Values] bool doesElectedReturn)
    {
        await using HaServer ha = await new HaServer(isV2: false).StartAsync();
        await ha.WriteAsync("a", 0);
        ha.Now = 600;
        await ha.StartAsync();

        Assert.That((await ha.WriteAsync("b", 1), await ha.WriteAsync("b", 20, 300), await ha.ElectedAsync()), Is.EqualTo((204, 503, "c=a")));
        await (doesElectedReturn ? ha.WriteAsync("a", 21, 301) : Task.CompletedTask);
        ha.Now += doesElectedReturn ? 2 : 31;

        Assert.That(await ha.WriteAsync("b", 20, 300), Is.EqualTo(204));
        Assert.That(await ha.ReadAsync(), Is.EqualTo(doesElectedReturn ? "a0 a21 a301" : "a0 b20 b300"));
    }

    [Test]
    public async Task Write_BothUnheardAndNewReplicaHasNoBacklog_OldReplicaFillsTheGap()
    {
        await using HaServer ha = await new HaServer(isV2: false).StartAsync();
        await ha.WriteAsync("a", 0);
        ha.Now = 600;

        await ha.WriteAsync("b", 600);
        await ha.WriteAsync("a", 100, 560, 561, 601);

        Assert.That(await ha.ReadAsync(), Is.EqualTo("a0 a100 a560 b600"));
    }

    [TestCase(120, "a120 b140", TestName = "Write_ElectedClockIsAhead_NextReplicaStartsAfterItsLastSample")]
    [TestCase(7200, "b40 b119 b140 a7200", TestName = "Write_OutlierInTheFuture_DoesNotLockOutNextReplica")]
    public async Task Write_FutureTimestamp(long future, string expected)
    {
        await using HaServer ha = await new HaServer(isV2: false).StartAsync();
        await ha.WriteAsync("a", future);
        ha.Now = 40;

        await ha.WriteAsync("b", 40, 119, 140, 7201);
        await ha.WriteAsync("a", 7202);

        Assert.That(await ha.ReadAsync(), Is.EqualTo(expected + " b7201"));
    }

    [Test]
    public async Task Write_OneTargetIsAhead_DoesNotDelayTheFailoverOfOthers([Values] bool isV2)
    {
        await using HaServer ha = await new HaServer(isV2).StartAsync();
        Assert.That((await ha.WriteAsync([("fast", "c", "a", [180]), ("m", "c", "a", [0]), ("n", "c", "a", [0])])).Status, Is.EqualTo(204));
        ha.Now = 5;
        Assert.That((await ha.WriteAsync([("fast", "c", "a", [185])])).Status, Is.EqualTo(204));

        ha.Now = 40;
        Assert.That((await ha.WriteAsync([("fast", "c", "b", [220]), ("m", "c", "b", [40]), ("n", "c", "b", [40])])).Status, Is.EqualTo(204));

        Assert.That((await ha.ReadAsync(), await ha.ReadAsync("fast")), Is.EqualTo(("a0 b40", "a180 a185 b220")));
    }

    [Test]
    public async Task Write_TooManyClusters_RejectsOnlyNewOnesUntilOneIsIdle([Values] bool isV2)
    {
        await using HaServer ha = await new HaServer(isV2, ("Write:HaMaxClusters", "2")).StartAsync();

        Response response = await ha.WriteAsync([("m", "c", "a", [0]), ("m", "d", "a", [0]), ("m", "e", "a", [0]), ("m", "c", new string('r', 257), [0])]);

        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain("2 samples written").And.Contain("limit of 2 HA clusters").And.Contain("limit of 256 bytes"));
        ha.Now = 3600;
        Assert.That((await ha.WriteAsync([("m", "c", "a", [3600]), ("m", "e", "a", [3600])])).Status, Is.EqualTo(204));
        Assert.That(await ha.ElectedAsync(), Is.EqualTo("c=a e=a"));
    }

    // A false counter reset needs two replicas' samples that are close in time.
    [Test]
    public async Task Write_RandomOutagesSkewAndBacklogs_ReplicasStayApart([Values(1, 2)] int seed)
    {
        var random = new Random(seed);
        await using HaServer ha = await new HaServer(isV2: seed == 2, ("Write:Durability", "os")).StartAsync();
        (long[] sent, long[] downUntil, long[] skew) = ([0, 0], [0, 0], [0, random.Next(-60, 60)]);
        for (; ha.Now < 900; ha.Now += 5)
        {
            for (int replica = 0; replica < 2; replica++)
            {
                downUntil[replica] = random.Next(25) == 0 ? ha.Now + random.Next(90) : downUntil[replica];
                if (ha.Now >= downUntil[replica])
                {
                    long[] backlog = [.. Enumerable.Range(0, (int)(ha.Now - sent[replica]) + 1).Select(age => ha.Now - age + skew[replica])];
                    Assert.That(await ha.WriteAsync($"{(char)('a' + replica)}", backlog), Is.EqualTo(204));
                    sent[replica] = ha.Now;
                }
            }
        }

        string[] samples = (await ha.ReadAsync()).Split(' ');
        int[] gaps = [.. samples.Zip(samples.Skip(1)).Where(pair => pair.First[0] != pair.Second[0]).Select(pair => TimeOf(pair.Second) - TimeOf(pair.First))];
        Assert.That(gaps, Is.Not.Empty.And.All.GreaterThanOrEqualTo(10));

        static int TimeOf(string sample) => int.Parse(sample.AsSpan(1), provider: null);
    }

    [Test]
    public void Election_GoldenBytes_RoundTrip()
    {
        byte[] golden = Convert.FromHexString("01E803000000000000" + "110000000000000080D00700000000000061" + "11B80B000000000000A00F00000000000062");
        ReplicaTerm[] terms = [new("a", long.MinValue, 2000), new("b", 3000, 4000)];

        Election decoded = ElectionFormat.Decode(golden);

        Assert.That(ElectionFormat.Encode(new Election(1000, terms)), Is.EqualTo(golden));
        Assert.That(decoded.ElectedAtMs, Is.EqualTo(1000));
        Assert.That(decoded.Terms, Is.EqualTo(terms));
        Assert.Throws<InvalidDataException>(() => ElectionFormat.Decode([2, .. golden[1..]]));
    }

    [Test]
    public void Election_WithARevokedTerm_MatchesItsGoldenFile()
    {
        string directory = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Endpoints", "RemoteWrite");
        byte[] golden = File.ReadAllBytes(Path.Combine(directory, "election-1-revoked.bin"));
        var first = new Election(1000, [new ReplicaTerm("a", long.MinValue, 2000)]);

        Election replaced = first.Replace(new ReplicaClaim("c", "b", 1500, 1500), new ElectionRules(30_000, MaxClusters: 1, TimeProvider.System), nowMs: 1500);

        Assert.That(ElectionFormat.Encode(replaced), Is.EqualTo(golden));
        Assert.That(ElectionFormat.Decode(golden).Terms, Is.EqualTo(replaced.Terms));
        Assert.That(ElectionFormat.Decode(golden).RevokedUntilMs, Is.EqualTo(2000));
    }
}
