using System.Buffers;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Gives one pipe pooled segments that double in size, so that it holds at most about twice what it was given. Not thread-safe.</summary>
/// <param name="maxBytes">The size of the largest segment.</param>
internal sealed class GrowingSegments(int maxBytes) : MemoryPool<byte>
{
    private int _nextBytes = 32 << 10;

    /// <inheritdoc/>
    public override int MaxBufferSize => maxBytes;

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        int length = Math.Max(minBufferSize, _nextBytes);
        _nextBytes = Math.Min(2 * _nextBytes, maxBytes);
        return Shared.Rent(length);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
    }
}
