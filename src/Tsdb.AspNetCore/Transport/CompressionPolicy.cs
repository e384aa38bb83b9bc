using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Options;

namespace Tsdb.AspNetCore.Transport;

/// <summary>Decides which responses are compressed. Stateless.</summary>
internal sealed class CompressionPolicy(IServiceProvider services, IOptions<ResponseCompressionOptions> options)
    : ResponseCompressionProvider(services, options)
{
    /// <summary>The size of the smallest compressed response. A shorter one fits a packet anyway.</summary>
    public const int MinBytes = 1024;

    /// <summary>Returns true if the middleware is certain to choose gzip for a JSON response, so that its writer may compress it instead.</summary>
    public static bool ChoosesGzip(HttpRequest request)
    {
        ReadOnlySpan<char> accepted = request.Headers.AcceptEncoding.ToString();
        bool acceptsGzip = false;
        foreach (Range encoding in accepted.Split(','))
        {
            ReadOnlySpan<char> name = accepted[encoding].Trim();
            if (name is not ("gzip" or "deflate" or "br" or "zstd"))
            {
                return false; // qualities, or a wildcard
            }

            acceptsGzip |= name is "gzip";
        }

        return acceptsGzip && !request.IsHttps; // the middleware does not compress over TLS, because sizes can reveal secrets (BREACH)
    }

    /// <inheritdoc/>
    public override bool ShouldCompressResponse(HttpContext context) =>
        context.Response.ContentLength is not < MinBytes && base.ShouldCompressResponse(context);
}
