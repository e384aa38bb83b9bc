using System.Runtime.CompilerServices;
using Tsdb.Codecs;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>Reads the chunk entries of one series, in time order.</summary>
internal ref struct ChunkEntryReader
{
    private const ChunkFlags KnownFlags = ChunkEntry.UnitBits | ChunkFlags.Opaque | ChunkFlags.HasStartTimestamps | ChunkFlags.HasNaN
        | ChunkFlags.HasStalenessMarker | ChunkFlags.HasStatistics;

    private readonly TimestampColumns _columns;
    private readonly ChunkEntry[]? _packed; // in place of the cursor
    private SectionCursor _cursor;
    private int _ordinal;
    private int _left;
    private int _column;
    private long _offsetBytes;

    /// <summary>The cursor must be at the row's first frame offset.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ChunkEntryReader(TimestampColumns columns, SectionCursor cursor, int ordinal, int count)
    {
        _columns = columns;
        _cursor = cursor;
        _ordinal = ordinal;
        _left = count;
        ulong offset = _cursor.ReadVarint();
        _cursor.Require(offset <= long.MaxValue / 2, "a chunk's offset is out of range");
        _offsetBytes = (long)offset;
    }

    /// <summary>Reads the chunks of a packed series, which has no entries in the chunk index.</summary>
    public ChunkEntryReader(TimestampColumns columns, ChunkEntry[] packed) => (_columns, _packed, _left) = (columns, packed, packed.Length);

    /// <summary>True if the entries have no <see cref="Place"/>.</summary>
    public readonly bool IsPacked => _packed is not null;

    /// <summary>The number of entries not read yet.</summary>
    public readonly int Left => _left;

    /// <summary>The place of the next entry.</summary>
    public readonly EntryPlace Place => new(_offsetBytes, _cursor.Position, _ordinal, _column);

    /// <summary>Returns a reader at a later place of the same row.</summary>
    public readonly ChunkEntryReader At(EntryPlace place)
    {
        ChunkEntryReader later = this;
        later._cursor.ReadBytes(place.Position - _cursor.Position);
        (later._left, later._ordinal, later._column, later._offsetBytes) = (_left - (place.Ordinal - _ordinal), place.Ordinal, place.Column, place.OffsetBytes);
        return later;
    }

    /// <summary>Reads the next entry; false when there are no more.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="withStatistics">False to skip the statistics, which dominate decoding time.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out ChunkEntry entry, bool withStatistics = true)
    {
        if (_left == 0)
        {
            entry = default;
            return false;
        }

        if (_packed is not null)
        {
            entry = _packed[^_left--];
            return true;
        }

        var flags = (ChunkFlags)_cursor.ReadByte();
        _cursor.Require((flags & ~KnownFlags) == 0, "a chunk has unknown flags");
        var codec = (ChunkCodec)_cursor.ReadByte();
        long column = _column + _cursor.ReadZigZag();
        _cursor.Require(column >= 0 && column < _columns.Count, "a chunk references a nonexistent timestamp column");
        int lengthBytes = _cursor.ReadCount(int.MaxValue);
        int startsLengthBytes = (flags & ChunkFlags.HasStartTimestamps) != 0 ? _cursor.ReadCount(int.MaxValue) : 0;
        bool hasStatistics = (flags & ChunkFlags.HasStatistics) != 0;
        entry = new ChunkEntry
        {
            Ordinal = _ordinal,
            Flags = flags,
            Codec = codec,
            Column = _columns.At((int)column),
            ColumnNumber = (int)column,
            OffsetBytes = _offsetBytes,
            LengthBytes = lengthBytes,
            StartTimestampsLengthBytes = startsLengthBytes,
            Statistics = hasStatistics && withStatistics ? ChunkStatisticsCodec.Read(ref _cursor) : null,
        };
        if (hasStatistics && !withStatistics && _left > 1)
        {
            SectionCursor rest = _cursor; // a reference to the field would keep the whole reader out of registers
            ChunkStatisticsCodec.Skip(ref rest);
            _cursor = rest;
        }

        _column = (int)column;
        _offsetBytes += entry.FrameBytes;
        _ordinal++;
        _left--;
        return true;
    }
}
