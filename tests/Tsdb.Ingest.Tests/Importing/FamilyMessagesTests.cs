using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;

namespace Tsdb.Ingest.Tests.Importing;

/// <summary>Metrics as Go programs push them.</summary>
public sealed class FamilyMessagesTests
{
    private static readonly ImportRequest Request =
        new() { Format = ImportFormat.PrometheusProtobuf, TimestampMs = 5, ExtraLabels = [new Label("job", "j")] };

    [Test]
    public void Write_Counter_IsItsSampleAndMetadata()
    {
        using var fixture = new ImportFixture();
        byte[] label = [.. Field(1, "path"), .. Field(2, "a \"b\"\n")];
        byte[] metric = [.. Field(1, label), .. Field(3, Number(1, 42.5)), 6 << 3, 7];
        WriteReport report = fixture.Write(Family("runs_total", type: 0, metric), Request);

        Assert.That(report.IsComplete, string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Samples.Single(), Does.EndWith(" 42.5@7000000"));
        Assert.That(fixture.Appender.Series.Single()["path"], Is.EqualTo("a \"b\"\n"));
        Assert.That(fixture.Appender.Series.Single()["job"], Is.EqualTo("j"));
        Assert.That(fixture.Metadata.List().Single(), Is.EqualTo(new MetricMetadata("runs_total", MetricType.Counter, "Helps.", "")));
    }

    [Test]
    public void Write_HistogramAndSummary_AreTheirSeries()
    {
        using var fixture = new ImportFixture();
        byte[] bucket = [1 << 3, 3, .. Number(2, 0.5)];
        byte[] histogram = [1 << 3, 4, .. Number(2, 9), .. Field(3, bucket)];
        byte[] quantile = [.. Number(1, 0.99), .. Number(2, 8)];
        byte[] summary = [1 << 3, 2, .. Number(2, 6), .. Field(3, quantile)];

        fixture.Write([.. Family("h", type: 4, Field(7, histogram)), .. Family("s", type: 2, Field(4, summary))], Request);

        Assert.That(fixture.Appender.Samples, Is.EquivalentTo((string[])
        [
            """h_bucket{job="j",le="0.5"} 3@5000000""", """h_bucket{job="j",le="+Inf"} 4@5000000""", """h_sum{job="j"} 9@5000000""",
            """h_count{job="j"} 4@5000000""", """s{job="j",quantile="0.99"} 8@5000000""", """s_sum{job="j"} 6@5000000""", """s_count{job="j"} 2@5000000""",
        ]));
    }

    [Test]
    public void Write_HistogramWithFractionalCounts_KeepsThem()
    {
        using var fixture = new ImportFixture();
        byte[] bucket = [.. Number(4, 1.5), .. Number(2, 0.5)];

        fixture.Write(Family("h", type: 4, Field(7, [.. Number(4, 2.5), .. Field(3, bucket)])), Request);

        Assert.That(fixture.Appender.Samples, Is.SupersetOf(["""h_bucket{job="j",le="0.5"} 1.5@5000000""", """h_count{job="j"} 2.5@5000000"""]));
    }

    [Test]
    public void Write_NativeHistogramWithoutClassicBuckets_IsRejectedByName()
    {
        using var fixture = new ImportFixture();
        byte[] histogram = [1 << 3, 1, .. Field(12, [2 << 3, 1]), 13 << 3, 2];

        Assert.That(
            () => fixture.Write(Family("h", type: 4, Field(7, histogram)), Request),
            Throws.TypeOf<MalformedMessageException>().With.Message.StartsWith("h is a native histogram"));
    }

    [Test]
    public void Write_Malformed_IsRejectedEntirely()
    {
        using var fixture = new ImportFixture();
        byte[] family = Family("runs_total", type: 0, Field(3, Number(1, 1)));
        Assert.That(() => fixture.Write(family[..^3], Request), Throws.TypeOf<MalformedMessageException>());
        Assert.That(fixture.Appender.Samples, Is.Empty);
    }

    private static byte[] Family(string name, byte type, byte[] metric)
    {
        byte[] family = [.. Field(1, name), .. Field(2, "Helps."), 3 << 3, type, .. Field(4, metric)];
        return [(byte)family.Length, .. family];
    }

    private static byte[] Field(int number, string text) => Field(number, System.Text.Encoding.UTF8.GetBytes(text));

    private static byte[] Field(int number, byte[] message) => [(byte)((number << 3) | 2), (byte)message.Length, .. message];

    private static byte[] Number(int field, double value) => [(byte)((field << 3) | 1), .. BitConverter.GetBytes(value)];
}
