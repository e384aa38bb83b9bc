using System.Buffers;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering.Reading;

/// <summary>Buffers one reader's ascending reads of a tiered block, because each read of the cache is a system call. Not thread-safe.</summary>
/// <param name="fetcher">Reads the cache.</param>
/// <param name="block">The block.</param>
internal sealed class CacheWindow(ExtentFetcher fetcher, BlockMeta block) : IDisposable
{
    private const int MinBytes = 1 << 10;
    private const int MaxBytes = 16 << 10;

    private byte[]? _bytes;
    private long _startBytes;
    private long _endBytes;

    /// <summary>Copies a range of the chunks; false if it is not cached, or does not fit into a window.</summary>
    public bool TryRead(long offsetBytes, Span<byte> into)
    {
        if (offsetBytes < _startBytes || offsetBytes + into.Length > _endBytes)
        {
            // The window doubles with each read, so that a query for one series copies little more than that series.
            int capacityBytes = Math.Clamp(2 * Math.Max(into.Length, _bytes?.Length ?? 0), MinBytes, MaxBytes);
            if (_bytes is null || _bytes.Length < capacityBytes)
            {
                Dispose();
                _bytes = ArrayPool<byte>.Shared.Rent(capacityBytes);
            }

            // The next extent may not be cached.
            long extentEndBytes = ((offsetBytes / TierStore.ExtentBytes) + 1) * TierStore.ExtentBytes;
            int lengthBytes = (int)Math.Min(capacityBytes, Math.Min(extentEndBytes, block.Chunks.LengthBytes) - offsetBytes);
            bool isFilled = into.Length <= lengthBytes && fetcher.TryReadCached(block.Tier!.Id, offsetBytes, _bytes.AsSpan(0, lengthBytes));
            (_startBytes, _endBytes) = (offsetBytes, offsetBytes + (isFilled ? lengthBytes : 0));
            if (!isFilled)
            {
                return false;
            }
        }

        _bytes.AsSpan((int)(offsetBytes - _startBytes), into.Length).CopyTo(into);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_bytes is { } bytes)
        {
            (_bytes, _endBytes) = (null, _startBytes);
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }
}
