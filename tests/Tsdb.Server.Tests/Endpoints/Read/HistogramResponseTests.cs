using System.Net.Http.Headers;
using Google.Protobuf;
using Snappier;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>Native histograms in query responses, in the Prometheus format.</summary>
public sealed class HistogramResponseTests
{
    private const string Latency =
        """{"count":"7","sum":"12.5","buckets":[[1,"-1","-0.8408964152537144","2"],[3,"-0.001","0.001","1"],"""
        + """[0,"0.5946035575013605","0.7071067811865475","1"],[0,"0.7071067811865475","0.8408964152537144","2"],"""
        + """[0,"1.414213562373095","1.6817928305074288","1"]]}""";

    private const string Custom = """{"count":"3.5","sum":"-1","buckets":[[3,"-Inf","1","1.5"],[0,"1","2.5","2"]]}""";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await WriteAsync(1000);
        await WriteAsync(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() - 10_000); // for /federate, which returns only recent samples
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Query_Vector_ReturnsFloatOrHistogramPerSample()
    {
        Assert.That((await _server.GetAsync("/api/v1/query?query=latency&time=2")).Text, Does.Contain(
            $$"""{"metric":{"__name__":"latency"},"histogram":[2,{{Latency}}]}"""));
        Assert.That((await _server.GetAsync("/api/v1/query?query=latency&time=1")).Text, Does.Contain(
            """{"metric":{"__name__":"latency"},"value":[1,"1"]}"""));
        Assert.That((await _server.GetAsync("/api/v1/query?query=latency*0&time=2")).Text, Does.Contain("""{"count":"0","sum":"0"}"""));
    }

    [TestCase("query?query=latency[5s]&time=5")]
    [TestCase("query_range?query=latency&start=1&end=4&step=1")]
    public async Task Query_Matrix_ReturnsFloatsAndHistogramsSeparately(string query)
    {
        Response response = await _server.GetAsync($"/api/v1/{query}");

        Assert.That(response.Text, Does.Contain(
            $$"""{"metric":{"__name__":"latency"},"values":[[1,"1"],[4,"4"]],"histograms":[[2,{{Latency}}],[3,{{Custom}}]]}"""));
    }

    [Test]
    public async Task Explain_Histograms_AreCountedAsSamplesRead()
    {
        Response response = await _server.GetAsync("/api/v1/explain?query=histogram_count(latency)&time=2&analyze=true");

        Assert.That(response.Text, Does.Contain("\"samples\":2"));
    }

    [Test]
    public async Task Federate_ScraperThatPrefersProtobuf_GetsHistograms()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/federate?match[]=latency&match[]=size");
        request.Headers.TryAddWithoutValidation(
            "Accept", "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6,text/plain;version=0.0.4;q=0.4");
        using HttpResponseMessage response = await _server.Client.SendAsync(request);
        Assert.That(response.Content.Headers.ContentType?.MediaType, Is.EqualTo("application/vnd.google.protobuf"));
        var families = new CodedInputStream(await response.Content.ReadAsByteArrayAsync());
        var found = new List<(string Name, int Type)>();
        while (!families.IsAtEnd)
        {
            CodedInputStream family = families.ReadBytes().CreateCodedInput();
            family.ReadTag();
            string name = family.ReadString();
            family.ReadTag();
            found.Add((name, family.ReadEnum()));
        }

        Assert.That(found, Is.EqualTo(new[] { ("latency", 3), ("size", 4) })); // an untyped float, and a histogram
        Assert.That((await _server.GetAsync("/federate?match[]=size")).Text, Is.Empty);
    }

    private static TimeSeries SeriesOf(string name) => new() { Labels = { new Label { Name = "__name__", Value = name } } };

    private static BucketSpan Span(int offset, uint length) => new() { Offset = offset, Length = length };

    // Writes a float, an exponential histogram, a custom-bucket histogram and a float, 1 s apart, and a second series that ends with a histogram.
    private async Task WriteAsync(long timeMs)
    {
        var exponential = new Histogram
        {
            CountInt = 7,
            Sum = 12.5,
            Schema = 2,
            ZeroThreshold = 0.001,
            ZeroCountInt = 1,
            Timestamp = timeMs + 1000,
            PositiveSpans = { Span(-2, 2), Span(3, 1) },
            PositiveDeltas = { 1, 1, -1 },
            NegativeSpans = { Span(0, 1) },
            NegativeDeltas = { 2 },
        };
        var custom = new Histogram
        {
            CountFloat = 3.5,
            Sum = -1,
            Schema = -53,
            ZeroCountFloat = 0,
            Timestamp = timeMs + 2000,
            CustomValues = { 1, 2.5 },
            PositiveSpans = { Span(0, 2) },
            PositiveCounts = { 1.5, 2 },
        };
        TimeSeries latency = SeriesOf("latency");
        latency.Samples.Add([new Sample { Timestamp = timeMs, Value = 1 }, new Sample { Timestamp = timeMs + 3000, Value = 4 }]);
        latency.Histograms.Add([exponential, custom]);
        TimeSeries size = SeriesOf("size");
        exponential = exponential.Clone();
        exponential.Timestamp = timeMs - 1000;
        size.Histograms.Add(exponential);
        using var content = new ByteArrayContent(Snappy.CompressToArray(new WriteRequest { Timeseries = { latency, size } }.ToByteArray()));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");
        using HttpResponseMessage response = await _server.Client.PostAsync("/api/v1/write", content);
        Assert.That((int)response.StatusCode, Is.EqualTo(204));
    }
}
