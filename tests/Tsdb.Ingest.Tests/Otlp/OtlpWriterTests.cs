using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Metadata;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Tests.Otlp;

public sealed class OtlpWriterTests
{
    private const string Gauge = """{"name":"heat","gauge":{"dataPoints":[{"timeUnixNano":"2000000000","asDouble":1.5}]}}""";

    [Test]
    public void Write_KnownSeries_AreNotLookedUpAgain()
    {
        using var fixture = new OtlpFixture();
        string metrics = $"{Gauge},{Histogram(bounds: "[1,5]", counts: "[1,2,3]", time: 2)}";
        fixture.Write(metrics);
        int resolved = fixture.Appender.ResolveCount;
        fixture.Write(metrics);
        Assert.That((resolved, fixture.Appender.ResolveCount), Is.EqualTo((6, 6)));
        Assert.That(fixture.Appender.Appended, Has.Count.EqualTo(12));
    }

    [Test]
    public void Write_OtherBounds_AreSeriesOfTheirOwn()
    {
        using var fixture = new OtlpFixture();
        fixture.Write(Histogram("[1,5]", "[1,2,3]", time: 2));
        fixture.Write(Histogram("[1,7]", "[1,2,3]", time: 3));
        fixture.Write(Histogram("[1,5]", "[2,2,3]", time: 4));
        Assert.That(fixture.Appender.Samples.Where(sample => sample.Contains("le=\"5\"", StringComparison.Ordinal)), Is.EqualTo(new[]
        {
            "wait_bucket{job=\"shop\",le=\"5\"} 3@2000000000", "wait_bucket{job=\"shop\",le=\"5\"} 4@4000000000",
        }));
    }

    [Test]
    public void Write_AttributesThatBeginAsThoseExpected_AreAnotherSeries()
    {
        using var fixture = new OtlpFixture();
        foreach (string attributes in new[] { Attribute("a"), Attribute("a"), $"{Attribute("a")},{Attribute("b")}", Attribute("a") })
        {
            fixture.Write($$"""{"name":"heat","gauge":{"dataPoints":[{"attributes":[{{attributes}}],"timeUnixNano":"1000000000","asInt":"1"}]} }""");
        }

        Assert.That(fixture.Appender.Samples.Select(sample => sample.Split(' ')[0]), Is.EqualTo(new[]
        {
            "heat{a=\"1\",job=\"shop\"}", "heat{a=\"1\",job=\"shop\"}", "heat{a=\"1\",b=\"1\",job=\"shop\"}", "heat{a=\"1\",job=\"shop\"}",
        }));

        static string Attribute(string key) => $$$"""{"key":"{{{key}}}","value":{"stringValue":"1"}}""";
    }

    [Test]
    public void Write_KnownSeries_AllocatesNothingPerPoint([Values] bool isHistogram)
    {
        using var fixture = new OtlpFixture(keepsSamples: false);
        byte[] few = Many(10, isHistogram);
        byte[] many = Many(1000, isHistogram);
        for (int i = 0; i < 3; i++)
        {
            fixture.Write(few);
            fixture.Write(many);
        }

        Assert.That(Allocated(many), Is.EqualTo(Allocated(few)));

        long Allocated(byte[] message)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.That(fixture.Writer.WriteAsync(message, Durability.Always, CancellationToken.None).AsTask().IsCompletedSuccessfully);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Test]
    public void Write_EvictedSeries_AreLookedUpAgain()
    {
        using var fixture = new OtlpFixture();
        fixture.Write(Gauge);
        fixture.Appender.Forgotten.Add(fixture.Appender.Resolve(fixture.Appender.Series[0].Canonical));
        fixture.Appender.Forgettings++;
        int resolved = fixture.Appender.ResolveCount;
        fixture.Write(Gauge);
        Assert.That(fixture.Appender.ResolveCount, Is.EqualTo(resolved + 1));
    }

    [Test]
    public void Write_BadPointAmongGood_WritesTheGoodAndReportsReason()
    {
        using var fixture = new OtlpFixture(limits: new RemoteWriteOptions { MaxLabelValueBytes = 16 });
        const string bad = """{"name":"cold","gauge":{"dataPoints":[{"attributes":[{"key":"a","value":{"stringValue":"12345678901234567"}}]}]}}""";
        OtlpReport report = fixture.Write($"{Gauge},{bad}");
        Assert.That((report.WrittenSamples, report.RejectedPoints), Is.EqualTo((1, 1)));
        Assert.That(
            report.Message, Does.StartWith("rejected data points: 1; {__name__=\"cold\", a=\"12345678901234567\", job=\"shop\"}: a label value is longer"));
    }

    [TestCase("""{"name":"calls","sum":{"dataPoints":[{"asInt":"1"},{"asInt":"2"}],"isMonotonic":true}}""", "cumulative or delta", TestName = "no temporality")]
    [TestCase("""{"name":"...","gauge":{"dataPoints":[{"asInt":"1"},{"asInt":"2"}]}}""", "empty after normalization", TestName = "a name of symbols")]
    public void Write_InvalidMetric_RejectsAllItsPoints(string metric, string reason)
    {
        using var fixture = new OtlpFixture();
        OtlpReport report = fixture.Write(metric);
        Assert.That((report.WrittenSamples, report.RejectedPoints), Is.EqualTo((0, 2)));
        Assert.That(report.Message, Does.Contain(reason));
    }

    [Test]
    public void Write_PointBeforeRetention_IsRejectedEachTime()
    {
        using var fixture = new OtlpFixture();
        fixture.Appender.OldestAcceptedTimestampNs = 3_000_000_000;
        Assert.That(fixture.Write(Gauge).RejectedPoints, Is.EqualTo(1));
        OtlpReport again = fixture.Write(Gauge); // its series is known by then
        Assert.That(again.RejectedPoints, Is.EqualTo(1));
        Assert.That(again.Message, Is.EqualTo("rejected data points: 1; {__name__=\"heat\", job=\"shop\"}: the sample is older than the retention period"));
    }

    [TestCase("\"asInt\":\"3\",\"traceId\":\"4BF92F3577B34DA6A3CE929D0E0E4736\"", "{trace_id=\"4bf92f3577b34da6a3ce929d0e0e4736\"} 3", TestName = "an id")]
    [TestCase("\"asInt\":\"3\",\"traceId\":\"00000000000000000000000000000000\",\"spanId\":\"\"", "{} 3", TestName = "invalid ids")]
    [TestCase("\"asDouble\":0.5,\"spanId\":\"0102\"", "{} 0.5", TestName = "a truncated id")]
    [TestCase("\"traceId\":\"4bf92f3577b34da6a3ce929d0e0e4736\"", null, TestName = "no value")]
    public void Write_Exemplar_HasOnlyNonEmptyLabels(string exemplar, string? kept)
    {
        using var fixture = new OtlpFixture();
        string point = $$"""{"timeUnixNano":"2000000000","asInt":"3","exemplars":[{"timeUnixNano":"1000000000",{{exemplar}}}]}""";
        fixture.Write($$"""{"name":"calls","sum":{"aggregationTemporality":2,"isMonotonic":true,"dataPoints":[{{point}}]} }""");
        Assert.That(fixture.Exemplars, Is.EqualTo(kept is null ? [] : new[] { $"calls_total{{job=\"shop\"}} {kept}@1000000000" }));
        Assert.That(fixture.Appender.Appended, Has.Count.EqualTo(1));
    }

    [Test]
    public void Write_Metadata_IsSetOnceAndSavedEachTime()
    {
        using var fixture = new OtlpFixture();
        const string data = """{"dataPoints":[{"asInt":"1"}],"aggregationTemporality":2,"isMonotonic":true}""";
        const string metric = $$"""{"name":"calls","description":"Calls.","unit":"s","sum":{{data}} }""";
        fixture.Write(metric);
        fixture.Write(metric);
        Assert.That(fixture.Metadata.List(), Is.EqualTo(new[] { new MetricMetadata("calls_seconds_total", MetricType.Counter, "Calls.", "s") }));
        Assert.That((fixture.Metadata.SetCount, fixture.Metadata.SaveCount), Is.EqualTo((1, 2)));
    }

    [Test]
    public void Write_FieldsInAnyOrder_MeanTheSame()
    {
        // A metric whose name comes last; attributes around the value; counts one by one.
        byte[] time = [0x19, .. BitConverter.GetBytes(1_000_000UL)];
        byte[] point = [.. Attribute("a", "1"), 0x21, .. BitConverter.GetBytes(2.5), .. Attribute("b", "2"), .. time];
        byte[] message = Message(1, Message(2, Message(2, Message(5, Message(1, point)), Text(1, "late"))));
        using var fixture = new OtlpFixture();
        fixture.Write(message);
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "late{a=\"1\",b=\"2\"} 2.5@1000000" }));

        static byte[] Attribute(string key, string value) => Message(7, [.. Text(1, key), .. Message(2, Text(1, value))]);
    }

    [Test]
    public void Write_MessageCutShort_IsMalformedOrItsBeginning()
    {
        byte[] message = OtlpFixture.Request($"{Gauge},{Histogram("[1]", "[1,2]", time: 2)}");
        using var fixture = new OtlpFixture();
        for (int length = 1; length < message.Length; length++)
        {
            Assert.That(() => fixture.Write(message[..length]), Throws.InstanceOf<MalformedMessageException>(), $"{length} bytes");
        }
    }

    [TestCase(new byte[] { 0x0A })]
    [TestCase(new byte[] { 0x0B, 0x00 })]
    [TestCase(new byte[] { 0x0A, 0x05, 0x00 })]
    public void Write_NoMessage_IsMalformed(byte[] message)
    {
        using var fixture = new OtlpFixture();
        Assert.That(() => fixture.Write(message), Throws.InstanceOf<MalformedMessageException>().With.Message.Contains("0 samples were written"));
    }

    private static byte[] Message(int field, params byte[][] parts)
    {
        byte[] content = [.. parts.SelectMany(part => part)];
        return [(byte)((field << 3) | 2), (byte)content.Length, .. content];
    }

    private static byte[] Text(int field, string text) => Message(field, System.Text.Encoding.UTF8.GetBytes(text));

    private static byte[] Many(int points, bool isHistogram)
    {
        string value = isHistogram ? Observations("[1,2]", "[1,0,1]") : "\"asInt\":1";
        IEnumerable<string> all = Enumerable.Range(0, points).Select(i =>
            $$$"""{"attributes":[{"key":"host","value":{"stringValue":"host{{{i}}}"}}],"timeUnixNano":"1000000",{{{value}}} }""");
        string data = $"{{\"dataPoints\":[{string.Join(',', all)}],\"aggregationTemporality\":2}}";
        return OtlpFixture.Request($"{{\"name\":\"m\",\"{(isHistogram ? "histogram" : "sum")}\":{data}}}");
    }

    private static string Histogram(string bounds, string counts, int time)
    {
        string point = $"{{\"timeUnixNano\":\"{time}000000000\",{Observations(bounds, counts)}}}";
        return $$"""{"name":"wait","histogram":{"aggregationTemporality":2,"dataPoints":[{{point}}]} }""";
    }

    private static string Observations(string bounds, string counts) => $"\"count\":6,\"sum\":7.5,\"explicitBounds\":{bounds},\"bucketCounts\":{counts}";
}
