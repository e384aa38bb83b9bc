using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using Tsdb.Server.Tests.Transport.Requests;

namespace Tsdb.Server.Tests.Ledger;

/// <summary>Compresses, damages and sends requests.</summary>
internal static class LedgerTransport
{
    /// <summary>Returns the text of the error or partial success; null for a complete success.</summary>
    public static async Task<string?> SendAsync(RunningServer server, LedgerRequest request, bool isDamaged, Random random)
    {
        (string path, string type, byte[] body) = request.Encode();
        string[] encodings = request.IsRemoteWrite ? ["snappy", "zstd"] : isDamaged ? ["gzip", "zstd"] : ["gzip", "zstd", "identity"];
        string encoding = encodings[random.Next(encodings.Length)];
        body = DamagedBodyTests.Compress(body, encoding);
        if (isDamaged && (encoding == "snappy" || random.Next(2) == 0)) // Snappy blocks have no checksum
        {
            body = body[..random.Next(1, body.Length)];
        }
        else if (isDamaged)
        {
            body[^random.Next(1, encoding == "gzip" ? 40 : 5)] ^= 1; // stored text or the checksum: other bits may be redundant
        }

        if (request.Protocol == "otlp-grpc")
        {
            return await CallAsync(server, body, encoding);
        }

        using var content = new ByteArrayContent(body) { Headers = { ContentType = MediaTypeHeaderValue.Parse(type), ContentEncoding = { encoding } } };
        Response response = await Response.OfAsync(await server.Client.PostAsync(path, content));
        return response.Status >= 300 || (request.IsOtlp && response.Text.Trim() is not ("" or "{}")) ? response.Text : null;
    }

    private static async Task<string?> CallAsync(RunningServer server, byte[] message, string encoding)
    {
        byte[] framed = [(byte)(encoding == "identity" ? 0 : 1), 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        using var call = new HttpRequestMessage(HttpMethod.Post, $"{server.GrpcAddress}/opentelemetry.proto.collector.metrics.v1.MetricsService/Export")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "grpc-encoding", encoding } },
            Content = new ByteArrayContent(framed) { Headers = { ContentType = new MediaTypeHeaderValue("application/grpc") } },
        };
        using HttpResponseMessage response = await server.Client.SendAsync(call);
        string reply = await response.Content.ReadAsStringAsync();
        return response.TrailingHeaders.TryGetValues("grpc-message", out IEnumerable<string>? error) ? error.Single() : reply == "\0\0\0\0\0" ? null : reply;
    }
}
