using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Tool.Exporting;

namespace Tsdb.Tool.Tests.Exporting;

public sealed class SeriesExportTests
{
    private const int Metrics = 50;

    private static readonly ExportRequest Everything = new(["{job=\"a\"}"], Start: null, End: "5", ExportFormat.Lossless);

    [TestCase("out.jsonl")]
    [TestCase("out.jsonl.gz")]
    public async Task RunAsync_Interrupted_ResumesAfterLastCompleteBatch(string name)
    {
        using var directory = new TemporaryDirectory();
        var file = new FileInfo(directory[name]);
        var server = new FakeServer { FailingRequest = 2 };
        Assert.That(() => ExportAsync(server, file, Everything), Throws.TypeOf<HttpRequestException>());
        server.FailingRequest = 0;
        int before = server.Selectors.Count;

        await ExportAsync(server, file, Everything);

        Assert.That(before, Is.EqualTo(2));
        Assert.That(server.Selectors, Has.Count.EqualTo(4), "the first 20 metrics are not requested again");
        Assert.That(await ReadAsync(file), Is.EqualTo(string.Concat(server.Selectors.Where((_, i) => i != 1).Select(selector => $"{selector}\n"))));
        Assert.That(new DirectoryInfo(directory.Path).GetFiles().Select(left => left.Name), Is.EqualTo((string[])[name]));
    }

    [Test]
    public async Task RunAsync_InterruptedWithRelativeTime_ResumesWithOriginalTime()
    {
        using var directory = new TemporaryDirectory();
        var file = new FileInfo(directory["out.jsonl"]);
        var server = new FakeServer { FailingRequest = 2 };
        ExportRequest untilNow = Everything with { TypedTimes = " now" };
        Assert.That(() => ExportAsync(server, file, untilNow), Throws.TypeOf<HttpRequestException>());

        await ExportAsync(server, file, untilNow with { End = "6" }); // the fake server asserts that the end time is still 5

        Assert.That(server.Selectors, Has.Count.EqualTo(4));
    }

    [Test]
    public async Task RunAsync_Csv_RequestsHeaderOnce()
    {
        using var directory = new TemporaryDirectory();
        var server = new FakeServer();
        await ExportAsync(server, new FileInfo(directory["out.csv"]), Everything with { Format = ExportFormat.Csv });
        Assert.That(server.Headers, Is.EqualTo((string[])["true", "false", "false"]));
    }

    [Test]
    public async Task RunAsync_Resumed_ReportsOmissionsOfBothRuns()
    {
        using var directory = new TemporaryDirectory();
        var file = new FileInfo(directory["out.csv"]);
        ExportRequest csv = Everything with { Format = ExportFormat.Csv };
        var server = new FakeServer
        {
            FailingRequest = 2,
            Omitted = """{"histograms":2,"histogramMetrics":["a","b"],"truncatedTimestamps":5,"stalenessMarkers":1,"exact":true}""",
        };
        Assert.That(() => ExportAsync(server, file, csv), Throws.TypeOf<HttpRequestException>());

        OmittedSamples omitted = await ExportAsync(server, file, csv);

        Assert.That(omitted.Describe(), Is.EqualTo((string[])
        [
            "Native histogram samples omitted: 6. Metrics include: a, b",
            "Timestamps truncated to milliseconds: 15",
            "Staleness markers omitted: 3",
            "For a lossless export, use --format json.",
        ]));
    }

    [Test]
    public async Task RunAsync_ResponseWithoutReport_Fails()
    {
        using var directory = new TemporaryDirectory();
        await Assert.ThatAsync(
            () => ExportAsync(new FakeServer { Omitted = null }, new FileInfo(directory["out.jsonl"]), Everything),
            Throws.TypeOf<HttpRequestException>().With.Message.Contains("X-Tsdb-Omitted"));
    }

    private static async Task<OmittedSamples> ExportAsync(FakeServer server, FileInfo file, ExportRequest request)
    {
        using var client = new HttpClient(server, disposeHandler: false) { BaseAddress = new Uri("http://server/") };
        return await new SeriesExport(client, request, new FileInfo(file.FullName)).RunAsync(CancellationToken.None);
    }

    private static async Task<string> ReadAsync(FileInfo file)
    {
        await using Stream bytes = file.OpenRead();
        await using Stream text = file.Extension == ".gz" ? new GZipStream(bytes, CompressionMode.Decompress) : bytes;
        using var reader = new StreamReader(text);
        return await reader.ReadToEndAsync();
    }

    // Lists a fixed set of metrics, and echoes the selector of each export request.
    private sealed class FakeServer : HttpMessageHandler
    {
        public int FailingRequest { get; set; }

        public string? Omitted { get; init; } = """{"histogramMetrics":[]}""";

        public ConcurrentQueue<string> Selectors { get; } = [];

        public ConcurrentQueue<string> Headers { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Get)
            {
                Assert.That(request.RequestUri!.Query, Does.Contain("end=5"));
                string names = string.Join(',', Enumerable.Range(0, Metrics).Select(i => $"\"m{i:00}\""));
                return new HttpResponseMessage { Content = new StringContent($$"""{"status":"success","data":[{{names}}]}""") };
            }

            Dictionary<string, string> form = (await request.Content!.ReadAsStringAsync(cancellationToken)).Split('&').Select(pair => pair.Split('='))
                .ToDictionary(pair => WebUtility.UrlDecode(pair[0]), pair => WebUtility.UrlDecode(pair[1]));
            Selectors.Enqueue(form["match[]"]);
            Headers.Enqueue(form.GetValueOrDefault("header", ""));
            HttpResponseMessage response = Selectors.Count == FailingRequest
                ? new HttpResponseMessage(HttpStatusCode.InternalServerError)
                : new HttpResponseMessage { Content = new StringContent(form["match[]"] + "\n") };
            if (Omitted is not null)
            {
                response.Headers.Add("X-Tsdb-Omitted", Omitted);
            }

            return response;
        }
    }
}
