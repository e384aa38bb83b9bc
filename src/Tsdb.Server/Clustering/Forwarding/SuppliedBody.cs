using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.Model.Files;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>A request body that does not come from Kestrel, with the size limit that Kestrel would enforce. Not thread-safe.</summary>
internal sealed class SuppliedBody : SequentialStream, IRequestBodyPipeFeature, IHttpMaxRequestBodySizeFeature
{
    private const int BufferBytes = 128 << 10;
    private const int MinBufferBytes = 4 << 10;

    private readonly IAsyncEnumerator<ReadOnlyMemory<byte>> _parts;
    private ReadOnlyMemory<byte> _unread; // the rest of the current part
    private long _receivedBytes;

    /// <summary>Installs the parts as the body of a request, until <see cref="ReleaseAsync"/>.</summary>
    public SuppliedBody(IFeatureCollection features, IAsyncEnumerable<ReadOnlyMemory<byte>> parts, long? maxBytes)
    {
        IHttpRequestFeature request = features.GetRequiredFeature<IHttpRequestFeature>();
        _parts = parts.GetAsyncEnumerator(features.GetRequiredFeature<IHttpRequestLifetimeFeature>().RequestAborted);
        MaxRequestBodySize = maxBytes;
        int bufferBytes = (int)Math.Clamp(request.Headers.ContentLength ?? BufferBytes, MinBufferBytes, BufferBytes);
        Reader = PipeReader.Create(this, new StreamPipeReaderOptions(bufferSize: bufferBytes, leaveOpen: true));
        request.Body = this;
        features.Set<IRequestBodyPipeFeature>(this);
        features.Set<IHttpMaxRequestBodySizeFeature>(this);
    }

    /// <inheritdoc/>
    public PipeReader Reader { get; }

    /// <inheritdoc/>
    public long? MaxRequestBodySize { get; set; }

    /// <inheritdoc/>
    public bool IsReadOnly => false;

    /// <summary>Releases the buffers. Separate from Dispose, because a decompressor disposes the stream that it reads.</summary>
    public async ValueTask ReleaseAsync()
    {
        await Reader.CompleteAsync();
        await _parts.DisposeAsync();
    }

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_unread.IsEmpty && await _parts.MoveNextAsync())
        {
            _unread = _parts.Current;
            _receivedBytes += _unread.Length;
        }

        if (_receivedBytes > MaxRequestBodySize)
        {
            throw new BadHttpRequestException(
                $"Request body too large. The max request body size is {MaxRequestBodySize} bytes.", StatusCodes.Status413PayloadTooLarge);
        }

        int length = Math.Min(buffer.Length, _unread.Length);
        _unread[..length].CopyTo(buffer);
        _unread = _unread[length..];
        return length;
    }

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();
}
