using Tsdb.Model.Files;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Replication;

/// <summary>
/// Tails one shard's WAL from a position: first the earlier SERIES records, which later records may refer to, then every record once it is durable. Not
/// thread-safe.
/// </summary>
internal sealed class ShardTail : IDisposable
{
    private const int PieceBytes = 1 << 20; // exceeded if a single record is longer

    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly WalReaders _readers;
    private readonly WalHold _hold;
    private readonly LogPlace _from;
    private byte[] _buffer = new byte[64 << 10]; // grows to the largest read
    private IReadableFile? _segment;
    private LogPlace _place; // before _from while earlier SERIES records are read
    private long _endBytes; // the length of the segment once it has a successor; 0 until then
    private int _markBytes;
    private bool _hasBegun;

    /// <summary>Creates a reader, and retains the WAL until it is disposed.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The shard's WAL directory.</param>
    /// <param name="readers">Tracks the durable end of the WAL.</param>
    /// <param name="from">The position of the first record to read.</param>
    public ShardTail(IFileSystem files, string directory, WalReaders readers, LogPlace from)
    {
        _files = files;
        _directory = directory;
        _readers = readers;
        _hold = readers.Hold(from.Segment);
        _from = from;
        _place = new LogPlace(from.Segment, 0);
    }

    /// <summary>The position of the next record.</summary>
    public LogPlace Place => _place < _from ? _from : _place;

    /// <summary>
    /// The sequence number of the deletion or restart marker at the current position; null if the next record is not a marker, or has not been read.
    /// </summary>
    public ulong? Mark { get; private set; }

    /// <summary>True if the marker is a restart marker.</summary>
    public bool IsStart { get; private set; }

    /// <summary>Advances past the marker.</summary>
    public void PassMark()
    {
        Mark = null;
        _place = _place with { OffsetBytes = _place.OffsetBytes + _markBytes };
    }

    /// <summary>Completes when there may be more to read.</summary>
    public Task WaitAsync() => _readers.WaitBeyondAsync(Place);

    /// <summary>Reads the next records; empty at the durable end of the WAL or at a marker.</summary>
    /// <returns>Whole records, valid until the next call.</returns>
    /// <exception cref="WalGoneException">The WAL segment was deleted or is corrupt.</exception>
    public ReadOnlyMemory<byte> Read()
    {
        while (Mark is null && TryFindEnd(out long endBytes))
        {
            int length = ReadWindow(endBytes);
            int kept = KeepWanted(length, out int passed);
            _place = _place with { OffsetBytes = _place.OffsetBytes + passed };
            if (kept > 0)
            {
                return _buffer.AsMemory(0, kept);
            }
        }

        return default;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _segment?.Dispose();
        _hold.Dispose();
    }

    // Advances to the next segment when one is exhausted. Returns false at the durable end.
    private bool TryFindEnd(out long endBytes)
    {
        endBytes = 0;
        while (_segment is not null || TryOpen())
        {
            LogPlace durable = _readers.Durable;
            if (durable.Segment <= _place.Segment)
            {
                endBytes = durable.OffsetBytes;
                return durable > _place;
            }

            endBytes = _endBytes = _endBytes > 0 ? _endBytes : EndOf(_place.Segment);
            if (_place.OffsetBytes < endBytes)
            {
                return true;
            }

            GoTo(_place.Segment + 1);
        }

        return false;
    }

    // Returns false if the segment has no durable data yet.
    private bool TryOpen()
    {
        if (!(_readers.Durable > _place))
        {
            return false;
        }

        if (!_hasBegun)
        {
            // Any remaining segment may define series that later records use.
            _place = new LogPlace(WalSegmentName.List(_files, _directory).Append(_place.Segment).Min(), 0);
            _hasBegun = true;
        }

        _segment = Open(_place.Segment, out _);
        _place = _place with { OffsetBytes = WalFormat.SegmentHeaderBytes };
        _hold.Segment = Math.Max(_hold.Segment, _place.Segment);
        return true;
    }

    private void GoTo(long segment)
    {
        _segment?.Dispose();
        _segment = null;
        _endBytes = 0;
        _place = new LogPlace(segment, 0);
    }

    // A segment may be preallocated beyond its records; the next segment's header stores their length.
    private long EndOf(long number)
    {
        using IReadableFile next = Open(number + 1, out WalSegmentHeader header);
        return header.PreviousLengthBytes;
    }

    private IReadableFile Open(long number, out WalSegmentHeader header)
    {
        string path = WalSegmentName.PathOf(_directory, number);
        IReadableFile? segment = null;
        try
        {
            segment = _files.OpenForReading(path);
            Span<byte> bytes = stackalloc byte[WalFormat.SegmentHeaderBytes];
            int length = segment.Read(0, bytes);
            return WalSegmentHeader.TryRead(bytes[..length], out header, out _) && header.Number == number
                ? segment
                : throw new WalGoneException($"{path} has an invalid header");
        }
        catch (FileNotFoundException)
        {
            throw new WalGoneException($"{path} was deleted");
        }
        catch
        {
            segment?.Dispose();
            throw;
        }
    }

    private int ReadWindow(long endBytes)
    {
        int wanted = (int)Math.Min(PieceBytes, endBytes - _place.OffsetBytes);
        int length = Fill(wanted);
        if (length >= WalFormat.RecordHeaderBytes && WalRecordHeader.TryRead(_buffer, out WalRecordHeader first) && first.TotalBytes > length)
        {
            length = Fill((int)Math.Min(first.TotalBytes, endBytes - _place.OffsetBytes));
        }

        return length;
    }

    private int Fill(int length)
    {
        if (_buffer.Length < length)
        {
            _buffer = new byte[length];
        }

        return _segment!.Read(_place.OffsetBytes, _buffer.AsSpan(0, length));
    }

    // Moves the selected records to the front of the buffer. Returns their length, and the number of bytes consumed.
    private int KeepWanted(int length, out int passed)
    {
        int kept = 0;
        passed = 0;
        while (length - passed >= WalFormat.RecordHeaderBytes)
        {
            Span<byte> record = _buffer.AsSpan(passed, length - passed);
            if (!WalRecordHeader.TryRead(record, out WalRecordHeader header) || (passed == 0 && header.TotalBytes > length))
            {
                throw Damaged(passed);
            }

            if (header.TotalBytes > record.Length)
            {
                break; // the next read completes the record
            }

            record = record[..header.TotalBytes];
            if (!WalRecordHeader.IsIntact(record, _place.Segment))
            {
                throw Damaged(passed);
            }

            bool isName = _place with { OffsetBytes = _place.OffsetBytes + passed } < _from;
            if (!isName && header is { Type: WalRecordType.Mark, Sequence: > 0 })
            {
                Mark = header.Sequence;
                IsStart = record[WalFormat.RecordHeaderBytes] == MarkPayload.Start;
                _markBytes = header.TotalBytes;
                break;
            }

            if (header.Type == WalRecordType.Series || (!isName && header.Type != WalRecordType.Mark))
            {
                record.CopyTo(_buffer.AsSpan(kept));
                kept += record.Length;
            }

            passed += record.Length;
        }

        return passed > 0 || Mark is not null ? kept : throw Damaged(0);
    }

    private WalGoneException Damaged(int atBytes) =>
        new($"{_segment!.Path} has no intact record at byte {_place.OffsetBytes + atBytes}");
}
