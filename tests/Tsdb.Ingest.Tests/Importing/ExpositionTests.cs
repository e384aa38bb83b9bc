using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;

namespace Tsdb.Ingest.Tests.Importing;

public sealed class ExpositionTests
{
    private static readonly ImportRequest Text = new() { Format = ImportFormat.PrometheusText, TimestampMs = 5 };
    private static readonly ImportRequest OpenMetrics = new() { Format = ImportFormat.OpenMetrics, TimestampMs = 5 };

    [Test]
    public void Write_PrometheusText_TakesSamplesWithAndWithoutTimes()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write("up{job=\"a\"} 1\nup{job=\"a\"} 0 1000\n\n# a comment\nup 2\nup\t{job=\"a\"} 3 2000\n", Text);

        Assert.That((report.IsComplete, report.WrittenLines), Is.EqualTo((true, 4)), string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Samples, Is.EquivalentTo((string[])
        [
            """up{job="a"} 1@5000000""", """up{job="a"} 0@1000000000""", """up 2@5000000""",
            """up{job="a"} 3@2000000000""",
        ]));
    }

    [Test]
    public void Write_OpenMetrics_HasTimesInSeconds_AndCreationTimesAreNoSeries()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write(
            "# TYPE a counter\n# HELP a All of them.\na_total 1 1.5 # {id=\"x\"} 2 3.5\na_created 1000\n# TYPE b gauge\nb_created 7\n# EOF\n", OpenMetrics);

        Assert.That(report.IsComplete, string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Samples, Is.EquivalentTo((string[])["""a_total 1@1500000000""", """b_created 7@5000000"""]));
        Assert.That(fixture.Metadata.List(), Does.Contain(new MetricMetadata("a", MetricType.Counter, "All of them.", "")));
        Assert.That(fixture.Metadata.SaveCount, Is.EqualTo(1));
    }

    [Test]
    public void Write_OpenMetricsWithoutEof_KeepsLinesAndReportsTruncation()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write("a 1\n", OpenMetrics);
        Assert.That((report.WrittenSamples, report.RefusedLines), Is.EqualTo((1, 1)));
        Assert.That(report.Message, Does.Contain("# EOF"));
    }

    [TestCase("histogram", "b_bucket", "le", "1", "1.0")]
    [TestCase("histogram", "b_bucket", "le", "0.050", "0.05")]
    [TestCase("histogram", "b_bucket", "le", "1000000", "1e+06")]
    [TestCase("histogram", "b_bucket", "le", "123456", "123456.0")]
    [TestCase("histogram", "b_bucket", "le", "1234567.5", "1.2345675e+06")]
    [TestCase("histogram", "b_bucket", "le", "0.0001", "0.0001")]
    [TestCase("histogram", "b_bucket", "le", "0.00001", "1e-05")]
    [TestCase("histogram", "b_bucket", "le", "-12.50", "-12.5")]
    [TestCase("histogram", "b_bucket", "le", "inf", "+Inf")]
    [TestCase("histogram", "b_bucket", "le", "0", "0.0")]
    [TestCase("summary", "b", "quantile", "1", "1.0")]
    [TestCase("gauge", "b", "le", "1", "1")]
    public void Write_BoundOfABucket_HasOneSpelling(string type, string name, string label, string written, string stored)
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write($"# TYPE b {type}\n{name}{{{label}=\"{written}\"}} 1\n", Text);
        Assert.That(report.IsComplete, string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Series.Single()[label], Is.EqualTo(stored));
    }

    [Test]
    public void Write_SameTextUnderAnotherType_IsAnotherSeries()
    {
        using var fixture = new ImportFixture();
        for (int i = 0; i < 2; i++)
        {
            fixture.Write("x_bucket{le=\"1\"} 1\n# TYPE x histogram\nx_bucket{le=\"1\"} 2\n", Text);
        }

        Assert.That(fixture.Appender.Series.Select(series => series["le"]), Is.EqualTo((string[])["1", "1.0"]));
        Assert.That(fixture.Appender.ResolveCount, Is.EqualTo(2));
    }

    [Test]
    public void Write_ExtraLabels_OverrideSeriesLabels()
    {
        using var fixture = new ImportFixture();
        fixture.Write("up{job=\"a\",x=\"y\"} 1\n", Text with { ExtraLabels = [new Label("job", "b")] });
        Assert.That(fixture.Appender.Series.Single().ToString(), Is.EqualTo("""up{job="b",x="y"}"""));
    }

    [Test]
    public void Write_LineWithoutNumber_CreatesNoSeries()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write("up{job=\"a\"} one\ndown 1\n", Text);
        Assert.That(report.Errors.Single().Line, Is.EqualTo(1));
        Assert.That(fixture.Appender.Series.Single()["__name__"], Is.EqualTo("down"));
    }

    [Test]
    public void Write_CreationTimeOfACounter_IsWhenItWasZero()
    {
        using var fixture = new ImportFixture();
        const string text = "# TYPE a counter\na_total{l=\"x\"} 9 1000.5\na_created{l=\"x\"} 990\n# EOF\n";
        fixture.Write(text, OpenMetrics);
        fixture.Write(text, OpenMetrics);
        Assert.That(fixture.Appender.Samples, Is.EqualTo((string[])
        [
            """a_total{l="x"} 9@1000500000000""", """a_total{l="x"} 0@990000000000""", """a_total{l="x"} 9@1000500000000""",
        ]), "once");
    }

    [Test]
    public void Write_CreatedWhileTheSeriesCacheIsFull_WritesTheZeroSample()
    {
        using var fixture = new ImportFixture(new LineProtocolOptions { SeriesCacheBytes = 1 << 20 });
        fixture.Write(string.Concat(Enumerable.Range(0, 20_000).Select(i => $"m{i} 1 1000\n")) + "# EOF\n", OpenMetrics);
        fixture.Write("# TYPE a counter\na_total 9 1000.5\na_created 990\n# EOF\n", OpenMetrics);
        Assert.That(fixture.Appender.Samples[^1], Is.EqualTo("a_total 0@990000000000"));
    }

    [Test]
    public void Write_Exemplar_IsKeptWithItsSeries()
    {
        using var fixture = new ImportFixture();
        for (int i = 0; i < 2; i++)
        {
            fixture.Write("# TYPE a counter\na_total{l=\"x\"} 9 # {trace=\"t\"} 2.5 3.5\n# EOF\n", OpenMetrics with { ExtraLabels = [new Label("job", "j")] });
        }

        Assert.That(fixture.Exemplars, Is.EqualTo(Enumerable.Repeat("""a_total{job="j",l="x"} {trace="t"} 2.5@3500000000""", 2)));
    }
}
