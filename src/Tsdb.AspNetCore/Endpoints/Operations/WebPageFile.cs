using System.IO.Compression;
using Microsoft.Net.Http.Headers;

namespace Tsdb.AspNetCore.Endpoints.Operations;

/// <summary>A web UI file, embedded in the assembly so that the server runs from any directory. Loaded on first request.</summary>
/// <param name="resource">The manifest resource name.</param>
internal sealed class WebPageFile(string resource)
{
    // Compressed once, at a high level. The response compression middleware favors speed and skips HTTPS.
    private readonly Lazy<byte[]> _compressed = new(() => Compress(resource));

    /// <summary>The names of all embedded resources.</summary>
    public static IReadOnlyList<string> Resources { get; } = typeof(WebPageFile).Assembly.GetManifestResourceNames();

    public string ReadText()
    {
        using var reader = new StreamReader(Open(resource));
        return reader.ReadToEnd();
    }

    /// <summary>Sends the file, compressed if the client accepts gzip.</summary>
    public async Task RespondAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        response.ContentType = Path.GetExtension(resource) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/plain; charset=utf-8",
        };

        // A name such as index-Cb8agbpj.js contains a content hash, so the file never changes.
        response.Headers.CacheControl = resource.Contains('-', StringComparison.Ordinal) ? "max-age=31536000, immutable" : "no-cache";
        response.Headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        if (context.Request.GetTypedHeaders().AcceptEncoding.Any(coding => coding.Value == "gzip" && coding.Quality is not 0))
        {
            response.Headers.ContentEncoding = "gzip";
            response.ContentLength = _compressed.Value.Length;
            await response.Body.WriteAsync(_compressed.Value, context.RequestAborted);
            return;
        }

        await using Stream content = Open(resource);
        await content.CopyToAsync(response.Body, context.RequestAborted);
    }

    private static byte[] Compress(string resource)
    {
        using Stream content = Open(resource);
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal))
        {
            content.CopyTo(gzip);
        }

        return compressed.ToArray();
    }

    private static Stream Open(string resource) =>
        typeof(WebPageFile).Assembly.GetManifestResourceStream(resource) ?? throw new InvalidOperationException($"Missing embedded resource {resource}.");
}
