using System.IO.Pipelines;
using Tsdb.Ingest.Writing;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Decodes a gzip or zstd body to its end before any of it is used, since only the final checksum reveals a changed value. Not thread-safe.</summary>
/// <remarks>An ordinary body is decoded once, into memory. A large one is decoded twice, and waits compressed, if necessary in a temporary file.</remarks>
internal sealed class CompressedBody : IAsyncDisposable
{
    private const int MaxKeptBytes = 16 << 20;
    private const int BudgetShare = 16; // leaves memory for concurrent requests
    private const int SmallSegmentBytes = 128 << 10;
    private const int LargeSegmentBytes = 1 << 20; // the shared pool keeps too few small arrays for several large bodies
    private const int MaxFramingBytes = 1 << 20;

    // RFC 8878 recommends supporting 8 MiB windows and allows rejecting larger ones, with which a small body could demand much memory.
    private const int MaxZstdWindowLog = 23;

    private readonly HttpContext _context;
    private readonly RequestMemory _memory;
    private readonly bool _isZstd;
    private readonly long _limitBytes;
    private readonly long _maxKeptBytes;
    private readonly RereadableBody _encoded;
    private PipeReader _decoded;

    /// <exception cref="RequestException">The encoding is unsupported.</exception>
    public CompressedBody(HttpContext context, string encoding, long limitBytes)
    {
        _isZstd = encoding.ToLowerInvariant() switch
        {
            "gzip" or "x-gzip" => false,
            "zstd" => true,
            _ => throw new RequestException(
                StatusCodes.Status415UnsupportedMediaType, $"The Content-Encoding \"{encoding}\" is not supported; use gzip, zstd or identity."),
        };
        (_context, _memory, _limitBytes) = (context, RequestMemory.Of(context), limitBytes);
        _maxKeptBytes = Math.Min(MaxKeptBytes, _memory.MaxBytes / BudgetShare);
        long? declaredBytes = context.Request.ContentLength;
        int inMemoryBytes = (int)Math.Min(declaredBytes ?? long.MaxValue, _maxKeptBytes / 2);
        Stream body = new ArrivingBody(context).AsStream(leaveOpen: true);
        _encoded = new RereadableBody(body, inMemoryBytes, limitBytes + MaxFramingBytes, () => _memory.DirectoryFor(declaredBytes ?? limitBytes));
        _decoded = Decode(declaredBytes > SmallSegmentBytes && _maxKeptBytes == MaxKeptBytes ? LargeSegmentBytes : SmallSegmentBytes);
    }

    /// <summary>What the body holds of the request's memory.</summary>
    public long ReservedBytes { get; private set; }

    /// <summary>Reads the whole body, and returns its decoded bytes; null if they exceed the limit.</summary>
    /// <exception cref="RequestException">The body is corrupt or truncated.</exception>
    public async ValueTask<PipeReader?> VerifyAsync()
    {
        long droppedBytes = 0;
        ReadResult read;
        do
        {
            try
            {
                read = await _decoded.ReadAsync(_context.RequestAborted);
            }
            catch (IOException) when (_encoded.ReceivedBytes > _limitBytes)
            {
                return null;
            }

            long decodedBytes = droppedBytes + read.Buffer.Length;
            if (decodedBytes > _limitBytes)
            {
                return null;
            }

            Reserve(decodedBytes);
            droppedBytes = decodedBytes > _maxKeptBytes ? decodedBytes : 0;
            _decoded.AdvanceTo(droppedBytes > 0 ? read.Buffer.End : read.Buffer.Start, read.Buffer.End);
        }
        while (!read.IsCompleted);

        if (droppedBytes > 0)
        {
            await _decoded.CompleteAsync();
            _encoded.Rewind();
            _decoded = Decode(SmallSegmentBytes);
        }

        return _decoded;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _memory.Release(ReservedBytes);
        await _decoded.CompleteAsync();
        await _encoded.DisposeAsync();
    }

    private void Reserve(long decodedBytes)
    {
        long windowBytes = _isZstd ? Math.Min(decodedBytes, 1 << MaxZstdWindowLog) : 0;
        long bytes = _encoded.MemoryBytes + Math.Min(decodedBytes, _maxKeptBytes) + windowBytes;
        _memory.Reserve(bytes - ReservedBytes);
        ReservedBytes = bytes;
    }

    private PipeReader Decode(int maxSegmentBytes) => PipeReader.Create(
        _isZstd ? new DecoderStream(OpenZstd(), "zstd") : new DecoderStream(new StrictGzipStream(_encoded), "gzip"),
        new StreamPipeReaderOptions(new GrowingSegments(maxSegmentBytes)));

    private DecompressionStream OpenZstd()
    {
        var stream = new DecompressionStream(_encoded, SmallSegmentBytes, checkEndOfStream: true, leaveOpen: true);
        stream.SetParameter(ZSTD_dParameter.ZSTD_d_windowLogMax, MaxZstdWindowLog);
        return stream;
    }
}
