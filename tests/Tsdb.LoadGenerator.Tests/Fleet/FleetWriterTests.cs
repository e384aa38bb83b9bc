using System.Text;
using Snappier;
using Tsdb.LoadGenerator.Fleet;

namespace Tsdb.LoadGenerator.Tests.Fleet;

public sealed class FleetWriterTests
{
    private const long StalenessMarkerBits = 0x7FF0_0000_0000_0002;

    private static readonly CapturedSeries[] Capture =
    [
        CapturedSeries.Parse("requests_total,job=api,queue=a=b,GOOS=linux,device=eth0 10 20 30 40 50 60 70"),
        CapturedSeries.Parse("up,job=api 1"),
    ];

    private static readonly FleetPlan Plan = new() { HostCount = 4, StartSeconds = 1000, ScrapeCount = 6, SamplesPerRequest = 5 };

    [Test]
    public void Write_AnyPlan_FillsEveryRequestButTheLast() =>
        Assert.That(Requests(Plan).Select(request => request.Length), Is.EqualTo(Enumerable.Repeat(5, 9).Append(3)));

    [Test]
    public void Write_AnyPlan_SortsHostLabelsAmongCapturedLabels() =>
        Assert.That(
            Samples(Plan)[2].Labels,
            Is.EqualTo("GOOS=linux __name__=requests_total cluster=production-1 device=eth0 instance=host-0001:9100 "
                + "job=api pod=agent-9e3779b9 queue=a=b zone=west-b"));

    [Test]
    public void Write_AnyPlan_ScrapesEachHostAtItsOwnOffset()
    {
        long[][] times = [.. Samples(Plan).GroupBy(sample => sample.Labels, sample => sample.TimestampMs).Select(series => series.ToArray())];
        Assert.That(times.Select(series => series[0]).Distinct().ToList(), Has.Count.EqualTo(4).And.All.InRange(1_000_000, 1_014_999));
        Assert.That(times.SelectMany(series => series.Zip(series.Skip(1), (earlier, later) => later - earlier)), Is.All.EqualTo(15_000));
    }

    [Test]
    public void Write_AnyPlan_ReplaysTheCaptureFromAPositionPerHost()
    {
        Sample[] counters = [.. Samples(Plan).Where(sample => sample.Labels.Contains("requests_total", StringComparison.Ordinal))];
        double[] secondHost = [.. counters.Where(sample => sample.Labels == counters[1].Labels).Select(sample => BitConverter.Int64BitsToDouble(sample.Bits))];
        Assert.That(secondHost, Is.EqualTo(new[] { 20.0, 30, 40, 50, 60, 70 }));
        Assert.That(BitConverter.Int64BitsToDouble(counters[0].Bits), Is.EqualTo(10));
    }

    [Test]
    public void Write_InParts_YieldsTheSameSamples([Values(0, 2)] int podLifetime)
    {
        FleetPlan whole = Plan with { PodLifetimeScrapes = podLifetime };
        Assert.That(Samples(whole with { ScrapeCount = 1 }).Concat(Samples(whole with { FirstScrape = 1, ScrapeCount = 5 })), Is.EqualTo(Samples(whole)));
    }

    [Test]
    public void Write_WithChurn_EndsTheSameShareOfSeriesInEveryScrape()
    {
        Sample[] samples = Samples(Plan with { PodLifetimeScrapes = 4 });
        Sample[] markers = [.. samples.Where(sample => sample.Bits == StalenessMarkerBits)];
        Assert.That(markers.Select(marker => (marker.TimestampMs - 1_000_000) / 15_000), Is.EqualTo(new long[] { 1, 1, 2, 2, 3, 3, 4, 4, 5, 5 }));
        Assert.That(markers.Select(marker => samples.Last(sample => sample.Labels == marker.Labels)), Is.EqualTo(markers));
        Assert.That(samples.DistinctBy(sample => sample.Labels).Count(), Is.EqualTo(8 + markers.Length));
    }

    [TestCase("up,job=api")]
    [TestCase("up,job 1")]
    [TestCase("up,job=api one")]
    public void Parse_MalformedCapture_Throws(string line) => Assert.That(() => CapturedSeries.Parse(line), Throws.TypeOf<FormatException>());

    private static Sample[] Samples(FleetPlan plan) => [.. Requests(plan).SelectMany(request => request)];

    private static List<Sample[]> Requests(FleetPlan plan)
    {
        using var file = new MemoryStream();
        long total = new FleetWriter(Capture, plan, file).Write();
        file.Position = 0;
        using var reader = new BinaryReader(file);
        List<Sample[]> requests = [];
        while (file.Position < file.Length)
        {
            (int length, int count) = (reader.ReadInt32(), reader.ReadInt32());
            requests.Add([.. Fields(Snappy.DecompressToArray(reader.ReadBytes(length))).Select(DecodeSeries)]);
            Assert.That(requests[^1], Has.Length.EqualTo(count));
        }

        Assert.That(requests.Sum(request => request.Length), Is.EqualTo(total));
        return requests;
    }

    private static Sample DecodeSeries(byte[] series)
    {
        List<byte[]> fields = Fields(series);
        IEnumerable<string> labels = fields.SkipLast(1).Select(label => string.Join('=', Fields(label).Select(Encoding.UTF8.GetString)));
        using var sample = new BinaryReader(new MemoryStream(fields[^1]));
        (_, long bits, _, long timestampMs) = (sample.ReadByte(), sample.ReadInt64(), sample.ReadByte(), sample.Read7BitEncodedInt64());
        return new Sample(string.Join(' ', labels), timestampMs, bits);
    }

    // Splits a message that has only length-delimited fields.
    private static List<byte[]> Fields(byte[] message)
    {
        using var reader = new BinaryReader(new MemoryStream(message));
        List<byte[]> fields = [];
        while (reader.BaseStream.ReadByte() >= 0)
        {
            fields.Add(reader.ReadBytes(reader.Read7BitEncodedInt()));
        }

        return fields;
    }

    private sealed record Sample(string Labels, long TimestampMs, long Bits);
}
