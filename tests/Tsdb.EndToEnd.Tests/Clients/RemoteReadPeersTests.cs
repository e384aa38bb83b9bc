using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using Google.Protobuf;
using Snappier;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>A real Prometheus with no local data evaluates queries over remote read (streamed chunks), for floats and native histograms.</summary>
public sealed class RemoteReadPeersTests
{
    private const long Start = 1_700_000_000; // seconds
    private const int SampleCount = 1000;

    private readonly TemporaryDirectory _directory = new();

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Query_ThroughPrometheus_MatchesServerResult()
    {
        ClientProgram.Require("prometheus");
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);
        Assert.That(await server.WriteAsync(Lines()), Is.EqualTo(204));
        await WriteHistogramsAsync(server.Client);
        await File.WriteAllTextAsync(_directory["prometheus.yml"], $"remote_read: [{{ url: '{server.Client.BaseAddress}api/v1/read', read_recent: true }}]\n");
        int port = PeerProcess.FreePort();
        await using PeerProcess prometheus = await PeerProcess.StartAsync(
            ClientProgram.PathOf("prometheus"), port, "/-/ready",
            $"--config.file={_directory["prometheus.yml"]}", $"--storage.tsdb.path={_directory["prometheus"]}", $"--web.listen-address=127.0.0.1:{port}");

        // The queries read all samples across several chunk boundaries, use every matcher type, and aggregate in Prometheus.
        foreach (string query in (string[])
        [
            "cpu[1d]", "{__name__=~\"c.+\",host!=\"b\"}[10m]", "cpu{host!~\"a|c\"} @ 1700000500", "sum by (host) (rate(cpu[5m]))", "absent(nothing)",
        ])
        {
            JsonElement expected = await server.QueryAsync(query, Start + SampleCount);
            Assert.That((await prometheus.QueryAsync(query, Start + SampleCount)).GetRawText(), Is.EqualTo(expected.GetRawText()), query);
        }

        // The expected histogram values are derived from the written samples, not from a query to the server.
        Assert.That(await NumberAsync(prometheus, "histogram_count(latency)", Start + 2), Is.EqualTo("7"));
        Assert.That(await NumberAsync(prometheus, "histogram_sum(latency)", Start + 2), Is.EqualTo("12.5"));
        Assert.That(await NumberAsync(prometheus, "histogram_count(latency)", Start + 3), Is.EqualTo("3.5"));
        Assert.That(await NumberAsync(prometheus, "histogram_quantile(1, latency)", Start + 3), Is.EqualTo("2.5"));
        Assert.That(await NumberAsync(prometheus, "latency", Start + 4), Is.EqualTo("4"));
        JsonElement whole = await prometheus.QueryAsync("latency", Start + 2);
        Assert.That(
            string.Join(' ', whole[0].GetProperty("histogram")[1].GetProperty("buckets").EnumerateArray().Select(bucket => bucket[3].GetString())),
            Is.EqualTo("2 1 1 2 1"), whole.GetRawText());
    }

    // Returns values of varying precision at irregular timestamps, and one series that ends early.
    private static string Lines() => string.Concat(Enumerable.Range(0, SampleCount).Select(i => string.Create(
        CultureInfo.InvariantCulture,
        $"cpu,host=a value={Math.Sqrt(i)} {Start + i}{(i * 37) % 1000:000}000000\ncpu,host=b value={i} {Start + i}000000000\n")
        + (i < 100 ? $"cpu,host=c value=1 {Start + i}000000000\n" : "")));

    private static async Task WriteHistogramsAsync(HttpClient client)
    {
        var series = new TimeSeries { Labels = { new Label { Name = "__name__", Value = "latency" } } };
        series.Samples.Add(new Sample { Timestamp = (Start + 4) * 1000, Value = 4 });
        series.Histograms.Add(new Histogram
        {
            CountInt = 7,
            Sum = 12.5,
            Schema = 2,
            ZeroThreshold = 0.001,
            ZeroCountInt = 1,
            Timestamp = (Start + 2) * 1000,
            PositiveSpans = { new BucketSpan { Offset = -2, Length = 2 }, new BucketSpan { Offset = 300, Length = 1 } },
            PositiveDeltas = { 1, 1, -1 },
            NegativeSpans = { new BucketSpan { Offset = 0, Length = 1 } },
            NegativeDeltas = { 2 },
        });
        series.Histograms.Add(new Histogram
        {
            CountFloat = 3.5,
            Sum = -1,
            Schema = -53,
            ZeroCountFloat = 0,
            Timestamp = (Start + 3) * 1000,
            CustomValues = { 1, 2.5 },
            PositiveSpans = { new BucketSpan { Offset = 0, Length = 2 } },
            PositiveCounts = { 1.5, 2 },
        });
        using var content = new ByteArrayContent(Snappy.CompressToArray(new WriteRequest { Timeseries = { series } }.ToByteArray()));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");
        using HttpResponseMessage response = await client.PostAsync("/api/v1/write", content);
        Assert.That((int)response.StatusCode, Is.EqualTo(204));
    }

    private static async Task<string?> NumberAsync(PeerProcess prometheus, string query, double timeSeconds)
    {
        JsonElement result = await prometheus.QueryAsync(query, timeSeconds);
        Assert.That(result.GetArrayLength(), Is.EqualTo(1), query);
        return result[0].GetProperty("value")[1].GetString();
    }
}
