using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>
/// Encoded records that are not yet compressed, checksummed or written, and the segment boundaries among them. Guarded by the queue's lock, then owned by the
/// flusher.
/// </summary>
internal sealed class PendingRecords
{
    private const int SmallestCapacity = 64 << 10;
    private const int KeptCapacity = 4 << 20; // a buffer grown beyond this by a rare large batch is released

    private byte[] _bytes = new byte[SmallestCapacity];

    /// <summary>Bytes held.</summary>
    public int LengthBytes { get; private set; }

    /// <summary>The records.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, LengthBytes);

    /// <summary>The segment boundaries, in order.</summary>
    public List<SegmentStart> SegmentStarts { get; } = [];

    /// <summary>Reserves space for a record and returns the buffer for its payload. Finish with <see cref="EndRecord"/>.</summary>
    public Span<byte> BeginRecord(int maxPayloadBytes)
    {
        int needed = checked(LengthBytes + WalFormat.RecordHeaderBytes + maxPayloadBytes);
        if (needed > _bytes.Length)
        {
            // The size is a worst case. Untouched pages of an uninitialized array use no physical memory.
            byte[] larger = GC.AllocateUninitializedArray<byte>((int)Math.Min(Math.Max(needed, _bytes.Length * 2L), Array.MaxLength));
            Bytes.CopyTo(larger);
            _bytes = larger;
        }

        return _bytes.AsSpan(LengthBytes + WalFormat.RecordHeaderBytes, maxPayloadBytes);
    }

    /// <summary>Completes the current record by writing its header.</summary>
    public void EndRecord(in WalRecordHeader header)
    {
        header.Write(_bytes.AsSpan(LengthBytes));
        LengthBytes += header.TotalBytes;
    }

    public void Clear()
    {
        LengthBytes = 0;
        SegmentStarts.Clear();
        if (_bytes.Length > KeptCapacity)
        {
            _bytes = new byte[SmallestCapacity];
        }
    }

    /// <summary>A new segment.</summary>
    /// <param name="OffsetBytes">The offset of its first pending record.</param>
    /// <param name="Number">Its number.</param>
    /// <param name="Generation">The first segment of its generation.</param>
    /// <param name="BaseSequence">The highest sequence number logged before it.</param>
    internal readonly record struct SegmentStart(int OffsetBytes, long Number, long Generation, ulong BaseSequence);
}
