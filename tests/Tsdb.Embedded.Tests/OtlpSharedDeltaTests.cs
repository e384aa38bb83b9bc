using Tsdb.Ingest.Otlp;
using static Tsdb.Embedded.Tests.OtlpHarness;

namespace Tsdb.Embedded.Tests;

/// <summary>Deltas of several streams add up in one series, retries count once, and a delta after a pause is an increase.</summary>
public sealed class OtlpSharedDeltaTests
{
    private const string North = "service.name=s,host.name=north";
    private const string South = "service.name=s,host.name=south";

    [TestCase(South, "", 5, 12, TestName = "another host")]
    [TestCase(South, "", 7, 14, TestName = "another host with the same value")]
    [TestCase(North, "'name':'other'", 7, 14, TestName = "another scope")]
    [TestCase(North, "", 5, 12, TestName = "an identical resource with another value")]
    [TestCase("host.name=north,service.name=s", "'version':''", 7, 7, TestName = "a retry that is encoded differently")]
    public async Task Write_SecondDeltaWithTheSameEnd_CountsUnlessItIsARetry(string resource, string scope, int value, int total)
    {
        string[] both = [Delta(North, 60, 7), Resource(resource, Deltas, Point(0, 60, $"'asInt':{value}"), scope)];
        string[][][] ways = [[both], [both[..1], both[1..]]];
        foreach (string[][] requests in ways)
        {
            await using OtlpHarness bed = await OpenAsync();
            foreach (string[] request in requests.Concat(requests))
            {
                Assert.That((await bed.WriteAsync(request)).Message, Is.Empty);
            }

            Assert.That(await bed.ReadAsync(), Is.EqualTo($"m_total{{job='s'}}: 60={total}"));
        }
    }

    [TestCase(HistogramDeltas, "'count':2,'explicitBounds':[1],'bucketCounts':[1,1]",
        "m_bucket{job='s',le='+Inf'}: 60=4; m_bucket{job='s',le='1'}: 60=2; m_count{job='s'}: 60=4")]
    [TestCase(ExponentialDeltas, "'count':2,'positive':{'bucketCounts':[1,1]}", "m{job='s'}: 60=4")]
    public async Task Write_HistogramDeltasOfTwoHosts_AddUp(string kind, string fields, string expected)
    {
        await using OtlpHarness bed = await OpenAsync();
        foreach (string host in new[] { North, South, North, South })
        {
            await bed.WriteAsync(Resource(host, kind, Point(0, 60, fields)));
        }

        Assert.That(await bed.ReadAsync(), Is.EqualTo(expected));
    }

    [Test]
    public async Task Write_PointWithoutATime_IsRejectedInsteadOfStoredIn1970()
    {
        await using OtlpHarness bed = await OpenAsync();

        Assert.That((await bed.WriteAsync(Resource(North, Deltas, "{'asInt':5}"))).Message, Does.Contain("has no time_unix_nano"));
    }

    [TestCase("'NaN'")]
    [TestCase("'Infinity'")]
    [TestCase("-1")]
    public async Task Write_InvalidDelta_IsRejectedAndKeepsTotal(string value)
    {
        await using OtlpHarness bed = await OpenAsync();
        await bed.WriteAsync(Resource(North, Deltas, Point(0, 60, "'asInt':5")));

        OtlpReport report = await bed.WriteAsync(Resource(North, Deltas, Point(60, 70, $"'asDouble':{value}")));
        await bed.WriteAsync(Resource(North, Deltas, Point(70, 80, "'asInt':1")));

        Assert.That(report.Message, Does.Contain("a delta must be finite"));
        Assert.That(await bed.ReadAsync(), Is.EqualTo("m_total{job='s'}: 60=5 80=6"));
    }

    [Test]
    public async Task Write_ShuffledAndRepeatedDeltasOfManyHosts_GiveTheExactTotals([Range(1, 3)] int seed)
    {
        var random = new Random(seed);
        (int Host, int End, double Value)[] deltas =
            [.. Enumerable.Range(0, 60).Select(i => (i % 5, 10 + (10 * (i / 5)), random.Next(100) / 10.0))];
        (int Host, int End, double Value)[] sent = [.. deltas, .. deltas];
        random.Shuffle(sent);
        await using OtlpHarness bed = await OpenAsync();
        foreach ((int Host, int End, double Value)[] request in sent.Chunk(3))
        {
            OtlpReport report = await bed.WriteAsync(request.Select(delta => Resource(
                $"host.name={delta.Host}", Deltas, Point(delta.End - 10, delta.End, FormattableString.Invariant($"'asDouble':{delta.Value}")))));
            Assert.That(report.Message, Is.Empty);
        }

        Series series = await bed.Database.SelectAsync([], DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue).SingleAsync();
        Assert.That(
            series.Samples.Select(sample => sample.Value),
            Is.EqualTo(series.Samples.Select(sample =>
                deltas.Where(delta => (First + delta.End) * 1_000_000_000L <= sample.TimestampNs).Sum(delta => delta.Value))).Within(1e-9));
        Assert.That(series.Samples[^1].Value, Is.EqualTo(deltas.Sum(delta => delta.Value)).Within(1e-9));
    }

    [Test]
    public async Task Write_RetryAfterARestart_CountsOnce()
    {
        await using OtlpHarness bed = await OpenAsync();
        string[][] requests = [[Delta(North, 60, 7)], [Delta(North, 120, 3), Delta(South, 120, 4)]];
        for (int run = 0; run < 2; run++)
        {
            foreach (string[] request in requests)
            {
                Assert.That((await bed.WriteAsync(request)).Message, Is.Empty);
            }

            await bed.RestartAsync();
        }

        Assert.That(await bed.ReadAsync(), Is.EqualTo("m_total{job='s'}: 60=7 120=14"));
    }

    [Test]
    public async Task Write_DeltaThatATotalFromBeforeARestartMayInclude_IsRejected()
    {
        await using OtlpHarness bed = await OpenAsync();
        await bed.WriteAsync(Delta(North, 60, 7));
        await bed.RestartAsync();
        OtlpReport report = await bed.WriteAsync(Delta(South, 60, 5), Delta(South, 120, 1), Delta(North, 120, 2));
        Assert.That((report.RejectedPoints, await bed.ReadAsync()), Is.EqualTo((1, "m_total{job='s'}: 60=7 120=10")));
        Assert.That(report.Message, Does.Contain("may or may not include the delta").And.Contain("Otlp:PromoteResourceAttributes"));
    }

    [Test]
    public async Task Write_StalenessMarkerAtAnotherHostsTotal_KeepsTheTotal()
    {
        await using OtlpHarness bed = await OpenAsync();
        await bed.WriteAsync(Delta(North, 60, 7));
        await bed.WriteAsync(Resource(South, Deltas, Point(0, 60, "'flags':1")));
        Assert.That(await bed.ReadAsync(), Is.EqualTo("m_total{job='s'}: 60=7"));
    }

    [Test]
    public async Task Write_HistogramDeltaWithOtherBoundsAndTheSameEnd_IsRejected()
    {
        await using OtlpHarness bed = await OpenAsync(new OtlpOptions { ConvertHistogramsToNhcb = true });
        OtlpReport report = await bed.WriteAsync(
            Resource(North, HistogramDeltas, Point(0, 60, "'count':2,'explicitBounds':[1],'bucketCounts':[1,1]")),
            Resource(South, HistogramDeltas, Point(0, 60, "'count':3,'explicitBounds':[5],'bucketCounts':[1,2]")));
        Assert.That((report.RejectedPoints, await bed.ReadAsync()), Is.EqualTo((1, "m{job='s'}: 60=2")));
    }

    [TestCase(7140, 7200, "60=2 7140.001=2 7200=5", TestName = "a pause")]
    [TestCase(120, 180, "60=2 120.001=2 180=5", TestName = "one interval without a point")]
    [TestCase(null, 7200, "60=2 7140.001=2 7200=5", TestName = "no start")]
    [TestCase(7200, 7200, "60=2 7140.001=2 7200=5", TestName = "a start at the end")]
    [TestCase(60, 7200, "60=2 7140.001=2 7200=5", TestName = "a start at the previous point")]
    [TestCase(61, 120, "60=2 120=5", TestName = "no pause")]
    [TestCase(null, 180, "60=2 180=5", TestName = "no pause and no start")]
    public async Task Write_DeltaAfterAPause_FollowsTheUnchangedTotal(int? start, int end, string expected)
    {
        await using OtlpHarness bed = await OpenAsync();
        await bed.WriteAsync(Delta(North, 60, 2));
        for (int sent = 0; sent < 2; sent++)
        {
            await bed.RestartAsync();
            await bed.WriteAsync(Resource(North, Deltas, Point(start, end, "'asInt':3")));
        }

        Assert.That(await bed.ReadAsync(), Is.EqualTo($"m_total{{job='s'}}: {expected}"));
    }

    [Test]
    public async Task Write_OlderDeltaLaterInTheRequest_IsAddedToTheTotalOfItsTime()
    {
        await using OtlpHarness bed = await OpenAsync();
        await bed.WriteAsync(Delta(North, 60, 1), Delta(North, 180, 10));
        await bed.WriteAsync(Delta(North, 7200, 100), Delta(North, 120, 2));
        Assert.That(await bed.ReadAsync(), Is.EqualTo("m_total{job='s'}: 60=1 120=3 120.001=3 180=13 7140.001=13 7200=113"));
    }

    private static string Delta(string resource, int end, int value) => Resource(resource, Deltas, Point(end - 60, end, $"'asInt':{value}"));
}
