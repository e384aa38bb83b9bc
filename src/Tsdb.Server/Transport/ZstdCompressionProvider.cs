using Microsoft.AspNetCore.ResponseCompression;
using ZstdSharp;

namespace Tsdb.Server.Transport;

/// <summary>Compresses responses for clients that accept only zstd, or give it a higher quality than gzip. Stateless.</summary>
internal sealed class ZstdCompressionProvider : ICompressionProvider
{
    private const int FastLevel = 1;

    /// <inheritdoc/>
    public string EncodingName => "zstd";

    /// <inheritdoc/>
    public bool SupportsFlush => true;

    /// <inheritdoc/>
    public Stream CreateStream(Stream outputStream) => new CompressionStream(outputStream, FastLevel, leaveOpen: true);
}
