using System.Text;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Errors;

namespace Tsdb.Ingest.Tests.LineProtocol;

/// <summary>Skipped string fields are reported once each.</summary>
public sealed class StringFieldsTests
{
    private readonly List<StringField> _told = [];

    [Test]
    public void Write_StringFields_AreReportedOnceEach()
    {
        LineProtocolWriter writer = Writer(new FakeAppender());

        foreach (string text in new[] { "m,a=1 v=1\nm,a=1 v=1,s=\"x\"\nm,a=2 s=\"y\"", "m,a=1 s=\"z\",t=\"\"\nn\\,o,a=1 s=\"x\"" })
        {
            Write(writer, text);
        }

        Assert.That(_told, Is.EqualTo(new StringField[] { new("m", "s"), new("m", "t"), new("n\\,o", "s") }));
    }

    [Test]
    public void Write_ManyStringFields_ReportsAtMost1000()
    {
        LineProtocolWriter writer = Writer(new FakeAppender());

        Write(writer, string.Concat(Enumerable.Range(0, 1500).Select(i => $"m s{i}=\"\"\n")));
        Write(writer, "m another=\"\"");

        Assert.That(_told, Has.Count.EqualTo(1000));
    }

    [Test]
    public void Write_FailedRequest_IsReportedOnRetry()
    {
        var engine = new FakeAppender { AppendFailure = new UnavailableException("The disk is full.", TimeSpan.FromSeconds(5)) };
        LineProtocolWriter writer = Writer(engine);
        Assert.That(() => Write(writer, "m v=1,s=\"x\""), Throws.TypeOf<UnavailableException>());
        Assert.That(_told, Is.Empty);
        engine.AppendFailure = null;

        Write(writer, "m v=1,s=\"x\"");

        Assert.That(_told, Is.EqualTo(new StringField[] { new("m", "s") }));
    }

    private static void Write(LineProtocolWriter writer, string text) => writer.Write(Encoding.UTF8.GetBytes(text), WriterFixture.Request);

    private LineProtocolWriter Writer(FakeAppender engine)
    {
        _told.Clear();
        using var meter = new System.Diagnostics.Metrics.Meter("test");
        return new LineProtocolWriter(engine, new LineProtocolOptions { StringFieldSkipped = _told.Add }, new IngestMetrics(meter));
    }
}
