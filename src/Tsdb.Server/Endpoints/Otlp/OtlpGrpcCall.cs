using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Endpoints.Otlp;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Transport;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>
/// Serves the gRPC method MetricsService/Export: unframes the message, runs it through the HTTP pipeline as a request to <see cref="OtlpMetricsEndpoint"/>, and
/// frames the response. Stateless.
/// </summary>
/// <remarks>
/// A frame is a compressed flag (1 byte), the length (4 bytes, big-endian) and the message. The call's status is sent in the trailers. Source:
/// https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md.
/// </remarks>
internal static class OtlpGrpcCall
{
    private const string Method = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export";
    private const string Encodings = "gzip,zstd,identity";
    private const int PrefixBytes = 5;

    /// <summary>Serves a call.</summary>
    /// <param name="context">The call.</param>
    /// <param name="requests">The server's HTTP pipeline.</param>
    /// <returns>The HTTP status that corresponds to the call's result.</returns>
    public static async Task<int> RespondAsync(HttpContext context, RequestDelegate requests)
    {
        HttpRequest request = context.Request;
        if (request.Path != Method)
        {
            return End(context.Response, StatusCodes.Status404NotFound, $"Unknown method {request.Path}; this port serves only {Method}.");
        }

        // Only the prefix is read here. The endpoint reads the message, after authorization and within the limits of any other request body.
        request.Path = OtlpMetricsEndpoint.Path;
        if (await ReadPrefixAsync(context) is not { } prefix)
        {
            return End(context.Response, StatusCodes.Status503ServiceUnavailable, "The message did not arrive in time; retry the call.");
        }

        if (prefix is not [0 or 1, ..])
        {
            return End(context.Response, StatusCodes.Status400BadRequest, GrpcMessageReader.InvalidFramingMessage);
        }

        string encoding = prefix[0] == 0 ? "" : request.Headers["grpc-encoding"].ToString();
        if (!OtlpContent.IsSupportedEncoding(encoding))
        {
            return End(context.Response, StatusCodes.Status415UnsupportedMediaType, $"The grpc-encoding \"{encoding}\" is not supported; use {Encodings}.");
        }

        if (prefix[0] == 1 && encoding is "" or "identity")
        {
            return End(context.Response, StatusCodes.Status400BadRequest, "The message is flagged as compressed, but grpc-encoding is missing or identity.");
        }

        (int status, byte[] reply) = await ServeAsync(context, requests, encoding, BinaryPrimitives.ReadUInt32BigEndian(prefix.AsSpan(1)));
        if (status != StatusCodes.Status200OK)
        {
            return End(context.Response, status, OtlpMessages.TextOf(reply) ?? $"The request failed with HTTP status {status}.");
        }

        byte[] head = new byte[PrefixBytes];
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(1), reply.Length);
        SetHeaders(context.Response);
        await context.Response.Body.WriteAsync((byte[])[.. head, .. reply], context.RequestAborted);
        context.Response.AppendTrailer("grpc-status", "0");
        return status;
    }

    // Empty if the body is shorter than a prefix; null if the sender has stalled.
    private static async Task<byte[]?> ReadPrefixAsync(HttpContext context)
    {
        var body = new ArrivingBody(context);
        try
        {
            ReadOnlySequence<byte> buffer = (await body.ReadAtLeastAsync(PrefixBytes, context.RequestAborted)).Buffer;
            byte[] prefix = buffer.Length < PrefixBytes ? [] : buffer.Slice(0, PrefixBytes).ToArray();
            body.AdvanceTo(buffer.GetPosition(prefix.Length));
            return prefix;
        }
        catch (BadHttpRequestException error) when (error.StatusCode == StatusCodes.Status408RequestTimeout)
        {
            return null;
        }
    }

    private static async Task<(int Status, byte[] Reply)> ServeAsync(HttpContext context, RequestDelegate requests, string encoding, uint length)
    {
        HttpRequest request = context.Request;
        request.ContentType = OtlpContent.Protobuf;
        request.Headers.ContentEncoding = encoding.Length == 0 ? default(StringValues) : encoding;
        request.Headers.AcceptEncoding = default;
        request.ContentLength = length;

        var message = new GrpcMessageReader(request.BodyReader, length);
        request.Body = message.AsStream(leaveOpen: true);
        context.Features.Set<IRequestBodyPipeFeature>(message);

        IHttpResponseBodyFeature original = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        using var reply = new MemoryStream();
        var buffered = new StreamResponseBodyFeature(reply);
        context.Features.Set<IHttpResponseBodyFeature>(buffered);
        try
        {
            await requests(context);
            await buffered.CompleteAsync();
        }
        finally
        {
            context.Features.Set(original);
        }

        int status = context.Response.StatusCode;
        context.Response.Headers.Clear();
        context.Response.StatusCode = StatusCodes.Status200OK; // gRPC always uses HTTP status 200
        return (status, reply.ToArray());
    }

    // A failed call has no message, only trailers.
    private static int End(HttpResponse response, int status, string reason)
    {
        SetHeaders(response);
        response.AppendTrailer("grpc-status", OtlpMessages.CodeOf(status).ToString(CultureInfo.InvariantCulture));
        response.AppendTrailer(GrpcStatusText.Header, GrpcStatusText.Encode(reason));
        return status;
    }

    private static void SetHeaders(HttpResponse response)
    {
        response.ContentType = "application/grpc";
        response.Headers["grpc-accept-encoding"] = Encodings;
    }
}
