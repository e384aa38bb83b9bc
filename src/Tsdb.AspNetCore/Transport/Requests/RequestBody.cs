using System.IO.Pipelines;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>A request's decoded body. Dispose it when the request is served.</summary>
/// <remarks>The reader must count decoded bytes and stop at the limit. A compressed body is verified before it can be read.</remarks>
internal sealed class RequestBody : IAsyncDisposable
{
    // Covers the connection's read-ahead buffer and the parser's batch.
    private const long StreamingBytes = 2 << 20;
    private const int MaxParsedBytes = 1 << 30;

    private readonly MeteredReader _reader;
    private readonly CompressedBody? _compressed;

    private RequestBody(MeteredReader reader, CompressedBody? compressed)
    {
        _reader = reader;
        _compressed = compressed;
    }

    /// <summary>The decoded bytes.</summary>
    public PipeReader Reader => _reader;

    /// <summary>Opens a request's body.</summary>
    /// <param name="context">The request; its Content-Encoding may be gzip, zstd, identity or missing.</param>
    /// <param name="limitBytes">The largest decoded size.</param>
    /// <param name="limit">The setting that configures the limit.</param>
    /// <exception cref="RequestTooLargeException">The declared or decoded size is over the limit.</exception>
    /// <exception cref="RequestException">The encoding is unsupported or corrupt.</exception>
    public static async ValueTask<RequestBody> OpenAsync(HttpContext context, long limitBytes, Setting limit)
    {
        Admit(context, limitBytes, limitBytes, limit);
        string encoding = context.Request.Headers.ContentEncoding.ToString();
        if (encoding.ToLowerInvariant() is "" or "identity")
        {
            return new RequestBody(new MeteredReader(new ArrivingBody(context), RequestMemory.Of(context), StreamingBytes), null);
        }

        var compressed = new CompressedBody(context, encoding, limitBytes);
        try
        {
            PipeReader decoded = await compressed.VerifyAsync() ?? throw new RequestTooLargeException(limitBytes, limit.Key);
            return new RequestBody(new MeteredReader(decoded, RequestMemory.Of(context), Math.Max(0, StreamingBytes - compressed.ReservedBytes)), compressed);
        }
        catch
        {
            await compressed.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reads the entire body, and then reserves memory for its parser until the request ends.</summary>
    /// <param name="context">A request other than a write, which therefore has a small limit.</param>
    /// <param name="factor">How many bytes the parser needs for each byte of the body, including that byte.</param>
    /// <inheritdoc cref="RequestMemory.Reserve" path="/exception"/>
    public static async Task<byte[]> ReadForParsingAsync(HttpContext context, int factor)
    {
        using PooledBytes body = await PooledBytes.ReadAsync(context, new ArrivingBody(context), MaxParsedBytes)
            ?? throw new RequestException(StatusCodes.Status413PayloadTooLarge, $"The request body is longer than {MaxParsedBytes} bytes.");
        RequestMemory.Of(context).Reserve((long)body.Length * factor);
        return body.Memory.ToArray();
    }

    /// <summary>Reads the entire body as text.</summary>
    /// <inheritdoc cref="ReadForParsingAsync"/>
    public static async Task<string> ReadTextAsync(HttpContext context, int factor)
    {
        using var text = new StreamReader(new MemoryStream(await ReadForParsingAsync(context, factor)));
        return await text.ReadToEndAsync(context.RequestAborted);
    }

    /// <summary>Parses a small JSON body.</summary>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static async Task<JsonDocument> ReadJsonAsync(HttpContext context)
    {
        using var json = new MemoryStream(await ReadForParsingAsync(context, factor: 8)); // the document's index has 12 bytes for each value
        return await JsonDocument.ParseAsync(json, cancellationToken: context.RequestAborted);
    }

    /// <summary>Returns a string member of a JSON body; null if the body has none of that name.</summary>
    /// <exception cref="JsonException">The string is not valid Unicode, which the parser does not check.</exception>
    public static string? TextOf(JsonElement body, string name)
    {
        try
        {
            return body.ValueKind == JsonValueKind.Object && body.TryGetProperty(name, out JsonElement member) && member.ValueKind == JsonValueKind.String
                ? member.GetString()
                : null;
        }
        catch (InvalidOperationException error)
        {
            throw new JsonException(error.Message, error);
        }
    }

    /// <summary>Rejects a body whose declared length exceeds a limit. Otherwise the reader must enforce the limit.</summary>
    /// <param name="context">The request.</param>
    /// <param name="maxBodyBytes">The maximum encoded length.</param>
    /// <param name="limitBytes">The limit to name in the error.</param>
    /// <param name="limit">The setting that configures the limit.</param>
    /// <exception cref="RequestTooLargeException">The declared length exceeds the limit.</exception>
    public static void Admit(HttpContext context, long maxBodyBytes, long limitBytes, Setting limit)
    {
        if (context.Request.ContentLength > maxBodyBytes)
        {
            CheckDeclaredLength(context, limitBytes, limit);
        }

        if (SizeLimit(context) is { } size)
        {
            size.MaxRequestBodySize = null; // the reader's limit names the setting that changes it
        }
    }

    /// <summary>Rejects a request whose declared length exceeds a limit, before anything is read.</summary>
    /// <exception cref="RequestTooLargeException">The declared length exceeds the limit.</exception>
    public static void CheckDeclaredLength(HttpContext context, long limitBytes, Setting limit)
    {
        if (context.Request.ContentLength is not { } declaredBytes || declaredBytes <= limitBytes)
        {
            return;
        }

        // Without a size limit Kestrel drains the body for a few seconds, so that a client that is still sending can read the response.
        if (SizeLimit(context) is { } size)
        {
            size.MaxRequestBodySize = null;
        }

        throw new RequestTooLargeException(limitBytes, limit.Key);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _reader.Release();
        if (_compressed is not null)
        {
            await _compressed.DisposeAsync();
        }
    }

    private static IHttpMaxRequestBodySizeFeature? SizeLimit(HttpContext context) =>
        context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size ? size : null;
}
