using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Ingest.Otlp;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>OTLP in a cluster: whichever node receives the metrics, all nodes store the same data, and each delta is applied once.</summary>
public sealed class ClusterOtlpTests
{
    private const int ServerCount = 3;
    private const int First = 1_700_000_000;
    private const string GrpcPath = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export";
    private const string Trace = "4bf92f3577b34da6a3ce929d0e0e4736";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private ClusterHarness _cluster = null!;

    [SetUp]
    public void SetUp() => _cluster = new ClusterHarness();

    [TearDown]
    public async Task TearDown() => await _cluster.DisposeAsync();

    [Test]
    public async Task Write_AnyNodeAndTransport_IsReplicatedAndAppliedOnce()
    {
        await _cluster.StartAsync(Enumerable.Range(1, ServerCount), "--otlp-listen", "127.0.0.1:0");
        await Eventually.HoldsAsync(AreInSyncAsync, WaitTimeout, _cluster.Describe);
        int programs = 0;
        foreach (bool isGrpc in new[] { false, true })
        {
            for (int server = 1; server <= ServerCount; server++)
            {
                string program = $"program{++programs}";
                byte[] batch = Request(program, end: First + 10, scans: 3);
                await SendAsync(server, isGrpc, batch);
                await SendAsync(Next(server), !isGrpc, batch); // a retry after a lost response
                await SendAsync(Next(Next(server)), isGrpc, Request(program, end: First + 20, scans: 4));
            }
        }

        for (int server = 1; server <= ServerCount; server++)
        {
            string[] expected = ["heat == 21.5", "calls_total == 5", "scans_total == 7", "wait_bucket{le='1'} == 2", "histogram_count(size) == 3"];
            foreach (string series in expected)
            {
                Assert.That(
                    await _cluster.Servers[server].QueryNumberAsync($"count({series})", First + 20), Is.EqualTo(programs), $"{series} of server {server}");
            }

            await Eventually.HoldsAsync(
                async () => await CountExemplarsAsync(server) == 3 * programs, WaitTimeout, () => $"Server {server} lacks exemplars.\n{_cluster.Describe()}");
        }
    }

    private static int Next(int server) => (server % ServerCount) + 1;

    private async Task<bool> AreInSyncAsync()
    {
        using JsonDocument status = JsonDocument.Parse(await _cluster.Servers[1].Client.GetStringAsync("/api/v1/status/cluster"));
        return status.RootElement.GetProperty("data").GetProperty("nodes").EnumerateArray()
            .Count(node => node.GetProperty("copiesInSync").GetInt32() == 1024) == ServerCount;
    }

    private async Task<int> CountExemplarsAsync(int server)
    {
        string body = await _cluster.Servers[server].Client.GetStringAsync(
            $"/api/v1/query_exemplars?query={Uri.EscapeDataString("{__name__=~'calls_total|wait_bucket|size'}")}&start={First}&end={First + 20}");
        return body.Split(Trace).Length - 1;
    }

    private Task SendAsync(int server, bool isGrpc, byte[] message) => isGrpc ? CallAsync(server, message) : PostAsync(server, message);

    private async Task PostAsync(int server, byte[] message)
    {
        using var content = new ByteArrayContent(message);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
        using HttpResponseMessage response = await _cluster.Servers[server].Client.PostAsync("/v1/metrics", content);
        Assert.That((response.StatusCode, await response.Content.ReadAsStringAsync()), Is.EqualTo((HttpStatusCode.OK, "")));
    }

    private async Task CallAsync(int server, byte[] message)
    {
        byte[] envelope = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(envelope.AsSpan(1), message.Length);
        string address = Regex.Match(_cluster.Servers[server].Output, "OTLP/gRPC metrics on (http://[0-9.:]+)").Groups[1].Value;
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, address + GrpcPath)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(envelope) { Headers = { ContentType = new MediaTypeHeaderValue("application/grpc") } },
        };
        using HttpResponseMessage response = await client.SendAsync(request);
        Assert.That(await response.Content.ReadAsByteArrayAsync(), Is.EqualTo(new byte[5]), response.ToString());
        Assert.That(response.TrailingHeaders.GetValues("grpc-status"), Is.EqualTo(new[] { "0" }));
    }

    // Builds a request with a gauge, a cumulative counter, a delta counter, and one histogram of each kind.
    private static byte[] Request(string program, int end, int scans)
    {
        string time = $"\"startTimeUnixNano\":\"{end - 10}000000000\",\"timeUnixNano\":\"{end}000000000\"";
        string exemplars = $$"""
            "exemplars":[{"timeUnixNano":"{{First + 5}}000000000","asDouble":0.5,"traceId":"{{Trace}}","spanId":"00f067aa0ba902b7"}]
            """;
        string[] metrics =
        [
            $$$"""{"name":"heat","gauge":{"dataPoints":[{{{{time}}},"asDouble":21.5}]}}""",
            $$$"""{"name":"calls","sum":{"isMonotonic":true,"aggregationTemporality":2,"dataPoints":[{{{{time}}},"asInt":"5",{{{exemplars}}}}]}}""",
            $$$"""{"name":"scans","sum":{"isMonotonic":true,"aggregationTemporality":1,"dataPoints":[{{{{time}}},"asInt":"{{{scans}}}"}]}}""",
            $$$"""
            {"name":"wait","histogram":{"aggregationTemporality":2,"dataPoints":[
            {{{{time}}},"count":"3","sum":4.5,"explicitBounds":[1],"bucketCounts":["2","1"],{{{exemplars}}}}]}}
            """,
            $$$"""
            {"name":"size","exponentialHistogram":{"aggregationTemporality":2,"dataPoints":[
            {{{{time}}},"count":"3","scale":0,"sum":6.0,"positive":{"offset":0,"bucketCounts":["1","2"]},{{{exemplars}}}}]}}
            """,
        ];
        return OtlpJson.ToProtobuf(Encoding.UTF8.GetBytes(
            $$$"""
            {"resourceMetrics":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"{{{program}}}"}}]},
            "scopeMetrics":[{"metrics":[{{{string.Join(',', metrics)}}}]}]}]}
            """));
    }
}
