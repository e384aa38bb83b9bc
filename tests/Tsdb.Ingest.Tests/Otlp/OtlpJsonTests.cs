using System.Text;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.Otlp;

public sealed class OtlpJsonTests
{
    [TestCase("\"3\"", TestName = "as text")]
    [TestCase("3", TestName = "as a number")]
    [TestCase("3.0", TestName = "with a fraction")]
    public void ToProtobuf_Integer_IsReadHoweverItIsWritten(string integer)
    {
        using var fixture = new OtlpFixture();
        fixture.Write($$$"""{"name":"m","gauge":{"dataPoints":[{"timeUnixNano":1000000,"asInt":{{{integer}}},"somethingNew":{"a":[1]}}]}}""");
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m{job=\"shop\"} 3@1000000" }));
    }

    [Test]
    public void ToProtobuf_NamesOfProtobuf_AreKnown()
    {
        byte[] message = OtlpJson.ToProtobuf(Encoding.UTF8.GetBytes(
            """{"resource_metrics":[{"scope_metrics":[{"metrics":[{"name":"m","sum":{"data_points":[{"time_unix_nano":"1000000","as_double":"NaN"}],"""
            + """ "aggregation_temporality":"AGGREGATION_TEMPORALITY_CUMULATIVE"}}]}]}]}"""));
        using var fixture = new OtlpFixture();
        fixture.Write(message);
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m NaN@1000000" }));
    }

    [Test]
    public void ToProtobuf_ByteOrderMark_IsIgnored() => Assert.That(OtlpJson.ToProtobuf("\uFEFF{}"u8), Is.Empty);

    [TestCase("")]
    [TestCase("""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":[null]}]}]}]}""")]
    [TestCase("""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"gauge":{"dataPoints":[{"asInt":1.5}]}}]}]}]}""")]
    [TestCase("""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"gauge":{"dataPoints":[{"asInt":"18446744073709551615"}]}}]}]}]}""")]
    [TestCase("""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"histogram":{"dataPoints":[{"count":-1}]}}]}]}]}""")]
    [TestCase("""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"exponentialHistogram":{"dataPoints":[{"scale":4294967296}]}}]}]}]}""")]
    [TestCase("[]")]
    [TestCase("{} {}")]
    [TestCase("""{"resourceMetrics":[{"resource":3}]}""")]
    [TestCase("""{"resourceMetrics":[{"resource":{"attributes":[{"key":1}]}}]}""")]
    [TestCase("""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"gauge":{"dataPoints":[{"asInt":"99999999999999999999"}]}}]}]}]}""")]
    public void ToProtobuf_InvalidRequest_Throws(string json) =>
        Assert.That(
            () => OtlpJson.ToProtobuf(Encoding.UTF8.GetBytes(json)),
            Throws.InstanceOf<MalformedMessageException>().With.Message.Contains("OTLP/JSON request: "));
}
