using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>
/// Answers a call of the gRPC method MetricsService/Export: the message is taken out of its envelope, served as a request for <see cref="OtlpMetricsEndpoint"/>
/// with all that this means, and the answer put into an envelope. Stateless.
/// </summary>
/// <remarks>
/// An envelope is a byte that says whether the message is compressed, its length in four bytes, big-endian, and the message. How the call ended is told behind
/// the answer, in the trailers. Source: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md.
/// </remarks>
internal static class OtlpGrpcCall
{
    private const string Method = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export";
    private const string Encodings = "gzip,zstd,identity";
    private const int EnvelopeBytes = 5;

    /// <summary>Answers a call.</summary>
    /// <param name="context">The call.</param>
    /// <param name="requests">Serves the server's requests.</param>
    /// <returns>The HTTP status that corresponds to the call's result.</returns>
    public static async Task<int> AnswerAsync(HttpContext context, RequestDelegate requests)
    {
        HttpRequest request = context.Request;
        if (request.Path != Method)
        {
            return End(context.Response, StatusCodes.Status404NotFound, $"{request.Path} is not served here, only {Method}.");
        }

        // Only the prefix is read here. The endpoint reads the message, after authorization and within the limits of any other request body.
        request.Path = OtlpMetricsEndpoint.Path;
        if (await ReadPrefixAsync(context) is not [0 or 1, ..] prefix)
        {
            return End(context.Response, StatusCodes.Status400BadRequest, GrpcMessageReader.NotOneMessage);
        }

        string encoding = prefix[0] == 0 ? "" : request.Headers["grpc-encoding"].ToString();
        if (!OtlpContent.IsSupportedEncoding(encoding))
        {
            return End(context.Response, StatusCodes.Status415UnsupportedMediaType, $"The grpc-encoding \"{encoding}\" is not supported; {Encodings} are.");
        }

        if (prefix[0] == 1 && encoding is "" or "identity")
        {
            return End(context.Response, StatusCodes.Status400BadRequest, "The message is flagged as compressed, but grpc-encoding names no compression.");
        }

        (int status, byte[] answer) = await ServeAsync(context, requests, encoding, BinaryPrimitives.ReadUInt32BigEndian(prefix.AsSpan(1)));
        if (status != StatusCodes.Status200OK)
        {
            return End(context.Response, status, OtlpMessages.TextOf(answer) ?? $"The server answered {status}.");
        }

        byte[] head = new byte[EnvelopeBytes];
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(1), answer.Length);
        SetHeaders(context.Response);
        await context.Response.Body.WriteAsync((byte[])[.. head, .. answer], context.RequestAborted);
        context.Response.AppendTrailer("grpc-status", "0");
        return status;
    }

    // Empty if the body is shorter than a prefix.
    private static async Task<byte[]> ReadPrefixAsync(HttpContext context)
    {
        PipeReader body = context.Request.BodyReader;
        ReadOnlySequence<byte> buffer = (await body.ReadAtLeastAsync(EnvelopeBytes, context.RequestAborted)).Buffer;
        byte[] prefix = buffer.Length < EnvelopeBytes ? [] : buffer.Slice(0, EnvelopeBytes).ToArray();
        body.AdvanceTo(buffer.GetPosition(prefix.Length));
        return prefix;
    }

    private static async Task<(int Status, byte[] Answer)> ServeAsync(HttpContext context, RequestDelegate requests, string encoding, uint length)
    {
        HttpRequest request = context.Request;
        request.ContentType = OtlpContent.Protobuf;
        request.Headers.ContentEncoding = encoding.Length == 0 ? default(StringValues) : encoding;
        request.Headers.AcceptEncoding = default;
        request.ContentLength = length;

        var message = new GrpcMessageReader(request.BodyReader, length);
        request.Body = message.AsStream(leaveOpen: true);
        context.Features.Set<IRequestBodyPipeFeature>(message);

        IHttpResponseBodyFeature own = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        using var answer = new MemoryStream();
        var held = new StreamResponseBodyFeature(answer);
        context.Features.Set<IHttpResponseBodyFeature>(held);
        try
        {
            await requests(context);
            await held.CompleteAsync();
        }
        finally
        {
            context.Features.Set(own);
        }

        int status = context.Response.StatusCode;
        context.Response.Headers.Clear();
        context.Response.StatusCode = StatusCodes.Status200OK; // of the envelope
        return (status, answer.ToArray());
    }

    // A call that fails has no answer, only trailers.
    private static int End(HttpResponse response, int status, string reason)
    {
        SetHeaders(response);
        response.AppendTrailer("grpc-status", OtlpMessages.CodeOf(status).ToString(CultureInfo.InvariantCulture));
        response.AppendTrailer("grpc-message", Uri.EscapeDataString(reason));
        return status;
    }

    private static void SetHeaders(HttpResponse response)
    {
        response.ContentType = "application/grpc";
        response.Headers["grpc-accept-encoding"] = Encodings;
    }
}
