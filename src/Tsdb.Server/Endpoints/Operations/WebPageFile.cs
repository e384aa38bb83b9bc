using System.IO.Compression;
using Microsoft.Net.Http.Headers;

namespace Tsdb.Server.Endpoints.Operations;

/// <summary>A file of the web page, carried in the assembly so that the server runs from any folder. It takes no memory until somebody asks for it.</summary>
/// <param name="resource">Its name in the assembly.</param>
internal sealed class WebPageFile(string resource)
{
    // Compressed once and well. What compresses other answers is made to be quick, and leaves out encrypted connections.
    private readonly Lazy<byte[]> _compressed = new(() => Compress(resource));

    /// <summary>The names of all that the assembly carries.</summary>
    public static IReadOnlyList<string> Resources { get; } = typeof(WebPageFile).Assembly.GetManifestResourceNames();

    /// <summary>Reads all of it.</summary>
    public string ReadText()
    {
        using var reader = new StreamReader(Open(resource));
        return reader.ReadToEnd();
    }

    /// <summary>Sends it, compressed if the client takes that.</summary>
    public async Task AnswerAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        response.ContentType = Path.GetExtension(resource) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/plain; charset=utf-8",
        };

        // A name such as index-Cb8agbpj.js holds a hash of the content, which therefore never changes.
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
        typeof(WebPageFile).Assembly.GetManifestResourceStream(resource) ?? throw new InvalidOperationException($"The assembly lacks its resource {resource}.");
}
