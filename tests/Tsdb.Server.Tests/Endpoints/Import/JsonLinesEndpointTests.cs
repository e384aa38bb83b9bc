using System.IO.Compression;
using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Import;

public sealed class JsonLinesEndpointTests
{
    private const string Lines =
        """
        {"metric":{"__name__":"up","job":"a"},"values":[1,0.5,3],"timestamps":[1700000000000,1700000015000,1700000030000]}
        {"metric":{"__name__":"up","job":"b","text":"a \"quoted\" é"},"values":[null,"Infinity"],"timestamps":[1700000000000,1700000015000]}

        """;

    private RunningServer _server = null!;

    [SetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [TearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Export_AfterImport_RoundTrips()
    {
        Response import = await _server.WriteAsync("/api/v1/import", Lines);
        Response export = await _server.GetAsync("/api/v1/export?match[]=up&stale_as_null=true");

        Assert.Multiple(() =>
        {
            Assert.That((import.Status, import.Text), Is.EqualTo((204, "")));
            Assert.That(export.ContentHeaders.ContentType!.MediaType, Is.EqualTo("application/stream+json"));
            Assert.That(Sorted(export.Text), Is.EqualTo(Sorted(Lines)));
        });
    }

    [Test]
    public async Task Import_Gzip_IsRead()
    {
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            await gzip.WriteAsync(System.Text.Encoding.UTF8.GetBytes(Lines));
        }

        Response import = await _server.WriteAsync("/api/v1/import?extra_label=dc=x", packed.ToArray(), "gzip");
        Response export = await _server.PostFormAsync("/api/v1/export", ("match[]", "{dc='x'}"));

        Assert.That((import.Status, Sorted(export.Text).Length), Is.EqualTo((204, 2)));
    }

    [TestCase("/api/v1/import/native")]
    [TestCase("/api/v1/export/native")]
    public async Task NativeFormat_Returns400NamingVmctlFlag(string path)
    {
        Response response = await _server.WriteAsync(path, "");
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain("--vm-native-disable-binary-protocol"));
    }

    [Test]
    public async Task Import_BadLine_Returns400WithLineNumberAndWritesOtherLines()
    {
        Response import = await _server.WriteAsync("/api/v1/import", Lines + "{\"metric\":5}\n");
        JsonElement error = import.Json.GetProperty("errors")[0];

        Assert.That(import.Status, Is.EqualTo(400));
        Assert.That((import.Json.GetProperty("status").GetString(), import.Json.GetProperty("written").GetInt32(), error.GetProperty("line").GetInt32()),
            Is.EqualTo(("error", 5, 3)));
    }

    [TestCase("match[]=up&match[]={job='a'}", 2, TestName = "Export_SeveralSelectors_ReturnsEachSeriesOnce")]
    [TestCase("match[]={job='a'}&max_rows_per_line=1", 3, TestName = "Export_MaxRowsPerLine_SplitsSeries")]
    [TestCase("match[]={job='a'}&start=1700000001&end=1700000029&max_rows_per_line=1", 1, TestName = "Export_Range_OmitsOtherSamples")]
    [TestCase("match[]=down", 0, TestName = "Export_NoSeries_IsEmpty")]
    public async Task Export_Parameters(string query, int lines)
    {
        await _server.WriteAsync("/api/v1/import", Lines);
        Response export = await _server.GetAsync("/api/v1/export?" + query);
        Assert.That((export.Status, Sorted(export.Text).Length), Is.EqualTo((200, lines)), export.Text);
    }

    [TestCase("/api/v1/export", "no match[] parameter provided")]
    [TestCase("/api/v1/export?match[]=up&max_rows_per_line=-1", "max_rows_per_line")]
    public async Task Export_BadParameter_Returns400(string path, string reason)
    {
        Response export = await _server.GetAsync(path);
        Assert.That((export.Status, export.Json.GetProperty("errorType").GetString()), Is.EqualTo((400, "bad_data")));
        Assert.That(export.Text, Does.Contain(reason));
    }

    [Test]
    public async Task Export_ManySamplesAfterCompaction_ReturnsAll()
    {
        const int count = 100_000;
        string values = string.Join(',', Enumerable.Range(0, count).Select(i => i % 1000));
        string times = string.Join(',', Enumerable.Range(0, count).Select(i => 1_700_000_000_000 + (i * 1000L)));
        await _server.WriteAsync("/api/v1/import", $$"""{"metric":{"__name__":"long"},"values":[{{values}}],"timestamps":[{{times}}]}""");
        await _server.PostFormAsync("/api/v1/admin/tsdb/compact");

        Response export = await _server.GetAsync("/api/v1/export?match[]=long");

        JsonElement[] lines = [.. Sorted(export.Text).Select(line => JsonElement.Parse(line))];
        Assert.That(lines, Has.Length.EqualTo(10));
        Assert.That(lines.SelectMany(line => line.GetProperty("timestamps").EnumerateArray()).Select(time => time.GetInt64()).Order(),
            Is.EqualTo(Enumerable.Range(0, count).Select(i => 1_700_000_000_000 + (i * 1000L))));
        Assert.That(string.Join(',', lines.SelectMany(line => line.GetProperty("values").EnumerateArray()).Select(value => value.GetInt32())),
            Is.EqualTo(values));
    }

    private static string[] Sorted(string text) => [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
}
