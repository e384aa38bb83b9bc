using Tsdb.Model.Files;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Replication;

/// <summary>
/// Reads one shard's log from a place on while it is written: first the names of the series that records after that place may use, then every record once
/// it is on disk. Not thread-safe.
/// </summary>
internal sealed class ShardTail : IDisposable
{
    private const int PieceBytes = 1 << 20; // a piece has at least one record, which may be longer

    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly WalReaders _readers;
    private readonly WalHold _hold;
    private readonly LogPlace _from;
    private byte[] _buffer = new byte[64 << 10]; // grows to what is read at once
    private IReadableFile? _segment;
    private LogPlace _place; // among names it is before _from
    private long _endBytes; // of the segment, once another follows it; 0 until then
    private int _markBytes;
    private bool _hasBegun;

    /// <summary>Begins to read.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The shard's directory of segments.</param>
    /// <param name="readers">Told by the log's writer how far it is.</param>
    /// <param name="from">The first record wanted.</param>
    public ShardTail(IFileSystem files, string directory, WalReaders readers, LogPlace from)
    {
        _files = files;
        _directory = directory;
        _readers = readers;
        _hold = readers.Hold(from.Segment);
        _from = from;
        _place = new LogPlace(from.Segment, 0);
    }

    /// <summary>The next record to read.</summary>
    public LogPlace Place => _place < _from ? _from : _place;

    /// <summary>
    /// The number of the deletion that the next record marks, or of a start after a crash; null when it is another record, or not known yet.
    /// </summary>
    public ulong? Mark { get; private set; }

    /// <summary>Says whether it marks a start.</summary>
    public bool IsStart { get; private set; }

    /// <summary>Passes over the mark.</summary>
    public void PassMark()
    {
        Mark = null;
        _place = _place with { OffsetBytes = _place.OffsetBytes + _markBytes };
    }

    /// <summary>Completes when there may be more to read.</summary>
    public Task WaitAsync() => _readers.WaitBeyondAsync(Place);

    /// <summary>Reads the next records; none when the log has no more on disk, or a mark comes next.</summary>
    /// <returns>Whole records, valid until the next call.</returns>
    /// <exception cref="WalGoneException">The log was taken away, or is damaged here.</exception>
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

    // Goes on to the next segment where one ends. False when nothing more is on disk.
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

    // False when the segment is not begun yet.
    private bool TryOpen()
    {
        if (!(_readers.Durable > _place))
        {
            return false;
        }

        if (!_hasBegun)
        {
            // Any segment that is still there may name series that are written on.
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

    // The file may have room after its records; the next segment knows where they end.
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
                : throw new WalGoneException($"{path} has another header");
        }
        catch (FileNotFoundException)
        {
            throw new WalGoneException($"{path} is deleted");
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

    // Moves the wanted records to the front of the buffer and returns their length, and how many bytes are done with.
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
                break; // the rest of it is read next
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
