using Tsdb.Ingest.Otlp;
using static Tsdb.Embedded.Tests.OtlpHarness;

namespace Tsdb.Embedded.Tests;

/// <summary>Input that is far more expensive to process than to send is rejected with the limit's name, and the rest of the request is written.</summary>
public sealed class OtlpLimitTests
{
    private static readonly string Good = Resource("", Gauge, Point(0, 60, "'asInt':1"), name: "good");

    [TestCase("bounds", "100,000")]
    [TestCase("custom bounds", "100,000")]
    [TestCase("buckets", "100,000")]
    [TestCase("quantiles", "limit of 1000")]
    [TestCase("attributes", "limit of 2048 attributes")]
    [TestCase("resource", "1048576 bytes")]
    [TestCase("name", "1048576 bytes")]
    public async Task Write_PointOverLimit_RejectsOnlyThatPoint(string what, string limit)
    {
        string resource = what switch
        {
            "bounds" or "custom bounds" =>
                Resource("", Histogram, Point(0, 60, $"'explicitBounds':[{Many("1", 150_000)}],'bucketCounts':[{Many("0", 150_001)}]")),
            "buckets" => Resource("", Exponential, Point(0, 60, $"'count':100001,'positive':{{'bucketCounts':[{Many("1", 100_001)}]}}")),
            "quantiles" => Resource("", Summary, Point(0, 60, $"'quantileValues':[{Many("{}", 1001)}]")),
            "attributes" => Resource("", Gauge, Point(0, 60, Attributes(Many("a=", 2049)))),
            "resource" => Resource($"a={new string('x', 1 << 20)}", Gauge, Point(0, 60, "'asInt':1")),
            _ => Resource("", Gauge, Point(0, 60, "'asInt':1"), name: new string('.', 1 << 20) + "m"),
        };
        await using OtlpHarness bed = await OpenAsync(new OtlpOptions { ConvertHistogramsToNhcb = what == "custom bounds" });
        OtlpReport report = await bed.WriteAsync(resource, Good);
        Assert.That((report.RejectedPoints, await bed.ReadAsync()), Is.EqualTo((1, "good: 60=1")));
        Assert.That(report.Message, Does.Contain(limit));
    }

    [Test]
    public async Task Write_LargePromotedResourceWithManyPoints_StopsBuildingLabels()
    {
        await using OtlpHarness bed = await OpenAsync(new OtlpOptions { PromoteAllResourceAttributes = true });
        OtlpReport report = await bed.WriteAsync(Resource($"a={new string('x', 1_000_000)}", Gauge, Many("{}", 200)), Good);
        Assert.That(report.RejectedPoints, Is.EqualTo(201));
        Assert.That((await bed.WriteAsync(Good)).Message, Is.Empty, "the limit applies to each request");
    }

    [Test]
    public async Task Write_DeltaBeforeManyLargeTotals_IsRejected()
    {
        await using OtlpHarness bed = await OpenAsync();
        string large = Point(0, 10, $"'count':50000,'positive':{{'bucketCounts':[{Many("1", 50_000)}]}}");
        await bed.WriteAsync(Resource("", ExponentialDeltas, string.Join(',', [large, .. Enumerable.Range(11, 20).Select(end => Point(0, end, "'count':0"))])));
        OtlpReport report = await bed.WriteAsync(Resource("", ExponentialDeltas, Point(0, 5, "'count':1,'zeroCount':1")), Good);
        Assert.That((report.RejectedPoints, report.WrittenSamples), Is.EqualTo((1, 1)));
        Assert.That(report.Message, Does.Contain("limit of 1000000 samples or buckets"));
    }

    [Test]
    public async Task Write_DeltasInReverseOrder_WritesEachTotalOnce()
    {
        await using OtlpHarness bed = await OpenAsync();
        OtlpReport report = await bed.WriteAsync(
            Resource("", Deltas, string.Join(',', Enumerable.Range(1, 5000).Reverse().Select(end => Point(end - 1, end, "'asInt':1")))));
        Assert.That(report.WrittenSamples, Is.EqualTo(5000));
        Assert.That(await bed.ReadAsync(), Does.StartWith("m_total: 1=1 2=2 ").And.EndWith(" 5000=5000"));
    }

    private static string Many(string item, int count) => string.Join(',', Enumerable.Repeat(item, count));
}
