using System.Net.Http.Headers;
using Snappier;
using Tsdb.Testing.RemoteWrite;
using ZstdSharp;
using ExemplarV1 = Tsdb.Testing.RemoteWrite.V1.Exemplar;
using LabelV1 = Tsdb.Testing.RemoteWrite.V1.Label;
using MetricTypeV1 = Tsdb.Testing.RemoteWrite.V1.MetricMetadata.Types.MetricType;
using MetricTypeV2 = Tsdb.Testing.RemoteWrite.V2.Metadata.Types.MetricType;
using SampleV2 = Tsdb.Testing.RemoteWrite.V2.Sample;

namespace Tsdb.Server.Tests.Endpoints.RemoteWrite;

public sealed class RemoteWriteTests
{
    private const string V1Type = "application/x-protobuf";
    private const string V2Type = "application/x-protobuf;proto=io.prometheus.write.v2.Request";
    private const string WrittenHeaders = "X-Prometheus-Remote-Write-";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Write:MaxRemoteWriteBytes", "64KiB"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase(V1Type, "snappy", TestName = "1.0")]
    [TestCase(V1Type, null, TestName = "1.0 without encoding")]
    [TestCase(null, "snappy", TestName = "1.0 without content type")]
    [TestCase("application/x-protobuf; proto=prometheus.WriteRequest", "Snappy", TestName = "1.0 with proto parameter")]
    [TestCase(V1Type, "zstd", TestName = "1.0 in zstd, as vmagent sends it")]
    public async Task PostV1_ValidSeries_Returns204AndStoresThem(string? type, string? encoding)
    {
        string job = TestContext.CurrentContext.Test.Name;
        byte[] message = new V1Message().Series(1_700_000_000_250, 1.5, ("job", job), ("__name__", "up")).Bytes;

        Response response = await PostAsync(message, type, encoding);

        Assert.That((response.Status, response.Text, Written(response, "Samples")), Is.EqualTo((204, "", (string?)null)));
        Assert.That(
            (await _server.GetAsync($"/api/v1/query?query=up{{job=\"{job}\"}}&time=1700000001")).Result,
            Is.EqualTo($$$"""[{"metric":{"__name__":"up","job":"{{{job}}}"},"value":[1700000001,"1.5"]}]"""));
    }

    [TestCase(V2Type)]
    [TestCase("application/x-protobuf; proto=\"io.prometheus.write.v2.Request\"")]
    public async Task PostV2_ValidSeries_ReturnsWrittenCounts(string type)
    {
        byte[] message = new V2Message().Series([(1_700_000_000_000, 1), (1_700_000_000_001, 2)], ("__name__", "v2"), ("job", "a")).Bytes;
        Response response = await PostAsync(message, type);
        Assert.That((response.Status, response.Text), Is.EqualTo((204, "")));
        Assert.That((Written(response, "Samples"), Written(response, "Histograms"), Written(response, "Exemplars")), Is.EqualTo(("2", "0", "0")));
        Assert.That((await _server.GetAsync("/api/v1/query?query=count_over_time(v2[1m])&time=1700000001")).Result, Does.Contain("\"2\""));
    }

    [Test]
    public async Task PostV1_Exemplars_AreReturnedForQueriedSeries()
    {
        V1Message message = new V1Message().Series(1_700_000_000_000, 1, ("__name__", "seen_total"), ("path", "/a")).Series([], ("__name__", "seen_total"));
        message.Request.Timeseries[0].Exemplars.Add(CreateExemplar("1f", 0.5, 1_700_000_000_250));
        message.Request.Timeseries[1].Exemplars.Add(CreateExemplar("20", 7, 1_700_000_001_000));

        Response response = await PostAsync(message.Bytes, V1Type);

        Assert.That(response.Status, Is.EqualTo(204));
        Assert.That(
            (await _server.GetAsync("/api/v1/query_exemplars?query=rate(seen_total{path=\"/a\"}[5m])&start=1700000000&end=1700000009")).Data.GetRawText(),
            Is.EqualTo("""
                [{"seriesLabels":{"__name__":"seen_total","path":"/a"},"exemplars":[{"labels":{"trace_id":"1f"},"value":"0.5","timestamp":1700000000.250}]}]
                """.Trim()));
        Assert.That(
            (await _server.GetAsync("/api/v1/query_exemplars?query=seen_total&start=1700000001&end=1700000009")).Data.GetRawText(),
            Does.Contain("\"20\"").And.Not.Contain("\"1f\""));
    }

    [Test]
    public async Task PostV2_CounterWithStartTimestamp_InsertsZeroSample()
    {
        V2Message message = new V2Message().Series([(1_700_000_060_000, 5), (1_700_000_120_000, 7)], ("__name__", "begun_total"));
        foreach (SampleV2 sample in message.Request.Timeseries[0].Samples)
        {
            sample.StartTimestamp = 1_700_000_030_000;
        }

        Response response = await PostAsync(message.Bytes, V2Type);

        Assert.That((response.Status, Written(response, "Samples")), Is.EqualTo((204, "2")), "the inserted zero sample is not counted");
        Assert.That((await _server.GetAsync("/api/v1/query?query=begun_total[5m]&time=1700000120")).Result,
            Does.Contain("""[1700000030,"0"],[1700000060,"5"],[1700000120,"7"]"""));
    }

    [Test]
    public async Task PostV2_StartTimestampEqualsFirstSample_KeepsThatSample()
    {
        V2Message message = new V2Message().Series([(1_700_000_060_000, 5), (1_700_000_120_000, 7)], ("__name__", "found_total"));
        foreach (SampleV2 sample in message.Request.Timeseries[0].Samples)
        {
            sample.StartTimestamp = 1_700_000_060_000;
        }

        await PostAsync(message.Bytes, V2Type);

        Assert.That((await _server.GetAsync("/api/v1/query?query=found_total[5m]&time=1700000120")).Result,
            Does.Contain("""[[1700000060,"5"],[1700000120,"7"]]"""));
    }

    [Test]
    public async Task Post_OneInvalidSeries_Returns400AndWritesOthers()
    {
        byte[] message = new V2Message().Series(1_700_000_000_000, 1, ("__name__", "good")).Series(1_700_000_000_000, 1, ("job", "nameless")).Bytes;
        Response response = await PostAsync(message, V2Type);
        Assert.That((response.Status, Written(response, "Samples")), Is.EqualTo((400, "1")));
        Assert.That(response.Text, Is.EqualTo(
            "partial write: 1 series rejected with 1 of 2 samples, 1 samples written; {job=\"nameless\"}: the __name__ label is missing or empty\n" +
            "{job=\"nameless\"}: the __name__ label is missing or empty\n"));
        Assert.That((await _server.GetAsync("/api/v1/query?query=good&time=1700000001")).Result, Does.Contain("\"1\""));
    }

    [TestCase("application/json", "snappy", TestName = "JSON")]
    [TestCase("application/x-protobuf;proto=io.prometheus.write.v3.Request", "snappy", TestName = "an unknown message")]
    [TestCase(V1Type, "gzip", TestName = "gzip")]
    public async Task Post_UnknownTypeOrEncoding_Returns415(string type, string encoding)
    {
        Response response = await PostAsync(new V1Message().Series(1, 1, ("__name__", "up")).Bytes, type, encoding);
        Assert.That(response.Status, Is.EqualTo(415));
        Assert.That(response.Text, Does.Contain("is not supported"));
    }

    [TestCase("snappy", new byte[] { 5, 0 }, TestName = "corrupt Snappy block")]
    [TestCase("snappy", new byte[] { 2, 3 << 2, 0x22, 0, 0x22, 0 }, TestName = "Snappy block with data after a valid message")]
    [TestCase("snappy", new byte[0], TestName = "no body")]
    [TestCase("zstd", new byte[] { 1, 2, 3, 4, 5 }, TestName = "invalid zstd")]
    [TestCase("snappy", new byte[] { 1, 0, 0x0A }, TestName = "corrupt protobuf")]
    public async Task Post_CorruptBody_Returns400(string encoding, byte[] body)
    {
        Response response = await SendAsync(body, V2Type, encoding);
        Assert.That((response.Status, Written(response, "Samples")), Is.EqualTo((400, "0")));
        Assert.That(response.ContentHeaders.ContentType?.MediaType, Is.EqualTo("text/plain"));
    }

    [TestCase("snappy")]
    [TestCase("zstd")]
    public async Task Post_TooLargeAfterDecoding_Returns413(string encoding)
    {
        byte[] message = new V1Message().Series(1, 1, ("__name__", "up"), ("large", new string('x', 70_000))).Bytes;
        Response response = await PostAsync(message, V1Type, encoding);
        Assert.That(response.Status, Is.EqualTo(413));
        Assert.That(response.Text, Does.Contain("65536 bytes").And.Contain("Write:MaxRemoteWriteBytes"));
    }

    [Test]
    public async Task Post_TooLargeBeforeDecoding_Returns413([Values] bool isChunked)
    {
        using var content = new ByteArrayContent(new byte[200_000]);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/v1/write") { Content = content };
        request.Headers.TransferEncodingChunked = isChunked;
        Response response = await Response.OfAsync(await _server.Client.SendAsync(request));
        Assert.That(response.Status, Is.EqualTo(413));
    }

    [TestCase("durability=os", 400)]
    [TestCase("durability=always", 204)]
    [TestCase("durability=never", 400)]
    public async Task Post_DurabilityWeakerThanSetting_IsRejected(string query, int status)
    {
        byte[] message = new V1Message().Series(1, 1, ("__name__", "durable")).Bytes;
        Assert.That((await SendAsync(Snappy.CompressToArray(message), V1Type, "snappy", query)).Status, Is.EqualTo(status));
    }

    [Test]
    public async Task Post_BeforeDatabaseIsOpen_Returns503()
    {
        await using RunningServer server = await RunningServer.StartUnopenedAsync();
        using var content = new ByteArrayContent([0]);
        Response response = await Response.OfAsync(await server.Client.PostAsync("/api/v1/write", content));
        Assert.That((response.Status, response.Header("Retry-After")), Is.EqualTo((503, "1")));
    }

    [Test]
    public async Task Metadata_OfBothVersions_IsServed()
    {
        await PostAsync(
            new V1Message().Metadata("a_total", MetricTypeV1.Counter, "Counts \"a\".", "").Metadata("b", MetricTypeV1.Stateset, "", "").Bytes, V1Type);
        await PostAsync(new V2Message().Series(1, 1, ("__name__", "c_bucket")).Metadata(MetricTypeV2.Histogram, "Sizes.", "bytes").Bytes, V2Type);

        Assert.That(
            (await _server.GetAsync("/api/v1/metadata")).Data.GetRawText(),
            Is.EqualTo(
                """{"a_total":[{"type":"counter","help":"Counts \"a\".","unit":""}],"b":[{"type":"stateset","help":"","unit":""}]""" +
                ""","c":[{"type":"histogram","help":"Sizes.","unit":"bytes"}]}"""));
        Assert.That((await _server.GetAsync("/api/v1/metadata?metric=b")).Data.EnumerateObject().Single().Name, Is.EqualTo("b"));
        Assert.That((await _server.GetAsync("/api/v1/metadata?metric=d")).Data.GetRawText(), Is.EqualTo("{}"));
        Assert.That((await _server.GetAsync("/api/v1/metadata?limit=2&limit_per_metric=1")).Data.EnumerateObject().Count(), Is.EqualTo(2));
        Assert.That((await _server.GetAsync("/api/v1/metadata?limit=x")).Status, Is.EqualTo(400));
    }

    private Task<Response> PostAsync(byte[] message, string? type, string? encoding = "snappy")
    {
        using var compressor = new Compressor();
        byte[] body = encoding == "zstd" ? compressor.Wrap(message).ToArray() : Snappy.CompressToArray(message);
        return SendAsync(body, type, encoding);
    }

    private async Task<Response> SendAsync(byte[] body, string? type, string? encoding, string query = "")
    {
        using var content = new ByteArrayContent(body);
        content.Headers.ContentType = type is null ? null : MediaTypeHeaderValue.Parse(type);
        if (encoding is not null)
        {
            content.Headers.ContentEncoding.Add(encoding);
        }

        return await Response.OfAsync(await _server.Client.PostAsync($"/api/v1/write?{query}", content));
    }

    private static ExemplarV1 CreateExemplar(string traceId, double value, long timestampMs) =>
        new() { Labels = { new LabelV1 { Name = "trace_id", Value = traceId } }, Value = value, Timestamp = timestampMs };

    private static string? Written(Response response, string kind) => response.Header($"{WrittenHeaders}{kind}-Written");
}
