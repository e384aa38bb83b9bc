using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;

#pragma warning disable CA1001 // the buffer of an unsent response is left to the garbage collector
namespace Tsdb.AspNetCore.Json;

/// <summary>
/// Buffers the start of a response so that an error can still replace it: bytes written to the pipe cannot be withdrawn. If it compresses the response, it
/// buffers each later part too. Not thread-safe.
/// </summary>
/// <param name="response">The response.</param>
/// <param name="suitsJsonGzip">True to compress with <see cref="JsonGzip"/> if the client wants gzip; false to leave compression to the middleware.</param>
internal sealed class ResponseBuffer(HttpResponse response, bool suitsJsonGzip) : IBufferWriter<byte>
{
    private const int InitialBytes = 32 << 10;
    private const int MaxBytes = 1 << 20; // beyond it, copying would cost more than a clear error is worth

    private readonly PipeWriter _pipe = response.BodyWriter;
    private readonly List<(int Offset, GzipFragment Fragment)> _fragments = []; // each belongs at an offset of the held bytes
    private PooledBytes? _held = new(InitialBytes);
    private JsonGzip? _gzip;

    /// <summary>The number of bytes written to the pipe.</summary>
    public long DrainedBytes { get; private set; }

    /// <summary>True if the response is compressed with <see cref="JsonGzip"/> unless it is small.</summary>
    public bool TakesFragments => suitsJsonGzip && CompressionPolicy.ChoosesGzip(response.HttpContext.Request);

    /// <summary>Appends compressed text. Requires <see cref="TakesFragments"/>.</summary>
    public void Append(GzipFragment fragment) => _fragments.Add((_held!.Length, fragment));

    /// <inheritdoc/>
    public void Advance(int count)
    {
        if (_held is null)
        {
            _pipe.Advance(count);
            DrainedBytes += count;
            return;
        }

        _held.Advance(count);
        if (_held.Length > MaxBytes)
        {
            Drain(isLast: false);
        }
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => _held?.GetMemory(sizeHint) ?? _pipe.GetMemory(sizeHint);

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Moves the buffered bytes to the pipe.</summary>
    /// <param name="isLast">True if they end the response.</param>
    public void Drain(bool isLast)
    {
        if (_held is not { } held)
        {
            return;
        }

        if (_gzip is null) // nothing was drained yet
        {
            long bytes = held.Length + _fragments.Sum(static part => (long)part.Fragment.Bits.Length);
            ResponseAdmission.Admit(response.HttpContext, isLast ? bytes : Math.Max(bytes, ResponseAdmission.MinBytes));
        }

        if (_gzip is null && (held.Length >= CompressionPolicy.MinBytes || _fragments.Count > 0) && TakesFragments)
        {
            _gzip = new JsonGzip();
            response.Headers.ContentEncoding = "gzip"; // the middleware then passes the bytes through
            response.Headers.Append("Vary", "Accept-Encoding");
        }

        if (_gzip is null)
        {
            _pipe.Write(held.Memory.Span);
            DrainedBytes += held.Length;
        }
        else
        {
            DrainedBytes += _gzip.Write(held.Memory.Span, CollectionsMarshal.AsSpan(_fragments), isLast, _pipe);
            _fragments.Clear();
        }

        held.SetLength(0);
        if (_gzip is null || isLast)
        {
            _held = null;
            held.Dispose();
        }
    }
}
