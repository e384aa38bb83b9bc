using System.Buffers;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>
/// Buffers the consumed part of a body for a retry. If the body is too large, it discards the buffer instead of failing the request. Not thread-safe.
/// </summary>
/// <param name="budget">Provides memory that no request needs.</param>
/// <param name="maxBytes">The maximum size of the buffer.</param>
internal sealed class ReplayBuffer(RequestBudget budget, long maxBytes) : IDisposable
{
    private const int FirstSegmentBytes = 16 << 10; // not charged to the budget, so that a small write can always be retried
    private const int MaxSegmentBytes = 1 << 20;

    private readonly List<byte[]> _segments = [];
    private int _lastBytes; // bytes used in the last segment
    private long _appendedBytes;
    private long _chargedBytes;

    /// <summary>True while the buffer holds everything that was appended.</summary>
    public bool IsComplete { get; private set; } = true;

    /// <summary>The buffered bytes, in order; valid until the next change.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Segments => _segments.Select(
        (segment, i) => new ReadOnlyMemory<byte>(segment, 0, i == _segments.Count - 1 ? _lastBytes : segment.Length));

    public void Append(ReadOnlySequence<byte> bytes)
    {
        _appendedBytes += bytes.Length;
        while (IsComplete && !bytes.IsEmpty)
        {
            if (_appendedBytes > maxBytes || ((_segments.Count == 0 || _lastBytes == _segments[^1].Length) && !TryGrow()))
            {
                Dispose();
                return;
            }

            int length = (int)Math.Min(bytes.Length, _segments[^1].Length - _lastBytes);
            bytes.Slice(0, length).CopyTo(_segments[^1].AsSpan(_lastBytes));
            _lastBytes += length;
            bytes = bytes.Slice(length);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        IsComplete = false;
        _segments.ForEach(segment => ArrayPool<byte>.Shared.Return(segment));
        _segments.Clear();
        if (_chargedBytes > 0)
        {
            budget.Release(_chargedBytes);
            _chargedBytes = 0;
        }
    }

    private bool TryGrow()
    {
        int length = FirstSegmentBytes;
        if (_segments.Count > 0)
        {
            length = Math.Min(2 * _segments[^1].Length, MaxSegmentBytes);
            if (!budget.TryReserveSpare(length))
            {
                return false;
            }

            _chargedBytes += length;
        }

        _segments.Add(ArrayPool<byte>.Shared.Rent(length));
        _lastBytes = 0;
        return true;
    }
}
