using System.IO.Pipelines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Placement;
using Tsdb.Testing.RemoteWrite;
using static Tsdb.Embedded.Tests.OtlpHarness;
using V2 = Tsdb.Testing.RemoteWrite.V2;

namespace Tsdb.Embedded.Tests;

/// <summary>Start zeros and <c>target_info</c> never change a received sample.</summary>
public sealed class SyntheticSampleTests
{
    private static readonly OtlpOptions Options = new() { KeepStartTimes = true };

    public enum Sender
    {
        RemoteWrite,
        RemoteWriteHistogram,
        Otlp,
        OtlpHistogram,
        OpenMetrics,
    }

    // Requests come in any order, and starts often coincide with samples.
    [Test]
    public async Task Write_RandomRequests_AddZerosOnlyAfterAllStoredSamples([Values] Sender sender, [Range(1, 4)] int seed)
    {
        var chance = new Random(seed);
        await using OtlpHarness harness = await OpenAsync(Options);
        SortedDictionary<int, int> expected = [];
        for (int step = 1; step <= 30; step++)
        {
            int time = (3 * step) + chance.Next(8);
            int start = time - chance.Next(4);
            if (start < time && expected.Keys.All(stored => stored < start))
            {
                expected[start] = 0;
            }

            expected[time] = time;
            await WriteAsync(harness.Database, sender, (start, time));
            await (chance.Next(4) == 0 ? harness.Database.Storage.CompactAsync(CancellationToken.None) : Task.CompletedTask);
            await (chance.Next(6) == 0 ? harness.RestartAsync() : Task.CompletedTask);
        }

        Assert.That(await harness.ReadAsync(), Is.EqualTo($"m_total: {string.Join(' ', expected.Select(sample => $"{sample.Key}={sample.Value}"))}"));
    }

    [Test]
    public async Task Write_StartsAtOrBeforeOtherSamplesOfTheRequest_HaveNoZero([Values] Sender sender)
    {
        await using OtlpHarness harness = await OpenAsync(Options);
        await WriteAsync(harness.Database, sender, (1, 20), (1, 10), (20, 30), (25, 40), (45, 50));
        Assert.That(await harness.ReadAsync(), Is.EqualTo("m_total: 1=0 10=10 20=20 30=30 40=40 45=0 50=50"));
    }

    [Test]
    public async Task Write_AfterAnotherProtocolOrKind_KeepsItsSample([Values] Sender first, [Values] Sender second)
    {
        await using OtlpHarness harness = await OpenAsync(Options);
        await WriteAsync(harness.Database, first, (10, 10));
        await WriteAsync(harness.Database, second, (10, 20));
        Assert.That(await harness.ReadAsync(), Does.Contain("10=10").And.Not.Contain("=0"));
    }

    [Test]
    public async Task Write_SeriesInABlock_ConflictsOnlyWithItself()
    {
        await using OtlpHarness harness = await OpenAsync(Options);
        await WriteAsync(harness.Database.ForTenant(new TenantId(7)), Sender.RemoteWrite, (10, 10));
        await harness.WriteAsync(Resource("", Counter, Point(null, 10, $"'asInt':1,{Attributes("a=b")}")));
        await harness.Database.Storage.CompactAsync(CancellationToken.None);
        await harness.RestartAsync();
        TimeSeriesDatabase tenant = harness.Database.ForTenant(new TenantId(7));
        await WriteAsync(tenant, Sender.RemoteWrite, (10, 20));
        await WriteAsync(harness.Database, Sender.RemoteWrite, (10, 20));

        Assert.That(await ValuesAsync(tenant, "m_total"), Is.EqualTo("10 20"));
        Assert.That(await harness.ReadAsync(), Is.EqualTo("m_total: 10=0 20=20; m_total{a='b'}: 10=1"));
    }

    [Test]
    public async Task Write_ConcurrentlyWithTheSampleAtItsStart_KeepsThatSample()
    {
        await using OtlpHarness harness = await OpenAsync(Options);
        for (int time = 1; time < 400; time += 2)
        {
            await Task.WhenAll(
                Task.Run(() => WriteAsync(harness.Database, Sender.RemoteWrite, (time, time))),
                Task.Run(() => WriteAsync(harness.Database, Sender.Otlp, (time, time + 1))));
        }

        Assert.That(await ValuesAsync(harness.Database, "m_total"), Is.EqualTo(string.Join(' ', Enumerable.Range(1, 400))));
    }

    [Test]
    public async Task Write_TargetInfoThatWasReceived_KeepsItsValue()
    {
        const string resource = "service.name=shop,region=north";
        await using OtlpHarness harness = await OpenAsync();
        await harness.WriteAsync(Resource(resource, Gauge, Point(null, 20, $"'asInt':7,{Attributes("region=north")}"), name: "target_info"));
        foreach (int time in (int[])[30, 20, 10, 25])
        {
            await harness.WriteAsync(Resource(resource, Gauge, Point(null, time, "'asInt':5")));
        }

        Assert.That(await ValuesAsync(harness.Database, "target_info"), Is.EqualTo("1 7 1 1"));
    }

    private static async Task<string> ValuesAsync(TimeSeriesDatabase database, string name)
    {
        Series series = await database.SelectAsync([], DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue).SingleAsync(one => one.Labels.MetricName == name);
        return string.Join(' ', series.Samples.Select(sample => sample.Value));
    }

    // The value of each sample is its time.
    private static async Task WriteAsync(TimeSeriesDatabase database, Sender sender, params (int Start, int Time)[] samples)
    {
        if (sender is Sender.Otlp or Sender.OtlpHistogram)
        {
            string points = string.Join(',', samples.Select(one =>
                Point(one.Start, one.Time, sender == Sender.Otlp ? $"'asInt':{one.Time}" : $"'count':{one.Time},'zeroCount':{one.Time}")));
            await database.WriteOtlpAsync(OtlpJson.ToProtobuf(Json(Resource("", sender == Sender.Otlp ? Counter : Exponential, points, name: "m_total"))));
            return;
        }

        if (sender == Sender.OpenMetrics)
        {
            string lines = string.Concat(samples.Select(one => $"m_total {one.Time} {First + one.Time}\nm_created {First + one.Start}\n"));
            using var body = new MemoryStream(System.Text.Encoding.UTF8.GetBytes($"# TYPE m counter\n{lines}# EOF\n"));
            await database.ImportAsync(PipeReader.Create(body), new ImportRequest { Format = ImportFormat.OpenMetrics });
            return;
        }

        V2Message message = new V2Message().Series([], ("__name__", "m_total"));
        foreach ((int start, int time) in samples)
        {
            (long startMs, long timeMs) = ((First + start) * 1000L, (First + time) * 1000L);
            if (sender == Sender.RemoteWrite)
            {
                message.Request.Timeseries[0].Samples.Add(new V2.Sample { StartTimestamp = startMs, Timestamp = timeMs, Value = time });
            }
            else
            {
                message.Request.Timeseries[0].Histograms.Add(
                    new V2.Histogram { StartTimestamp = startMs, Timestamp = timeMs, CountFloat = time, ZeroCountFloat = time });
            }
        }

        await database.WriteRemoteWriteAsync(message.Bytes, new RemoteWriteRequest(RemoteWriteVersion.V2));
    }
}
