using Microsoft.Net.Http.Headers;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.Otlp;

namespace Tsdb.AspNetCore.Endpoints.Otlp;

/// <summary>Reads OTLP request bodies.</summary>
internal static class OtlpContent
{
    /// <summary>The protobuf content type.</summary>
    public const string Protobuf = "application/x-protobuf";

    private const string JsonType = "application/json";

    /// <summary>Returns true for a JSON request, which also gets a JSON response.</summary>
    public static bool IsJson(HttpRequest request) => request.ContentType?.StartsWith(JsonType, StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>Returns true for a Content-Encoding that can be decoded.</summary>
    public static bool IsSupportedEncoding(string encoding) => encoding.ToLowerInvariant() is "" or "identity" or "gzip" or "zstd";

    /// <summary>Reads and decodes the entire body, and converts JSON to protobuf.</summary>
    /// <param name="context">The request.</param>
    /// <param name="limitBytes">The largest decoded size.</param>
    /// <returns>The bytes, owned by the caller.</returns>
    /// <exception cref="RequestException">The content type or encoding is unsupported, or the body is corrupt.</exception>
    /// <exception cref="Ingest.RequestTooLargeException">The body exceeds the limit.</exception>
    public static async Task<PooledBytes> ReadAsync(HttpContext context, long limitBytes)
    {
        Check(context.Request);
        if (!IsJson(context.Request))
        {
            return await ReadDecodedAsync(context, limitBytes);
        }

        using PooledBytes json = await ReadDecodedAsync(context, limitBytes);
        return ToProtobuf(context, json.Memory.Span, limitBytes);
    }

    // Protobuf is shorter than its JSON, except for long arrays of small numbers.
    private static PooledBytes ToProtobuf(HttpContext context, ReadOnlySpan<byte> json, long limitBytes)
    {
        var message = new PooledBytes(json.Length, RequestMemory.Of(context));
        try
        {
            long length = OtlpJson.Convert(json, message.SetLength(json.Length));
            if (length > limitBytes)
            {
                throw new Ingest.RequestTooLargeException(limitBytes, WriteSettings.MaxOtlpBytes.Key);
            }

            Span<byte> converted = message.SetLength((int)length);
            if (length > json.Length)
            {
                OtlpJson.Convert(json, converted);
            }

            return message;
        }
        catch
        {
            message.Dispose();
            throw;
        }
    }

    private static async Task<PooledBytes> ReadDecodedAsync(HttpContext context, long limitBytes)
    {
        await using RequestBody body = await RequestBody.OpenAsync(context, limitBytes, WriteSettings.MaxOtlpBytes);
        return await PooledBytes.ReadAsync(context, body.Reader, limitBytes)
            ?? throw new Ingest.RequestTooLargeException(limitBytes, WriteSettings.MaxOtlpBytes.Key);
    }

    // Rejects with 400, as Prometheus does.
    private static void Check(HttpRequest request)
    {
        if (request.ContentType is not (Protobuf or JsonType) && !IsSupportedType(request.ContentType))
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest, $"The Content-Type \"{request.ContentType}\" is not supported; use {Protobuf}, or {JsonType} in UTF-8.");
        }

        string encoding = request.Headers.ContentEncoding.ToString();
        if (!IsSupportedEncoding(encoding))
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest, $"The Content-Encoding \"{encoding}\" is not supported; use gzip, zstd or identity.");
        }
    }

    private static bool IsSupportedType(string? contentType) => MediaTypeHeaderValue.TryParse(contentType, out MediaTypeHeaderValue? type)
        && type.MediaType.ToString().ToLowerInvariant() switch
        {
            Protobuf => true,
            JsonType => HeaderUtilities.RemoveQuotes(type.Charset).ToString().ToLowerInvariant() is "" or "utf-8" or "utf8" or "us-ascii",
            _ => false,
        };
}
