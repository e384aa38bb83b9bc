using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Tsdb.Ingest.Otlp;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Builds OTLP requests, and sends them over HTTP or gRPC.</summary>
internal static class OtlpClient
{
    /// <summary>The earliest start time, in seconds. Exemplars are 5 s later.</summary>
    public const int First = 1_700_000_000;

    /// <summary>The trace ID of the exemplars.</summary>
    public const string Trace = "4bf92f3577b34da6a3ce929d0e0e4736";

    private const string GrpcPath = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export";

    /// <summary>Sends a request, and asserts that it is accepted completely.</summary>
    public static Task SendAsync(ServerProcess server, bool isGrpc, byte[] message) => isGrpc ? CallAsync(server, message) : PostAsync(server, message);

    private static async Task PostAsync(ServerProcess server, byte[] message)
    {
        using var content = new ByteArrayContent(message);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
        using HttpResponseMessage response = await server.Client.PostAsync("/v1/metrics", content);
        Assert.That((response.StatusCode, await response.Content.ReadAsStringAsync()), Is.EqualTo((HttpStatusCode.OK, "")));
    }

    private static async Task CallAsync(ServerProcess server, byte[] message)
    {
        byte[] envelope = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(envelope.AsSpan(1), message.Length);
        await server.WaitForLogAsync("OTLP/gRPC metrics on ");
        string address = Regex.Match(server.Output, "OTLP/gRPC metrics on (http://[0-9.:]+)").Groups[1].Value;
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

    /// <summary>Builds a request with a gauge, a cumulative counter, a delta counter, and one histogram of each kind.</summary>
    public static byte[] Request(string program, int end, int scans)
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
        return OtlpJson.ToProtobuf(System.Text.Encoding.UTF8.GetBytes(
            $$$"""
            {"resourceMetrics":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"{{{program}}}"}}]},
            "scopeMetrics":[{"metrics":[{{{string.Join(',', metrics)}}}]}]}]}
            """));
    }
}
