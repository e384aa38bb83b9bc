using System.Runtime.CompilerServices;
using Tsdb.Codecs;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>Looks up a block's chunks in the index and verifies each checksum on first read. Safe for concurrent use.</summary>
/// <remarks>
/// A corrupt chunk is skipped if the reader passes a list of missing chunks; otherwise the read throws. This adds no cost for verified chunks.
/// </remarks>
internal sealed unsafe class StoredChunks
{
    private readonly BlockFile? _chunks; // null in a tiered block
    private readonly TimestampColumns _columns;
    private readonly ChunkIndex _index;
    private readonly RowMarks _marks;
    private readonly SealedColumns? _sealed; // null in blocks without sealed chunks
    private readonly BlockCorruption _corruption;
    private readonly Func<uint, ChunkEntry[]>? _packed; // null in blocks without packs
    private readonly CheckedParts _checked; // chunks whose data and timestamp checksums matched

    /// <param name="index">The index file.</param>
    /// <param name="chunks">The chunks file; null in a tiered block.</param>
    /// <param name="corruption">Receives the corrupt chunks.</param>
    /// <param name="budget">The budget for cached decoded values.</param>
    /// <param name="packed">Returns the chunks of a series after those of the chunk index; null if there is none.</param>
    public StoredChunks(BlockFile index, BlockFile? chunks, BlockCorruption corruption, DecodeCacheBudget budget, Func<uint, ChunkEntry[]>? packed)
    {
        _packed = packed;
        _corruption = corruption;
        _chunks = chunks;
        _columns = new TimestampColumns(index.SectionOf(SectionType.TimestampColumns), index.EntryOf(SectionType.TimestampColumns).Version);
        _index = new ChunkIndex(index.SectionOf(SectionType.ChunkIndex), _columns);
        _marks = new RowMarks(index);
        _sealed = index.Has(SectionType.Codebooks)
            ? new SealedColumns(index.SectionOf(SectionType.Codebooks), _columns, chunks, new DecodedValues(_index.ChunkCount, budget))
            : null;
        _checked = new CheckedParts(packed is null ? _index.ChunkCount : corruption.ChunkCount);
    }

    public int SeriesCount => _index.RowCount;

    public int ChunkCount => _index.ChunkCount;

    /// <summary>What the sealed chunks share; null if there are none.</summary>
    public SealedColumns? Sealed => _sealed;

    /// <summary>The file <c>chunks.dat</c>.</summary>
    /// <exception cref="InvalidOperationException">The block is tiered.</exception>
    public BlockFile File => _chunks ?? throw new InvalidOperationException("BUG: the chunks of a tiered block were read as if they were local.");

    /// <summary>Memory usage, excluding mapped files.</summary>
    public long MemoryBytes => _checked.MemoryBytes + _marks.MemoryBytes + (_sealed?.MemoryBytes ?? 0);

    /// <inheritdoc cref="SealedColumns.ReleaseIdleDecoders"/>
    public void ReleaseIdleDecoders()
    {
        _sealed?.ReleaseIdleDecoders();
        _marks.ReleaseIdle();
    }

    /// <inheritdoc cref="SealedColumns.ReleaseDecoded"/>
    public void ReleaseDecoded() => _sealed?.ReleaseDecoded();

    /// <summary>Makes the next read of each chunk verify its checksum again.</summary>
    public void ResetChecks()
    {
        _checked.Reset();
        _sealed?.ResetChecks();
    }

    /// <summary>Returns the index entries of a series' chunks, in time order.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ChunkEntryReader EntriesOf(uint row)
    {
        if (row >= (uint)_index.RowCount && _packed is not null)
        {
            return new ChunkEntryReader(_columns, _packed(row));
        }

        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(row, (uint)_index.RowCount);
        return _index.EntriesOf((int)row);
    }

    /// <summary>Returns true if a series has a float or opaque chunk whose overlap with a range is not entirely masked.</summary>
    public bool HasAny(uint row, TimeRange range, HiddenTimes? hidden) => HasSample(row, range, hidden, times: null) == true;

    /// <summary>Returns whether a series has an unmasked sample in a range, or null if the index cannot tell.</summary>
    /// <remarks>Without <paramref name="times"/>, a chunk that is not entirely masked in the range is enough.</remarks>
    public bool? HasSample(uint row, TimeRange range, HiddenTimes? hidden, ChunkTimes? times)
    {
        bool? hasSample = false;
        bool hasOpaque = true; // a seek may skip them
        for (SampleKind kind = SampleKind.Float; hasOpaque && hasSample != true; kind = SampleKind.Histogram)
        {
            ChunkEntryReader entries = Seek(row, kind, range.MinTimeNs, out hasOpaque);
            hasOpaque &= kind == SampleKind.Float;
            while (hasSample != true && entries.TryRead(out ChunkEntry entry, withStatistics: false) && !IsAfter(entry, kind, range.MaxTimeNs))
            {
                hasSample |= times is null // three-valued
                    ? entry.Range.Overlaps(range) && hidden?.Covers(entry.Range.Intersect(range)) is not true
                    : times.HasAny(entry.Column, range, hidden);
            }
        }

        return hasSample;
    }

    /// <summary>Shortens a range so that it reaches from one of its ends just across the nearest chunk of a kind, if there is one.</summary>
    public TimeRange UpToCut(uint row, SampleKind kind, TimeRange range, bool fromEnd)
    {
        ChunkEntryReader entries = Seek(row, kind, fromEnd ? range.MaxTimeNs : range.MinTimeNs, out _);
        while (entries.TryRead(out ChunkEntry entry, withStatistics: false) && !IsAfter(entry, kind, range.MaxTimeNs))
        {
            if (entry.Kind == kind && entry.Range.Overlaps(range))
            {
                range = range.Intersect(fromEnd ? entry.Range with { MaxTimeNs = long.MaxValue } : entry.Range with { MinTimeNs = long.MinValue });
            }
        }

        return range;
    }

    /// <summary>Adds a series' float chunks that overlap a range, in time order.</summary>
    /// <returns>True if the series also has opaque values, in any time range.</returns>
    /// <exception cref="CorruptionException">The data is corrupt.</exception>
    public bool Collect(uint row, TimeRange range, long rank, List<ChunkSlice> into, MissingChunks? missing, bool withSummaries)
    {
        ChunkEntryReader entries = Seek(row, SampleKind.Float, range.MinTimeNs, out bool hasOpaque);
        while (entries.TryRead(out ChunkEntry entry, withSummaries))
        {
            if (entry.Kind == SampleKind.Histogram)
            {
                hasOpaque = true;
                continue; // opaque chunks come first, sorted separately
            }

            if (entry.Column.MinTimeNs > range.MaxTimeNs)
            {
                break;
            }

            if (entry.Range.Overlaps(range))
            {
                Add(entry, rank, into, missing);
            }
        }

        return hasOpaque;
    }

    /// <summary>Adds a series' opaque chunks that overlap a range, in time order. Reads only the first entry if the series has none.</summary>
    /// <exception cref="CorruptionException">The data is corrupt.</exception>
    public void CollectOpaque(uint row, TimeRange range, long rank, List<ChunkSlice> into, MissingChunks? missing)
    {
        ChunkEntryReader entries = Seek(row, SampleKind.Histogram, range.MinTimeNs, out _);
        while (entries.TryRead(out ChunkEntry entry, withStatistics: false) && !IsAfter(entry, SampleKind.Histogram, range.MaxTimeNs))
        {
            if (entry.Codec is not (ChunkCodec.Opaque or ChunkCodec.HistogramColumns or ChunkCodec.Dictionary))
            {
                throw new CorruptionException(File.Path, entry.OffsetBytes, $"an opaque chunk has the unexpected codec {entry.Codec}");
            }

            if (entry.Range.Overlaps(range))
            {
                Add(entry, rank, into, missing);
            }
        }
    }

    /// <summary>Returns the verified bytes of a whole packed frame; null, with the cause, if it is corrupt.</summary>
    public ChunkSlice? ReadFrame(in ChunkEntry entry, out CorruptionException? corruption)
    {
        long lostPages = LostPages.Count;
        corruption = _checked.Contains(entry.Ordinal, lostPages) ? null : CheckFirst(entry, lostPages);
        return corruption is null
            ? entry.ToSlice(File.PointerTo(entry.OffsetBytes, entry.FrameBytes), LostPageStamp.Of(lostPages), rank: 0, columns: null)
            : null;
    }

    /// <summary>Reads the timestamps of a sealed chunk.</summary>
    /// <exception cref="CorruptionException">The data is corrupt, or the block has no sealed chunks.</exception>
    public void ReadTimestamps(in ChunkEntry entry, Span<long> timestampsNs)
    {
        SealedColumns columns = _sealed ?? throw new CorruptionException(File.Path, entry.OffsetBytes, "the block of a sealed chunk has no codebooks");
        columns.DecodeTimestamps(entry.ColumnNumber, timestampsNs);
    }

    /// <summary>Verifies the checksums of a chunk and its shared timestamps; returns the error, or null.</summary>
    public CorruptionException? Check(in ChunkEntry entry)
    {
        byte* frame = File.PointerTo(entry.OffsetBytes, entry.FrameBytes);
        if (entry.FrameBytes > int.MaxValue || !ChunkFrame.IsIntact(new ReadOnlySpan<byte>(frame, (int)entry.FrameBytes), entry.Codec))
        {
            return new CorruptionException(File.Path, entry.OffsetBytes, "the checksum of a chunk does not match");
        }

        return entry.IsSealed ? _sealed?.Check(entry.ColumnNumber) : null;
    }

    // Returns true if neither an entry nor a later one is of a kind and starts at or before a time.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsAfter(in ChunkEntry entry, SampleKind kind, long timeNs) =>
        entry.Kind == kind ? entry.Column.MinTimeNs > timeNs : kind == SampleKind.Histogram;

    // A short row is read from its start, so that nothing is skipped.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ChunkEntryReader Seek(uint row, SampleKind kind, long timeNs, out bool maySkipOpaque)
    {
        ChunkEntryReader entries = EntriesOf(row);
        maySkipOpaque = false;
        return entries.Left <= RowMarks.ShortRow || entries.IsPacked ? entries : _marks.Seek(row, entries, kind, timeNs, out maySkipOpaque);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Add(in ChunkEntry entry, long rank, List<ChunkSlice> into, MissingChunks? missing)
    {
        byte* frame = File.PointerTo(entry.OffsetBytes, entry.FrameBytes);
        long lostPages = LostPages.Count;
        if (!_checked.Contains(entry.Ordinal, lostPages) && !TryCheck(entry, lostPages, rank, missing))
        {
            return;
        }

        into.Add(entry.ToSlice(frame, LostPageStamp.Of(lostPages), rank, _sealed));
    }

    private bool TryCheck(ChunkEntry entry, long lostPages, long rank, MissingChunks? missing)
    {
        if (CheckFirst(entry, lostPages) is not { } corruption)
        {
            return true;
        }

        (missing ?? throw corruption).Add(_corruption.Block, entry, rank, corruption);
        return false;
    }

    // Remembers the outcome.
    private CorruptionException? CheckFirst(in ChunkEntry entry, long lostPages)
    {
        CorruptionException? corruption = Check(entry);
        if (corruption is null)
        {
            _checked.Add(entry.Ordinal, lostPages);
        }
        else
        {
            _corruption.Add(entry, corruption);
        }

        return corruption;
    }
}
