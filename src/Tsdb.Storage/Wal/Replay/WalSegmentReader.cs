using System.Buffers.Binary;
using Tsdb.Model.Files;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Replay;

/// <summary>Reads the records of one segment through a sliding buffer, and resynchronizes after corruption. Not thread-safe.</summary>
internal sealed class WalSegmentReader : IDisposable
{
    private const int WindowBytes = 1 << 20;

    private readonly IReadableFile _file;
    private readonly List<(long OffsetBytes, long EndBytes)> _unreadable = []; // pages that returned read errors
    private byte[] _window = new byte[WindowBytes]; // grows to fit the largest record
    private long _windowOffset;
    private int _windowLength;

    /// <summary>Opens a segment.</summary>
    public WalSegmentReader(IFileSystem files, string directory, long number)
    {
        Number = number;
        _file = files.OpenForReading(WalSegmentName.PathOf(directory, number));
        WrittenBytes = FindWrittenBytes();
        if (WalSegmentHeader.TryRead(Read(0, WalFormat.SegmentHeaderBytes), out WalSegmentHeader header, out _))
        {
            FormerNumber = header.FormerNumber;
        }
    }

    /// <summary>The segment's number, from its name.</summary>
    public long Number { get; }

    /// <summary>The segment's path.</summary>
    public string Path => _file.Path;

    /// <summary>The file's length.</summary>
    public long LengthBytes => _file.LengthBytes;

    /// <summary>The start of the trailing zeros. They are preallocated space, although the last record may end with some of them.</summary>
    public long WrittenBytes { get; }

    /// <summary>The previous segment number of a recycled file; 0 for a new file or an unreadable header.</summary>
    public long FormerNumber { get; }

    /// <summary>Returns a segment's length according to the header of the next one; 0 if that is unknown.</summary>
    public static long RecordedLength(IFileSystem files, string directory, long number)
    {
        try
        {
            using IReadableFile next = files.OpenForReading(WalSegmentName.PathOf(directory, number + 1));
            Span<byte> bytes = stackalloc byte[WalFormat.SegmentHeaderBytes];
            bool isValid = WalSegmentHeader.TryRead(bytes[..next.Read(0, bytes)], out WalSegmentHeader header, out _) && header.Number == number + 1;
            return isValid ? header.PreviousLengthBytes : 0;
        }
        catch (Exception error) when (error is UnreadableException or FileNotFoundException)
        {
            return 0;
        }
    }

    /// <summary>Reads up to <paramref name="count"/> bytes, fewer only at the end of the file. Valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(long offsetBytes, int count)
    {
        int wanted = (int)Math.Clamp(LengthBytes - offsetBytes, 0, count);
        if (offsetBytes < _windowOffset || offsetBytes + wanted > _windowOffset + _windowLength)
        {
            if (wanted > _window.Length)
            {
                _window = new byte[wanted];
            }

            _windowLength = _file.ReadAround(offsetBytes, _window, OnUnreadable);
            _windowOffset = offsetBytes;
            wanted = Math.Min(wanted, _windowLength);
        }

        return _window.AsSpan((int)(offsetBytes - _windowOffset), wanted);
    }

    /// <summary>Reads the record at an offset. False when there is no intact one. The record is valid until the next call.</summary>
    public bool TryReadRecord(long offsetBytes, out WalRecordHeader header, out ReadOnlySpan<byte> record)
    {
        record = [];
        return TryReadHeader(offsetBytes, out header) && IsIntact(offsetBytes, header, Number, out record);
    }

    /// <summary>The offset of the next intact record after a corrupt one; <see cref="WrittenBytes"/> if there is none.</summary>
    public long FindNext(long corruptOffsetBytes)
    {
        // Usually a payload bit flipped and the length is still valid. Trying it first also avoids mistaking bytes inside the corrupt record for records.
        if (TryReadHeader(corruptOffsetBytes, out WalRecordHeader corrupt)
            && TryReadRecord(corruptOffsetBytes + corrupt.TotalBytes, out _, out _))
        {
            return corruptOffsetBytes + corrupt.TotalBytes;
        }

        long offsetBytes = corruptOffsetBytes + 1;
        while (offsetBytes < WrittenBytes)
        {
            long stepBytes = 1;
            if (TryReadHeader(offsetBytes, out WalRecordHeader header) && header.SyncedUpToBytes >= 0 && header.SyncedUpToBytes <= offsetBytes)
            {
                if (IsIntact(offsetBytes, header, Number, out _))
                {
                    return offsetBytes;
                }

                // An intact stale record of a recycled file was not overwritten, so no record of this segment starts inside it.
                stepBytes = FormerNumber != 0 && IsIntact(offsetBytes, header, FormerNumber, out _) ? header.TotalBytes : 1;
            }

            offsetBytes += stepBytes;
        }

        return WrittenBytes;
    }

    /// <summary>Returns the end of the last intact record. After a crash, preallocated space or a torn write may follow it.</summary>
    public long FindEnd()
    {
        long endBytes = WalFormat.SegmentHeaderBytes;
        for (long offsetBytes = endBytes; offsetBytes < WrittenBytes;)
        {
            if (TryReadRecord(offsetBytes, out WalRecordHeader header, out _))
            {
                endBytes = offsetBytes += header.TotalBytes;
            }
            else
            {
                offsetBytes = FindNext(offsetBytes);
            }
        }

        return endBytes;
    }

    /// <summary>Returns true if a later record shows that a corrupt offset was durable, which means data loss rather than a torn write.</summary>
    public bool IsDurable(long corruptOffsetBytes, long nextOffsetBytes)
    {
        long offsetBytes = nextOffsetBytes;
        while (offsetBytes < WrittenBytes)
        {
            if (!TryReadRecord(offsetBytes, out WalRecordHeader header, out _))
            {
                offsetBytes = FindNext(offsetBytes);
                continue;
            }

            if (header.SyncedUpToBytes > corruptOffsetBytes)
            {
                return true;
            }

            offsetBytes += header.TotalBytes;
        }

        return false;
    }

    /// <summary>Returns true if a crash can explain why the last segment has no intact record between two offsets.</summary>
    public bool IsTorn(long offsetBytes, long nextOffsetBytes) => !IsUnreadable(offsetBytes, nextOffsetBytes) && !IsDurable(offsetBytes, nextOffsetBytes);

    /// <summary>Returns true if a crash has ended the last segment within some records from an offset on.</summary>
    public bool EndsWithin(long offsetBytes, int recordCount)
    {
        for (; recordCount > 0; recordCount--)
        {
            if (!TryReadRecord(offsetBytes, out WalRecordHeader header, out _))
            {
                return IsTorn(offsetBytes, FindNext(offsetBytes));
            }

            offsetBytes += header.TotalBytes;
        }

        return false;
    }

    /// <summary>Returns true if part of a range returned a read error. A crash cannot cause that, so the range was once written.</summary>
    public bool IsUnreadable(long offsetBytes, long endBytes) => _unreadable.Exists(page => page.OffsetBytes < endBytes && page.EndBytes > offsetBytes);

    /// <summary>Describes why there is no intact record between two offsets.</summary>
    public string DescribeCorruption(long offsetBytes, long nextOffsetBytes)
    {
        if (IsUnreadable(offsetBytes, nextOffsetBytes))
        {
            return "disk read error";
        }

        ReadOnlySpan<byte> header = Read(offsetBytes, WalFormat.RecordHeaderBytes);
        if (header.Length < WalFormat.RecordHeaderBytes)
        {
            return $"a record header is truncated to {header.Length} bytes";
        }

        uint lengthBytes = BinaryPrimitives.ReadUInt32LittleEndian(header);
        if (lengthBytes == 0)
        {
            return "zeros instead of a record";
        }

        return lengthBytes > Math.Min(WalFormat.MaxPayloadBytes, LengthBytes - offsetBytes - WalFormat.RecordHeaderBytes)
            ? $"a record has the invalid length {lengthBytes}"
            : "a record's checksum does not match";
    }

    private long FindWrittenBytes()
    {
        for (long endBytes = LengthBytes; endBytes > 0;)
        {
            long startBytes = Math.Max(0, endBytes - WindowBytes);
            int last = Read(startBytes, (int)(endBytes - startBytes)).LastIndexOfAnyExcept((byte)0);
            if (last >= 0)
            {
                return startBytes + last + 1;
            }

            endBytes = startBytes;
        }

        return 0;
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private void OnUnreadable(long offsetBytes, long endBytes)
    {
        if (!_unreadable.Contains((offsetBytes, endBytes)))
        {
            _unreadable.Add((offsetBytes, endBytes));
        }
    }

    private bool IsIntact(long offsetBytes, scoped in WalRecordHeader header, long segmentNumber, out ReadOnlySpan<byte> record)
    {
        record = Read(offsetBytes, header.TotalBytes);
        return record.Length == header.TotalBytes && WalRecordHeader.IsIntact(record, segmentNumber);
    }

    private bool TryReadHeader(long offsetBytes, out WalRecordHeader header)
    {
        header = default;
        ReadOnlySpan<byte> bytes = Read(offsetBytes, WalFormat.RecordHeaderBytes);
        return bytes.Length == WalFormat.RecordHeaderBytes
            && WalRecordHeader.TryRead(bytes, out header)
            && header.TotalBytes <= LengthBytes - offsetBytes;
    }
}
