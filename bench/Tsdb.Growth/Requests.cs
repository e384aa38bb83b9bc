using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Snappier;
using Tsdb.Testing.RemoteRead;
using Tsdb.Testing.RemoteWrite;

namespace Tsdb.Growth;

/// <summary>Sends the HTTP requests of steps.</summary>
internal static class Requests
{
    /// <summary>Returns the response, or the first event of a live query. Throws if the request fails.</summary>
    public static async Task<string> SendAsync(HttpClient client, string method, string target, string contentType, string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), target) { Content = ContentOf(contentType, body) };
        if (contentType == "flight")
        {
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        }

        using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        string text = "";
        if (response.Content.Headers.ContentType?.MediaType == "text/event-stream")
        {
            while (!text.StartsWith("data:", StringComparison.Ordinal))
            {
                text = await reader.ReadLineAsync() ?? throw new HttpRequestException("The stream ended without a result.");
            }
        }
        else if (response.Content.Headers.ContentEncoding.Contains("snappy"))
        {
            using var compressed = new MemoryStream();
            await reader.BaseStream.CopyToAsync(compressed);
            text = System.Text.Encoding.UTF8.GetString(Snappy.DecompressToArray(compressed.ToArray()));
        }
        else
        {
            text = await reader.ReadToEndAsync();
        }

        // InfluxQL reports the error of a statement with status 200, and so does gRPC.
        bool failed = !response.IsSuccessStatusCode
            || response.Headers.Concat(response.TrailingHeaders).Any(field => field.Key == "grpc-status" && field.Value.Single() != "0")
            || (target.StartsWith("/query", StringComparison.Ordinal) && text.Contains("\"error\":", StringComparison.Ordinal));
        return failed ? throw new HttpRequestException($"{(int)response.StatusCode} {text}") : text;
    }

    private static HttpContent? ContentOf(string type, string body) => type switch
    {
        "" => null,
        "form" => new FormUrlEncodedContent(body.Split('&').Select(pair => pair.Split('=', 2)).Select(pair => KeyValuePair.Create(pair[0], pair[1]))),
        "flight" => Framed(new Google.Protobuf.WellKnownTypes.StringValue { Value = body }), // encoded like a Ticket
        "remote-write" => Compressed(body.Split(' ').Aggregate(new V1Message(), (all, series) => all.Series(1, 1, LabelsOf(series))).Request),
        "remote-read" => Compressed(new ReadRequest
        {
            Queries = { new Testing.RemoteRead.Query { EndTimestampMs = 1L << 42, Matchers = { new LabelMatcher { Name = "__name__", Value = body } } } },
        }),
        _ => new StringContent(body, new MediaTypeHeaderValue(type)),
    };

    private static (string, string)[] LabelsOf(string series) =>
        [("__name__", "sent"), .. series.Split(',').Select(label => label.Split('=')).Select(label => (label[0], label[1]))];

    private static ByteArrayContent Framed(IMessage message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.CalculateSize());
        return new ByteArrayContent(frame) { Headers = { ContentType = new MediaTypeHeaderValue("application/grpc") } };
    }

    private static ByteArrayContent Compressed(IMessage message) => new(Snappy.CompressToArray(message.ToByteArray()))
    {
        Headers = { ContentType = new MediaTypeHeaderValue("application/x-protobuf"), ContentEncoding = { "snappy" } },
    };
}
