using System.Collections.Concurrent;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest;
using Tsdb.Ingest.RemoteWrite;
using ZstdSharp;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>
/// Reads bodies that must be buffered in full: protobuf messages as Snappy blocks or zstd frames. A declared or actual size over the limit is rejected before
/// memory is allocated for it. Safe for concurrent use.
/// </summary>
internal sealed class MessageDecoder : IDisposable
{
    private const int MaxIdleDecompressors = 16; // about 150 KiB each

    private readonly ConcurrentBag<Decompressor> _idle = [];

    /// <summary>Reads and decodes a body.</summary>
    /// <param name="context">The request; its Content-Encoding may be snappy, zstd, or missing, which means snappy.</param>
    /// <param name="limitBytes">The largest decoded size; less than 2 GiB.</param>
    /// <param name="limit">The setting that configures the limit.</param>
    /// <returns>The decoded body, owned by the caller.</returns>
    /// <exception cref="RequestTooLargeException">The body exceeds the limit.</exception>
    /// <exception cref="MalformedMessageException">The body is not in that encoding.</exception>
    /// <exception cref="RequestException">The encoding is unsupported.</exception>
    public async Task<PooledBytes> ReadAsync(HttpContext context, long limitBytes, Setting limit)
    {
        string encoding = context.Request.Headers.ContentEncoding.ToString().ToLowerInvariant();
        if (encoding is not ("" or "snappy" or "zstd"))
        {
            throw new RequestException(
                StatusCodes.Status415UnsupportedMediaType, $"The Content-Encoding \"{encoding}\" is not supported; use snappy (block format) or zstd.");
        }

        long maxBodyBytes = SnappyBlock.MaxBlockBytes(limitBytes);
        RequestBody.Admit(context, maxBodyBytes, limitBytes, limit);
        using PooledBytes body = await PooledBytes.ReadAsync(context, new ArrivingBody(context), maxBodyBytes)
            ?? throw new RequestTooLargeException(limitBytes, limit.Key);
        return encoding == "zstd" ? DecodeZstd(body.Memory.Span, Rent) : DecodeSnappy(body.Memory, Rent);

        PooledBytes Rent(long length) =>
            length <= limitBytes ? new PooledBytes((int)length, RequestMemory.Of(context)) : throw new RequestTooLargeException(limitBytes, limit.Key);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_idle.TryTake(out Decompressor? decompressor))
        {
            decompressor.Dispose();
        }
    }

    private static PooledBytes DecodeSnappy(ReadOnlyMemory<byte> block, Func<long, PooledBytes> rent)
    {
        long length = SnappyBlock.ReadDecodedLength(block.Span);
        PooledBytes message = rent(length);
        try
        {
            SnappyBlock.DecodeInto(block, message.GetMemory((int)length)[..(int)length]);
            message.Advance((int)length);
            return message;
        }
        catch
        {
            message.Dispose();
            throw;
        }
    }

    private PooledBytes DecodeZstd(ReadOnlySpan<byte> frames, Func<long, PooledBytes> rent)
    {
        if (!_idle.TryTake(out Decompressor? decompressor))
        {
            decompressor = new Decompressor();
        }

        PooledBytes? message = null;
        try
        {
            // For a frame without a declared size, this is an upper bound.
            ulong maxLength = Decompressor.GetDecompressedSize(frames);
            message = rent((long)Math.Min(maxLength, long.MaxValue));
            message.SetLength(decompressor.Unwrap(frames, message.SetLength((int)maxLength)));
            return message;
        }
        catch (ZstdException error)
        {
            message?.Dispose();
            throw new MalformedMessageException($"The zstd body is corrupt: {error.Message}");
        }
        finally
        {
            Return(decompressor);
        }
    }

    private void Return(Decompressor decompressor)
    {
        if (_idle.Count < MaxIdleDecompressors)
        {
            _idle.Add(decompressor);
        }
        else
        {
            decompressor.Dispose();
        }
    }
}
