using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering.Reading;

/// <summary>Copies the tiered chunks of one series at a time from the cache, and verifies each copy. Not thread-safe.</summary>
/// <remarks>Reads block while the store responds. A chunk is corrupt if the store lacks it, or if its checksum fails again when it is fetched anew.</remarks>
/// <param name="selection">Supplies the memory account, the notes and the callback for waits.</param>
/// <param name="isLatestOnly">True if only the latest float of a series is needed.</param>
/// <param name="onMiss">Called before waiting for the store, to read ahead.</param>
/// <param name="cancellationToken">Cancels the waits.</param>
internal sealed unsafe class TierReader(SeriesSelection selection, bool isLatestOnly, Action onMiss, CancellationToken cancellationToken) : IDisposable
{
    private const int MaxRefetches = 2; // of one extent
    private const int MaxWindowedBlocks = 128; // 4 MiB of buffers
    private const int MaxColumnBytes = 2 << 20;
    private const int BytesPerColumn = 64; // in addition to its frame

    private readonly ChunkScratch _scratch = new(selection.Memory);
    private readonly List<ChunkEntry> _entries = [];
    private readonly Dictionary<Block, Source> _sources = [];
    private readonly Dictionary<ExtentId, int> _refetches = [];
    private long _columnBytes;

    private enum Outcome
    {
        Read,
        Corrupt,
        Omitted,
    }

    /// <summary>Invalidates the chunks that were returned so far.</summary>
    public void Reset()
    {
        _scratch.Reset();
        if (_columnBytes > MaxColumnBytes)
        {
            foreach (Source source in _sources.Values)
            {
                source.Columns?.Frames.Clear();
            }

            _columnBytes = 0;
        }
    }

    /// <summary>Adds the chunks of one kind, in time order.</summary>
    /// <param name="row">The series and the range.</param>
    /// <param name="kind">The kind.</param>
    /// <param name="rank">The rank to assign to the chunks.</param>
    /// <param name="into">Receives the chunks.</param>
    /// <param name="missing">Receives the corrupt chunks; if null, a corrupt chunk throws.</param>
    /// <returns>True if the series has opaque values, in any time range.</returns>
    /// <exception cref="CorruptionException">The data is corrupt.</exception>
    /// <exception cref="UnavailableException">The tier is unavailable, and the selection does not allow a partial result.</exception>
    public bool Collect(in TieredRow row, SampleKind kind, long rank, List<ChunkSlice> into, MissingChunks? missing)
    {
        _entries.Clear();
        bool hasOpaque = row.FindChunks(kind, withStatistics: isLatestOnly, _entries);
        Source source = SourceOf(row.Block);
        foreach (ref readonly ChunkEntry entry in CollectionsMarshal.AsSpan(_entries))
        {
            if (row.IndexHasLatestOf(entry))
            {
                into.Add(IndexedSample.Of(entry, rank));
            }
            else if (TryAdd(source, entry, rank, into) == Outcome.Corrupt)
            {
                var corruption = new CorruptionException(row.Block.ChunksPath, entry.OffsetBytes, "a chunk is missing, or its checksum does not match");
                row.Block.Corruption.Add(entry, corruption);
                (missing ?? throw corruption).Add(row.Block.Meta.Id, entry, rank, corruption);
            }
        }

        return hasOpaque;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _scratch.Dispose();
        foreach (Source source in _sources.Values)
        {
            source.ChunkWindow?.Dispose();
            source.ColumnWindow?.Dispose();
        }
    }

    private static bool IsIntact(ReadOnlySpan<byte> frame, ChunkCodec? codec) =>
        codec is { } expected ? ChunkFrame.IsIntact(frame, expected) : ChunkFrame.IsIntact(frame);

    private Source SourceOf(Block block)
    {
        return CollectionsMarshal.GetValueRefOrAddDefault(_sources, block, out _)
            ??= new Source(block, block.Sealed is null ? null : new CopiedColumns(block), NewWindow(), NewWindow());

        CacheWindow? NewWindow() => _sources.Count <= MaxWindowedBlocks ? new CacheWindow(block.Tier!.Fetcher, block.Meta) : null;
    }

    private Outcome TryAdd(Source source, in ChunkEntry entry, long rank, List<ChunkSlice> into)
    {
        int frameBytes = checked((int)entry.FrameBytes);
        byte* frame = _scratch.Allocate(frameBytes);
        Outcome outcome = ReadFrame(source.Block, source.ChunkWindow, entry.OffsetBytes, new Span<byte>(frame, frameBytes), entry.Codec);
        if (outcome == Outcome.Read && entry.IsSealed && !source.Columns!.Frames.ContainsKey(entry.ColumnNumber))
        {
            outcome = ReadColumn(source, entry.ColumnNumber);
        }

        if (outcome == Outcome.Read)
        {
            into.Add(entry.ToSlice(frame, verified: default, rank, source.Columns));
        }

        return outcome;
    }

    private Outcome ReadColumn(Source source, int column)
    {
        (long offsetBytes, int lengthBytes) = source.Block.Sealed!.FrameOf(column);
        byte[] frame = GC.AllocateUninitializedArray<byte>(lengthBytes + sizeof(uint));
        Outcome outcome = ReadFrame(source.Block, source.ColumnWindow, offsetBytes, frame, codec: null);
        if (outcome == Outcome.Read)
        {
            source.Columns!.Frames.Add(column, frame);
            _columnBytes += frame.Length + BytesPerColumn;
        }

        return outcome;
    }

    private Outcome ReadFrame(Block block, CacheWindow? window, long offsetBytes, Span<byte> frame, ChunkCodec? codec)
    {
        if (window?.TryRead(offsetBytes, frame) == true && IsIntact(frame, codec))
        {
            return Outcome.Read;
        }

        (ExtentFetcher fetcher, BlockId id) = (block.Tier!.Fetcher, block.Meta.Tier!.Id);
        while (true)
        {
            Outcome outcome = fetcher.TryReadCached(id, offsetBytes, frame) ? Outcome.Read : Fetch(block, offsetBytes, frame);
            if (outcome != Outcome.Read || IsIntact(frame, codec))
            {
                return outcome;
            }

            // The bytes may have been altered in transit or in the cache.
            if (++CollectionsMarshal.GetValueRefOrAddDefault(_refetches, new ExtentId(id, offsetBytes / TierStore.ExtentBytes), out _) > MaxRefetches)
            {
                return Outcome.Corrupt;
            }

            fetcher.Forget(id, offsetBytes, frame.Length);
        }
    }

    private Outcome Fetch(Block block, long offsetBytes, Span<byte> frame)
    {
        if (selection.Notes is { IsTierUnavailable: true } || selection.Notes?.UnreadableBlocks.Contains(block.Meta.Id) == true)
        {
            return Outcome.Omitted;
        }

        onMiss();
        try
        {
            return block.Tier!.Fetcher.TryRead(TieredFile.ChunksOf(block.Meta), offsetBytes, frame, Poll) ? Outcome.Read : Outcome.Corrupt;
        }
        catch (UnavailableException outage) when (selection.Notes is { AllowsPartial: true } notes)
        {
            if (TierStore.IsAboutOneObject(outage))
            {
                notes.AddUnreadableBlock(block.Meta.Id);
            }
            else
            {
                notes.IsTierUnavailable = true;
            }

            notes.Warn(ReadingNotes.PartialPrefix + outage.Message);
            return Outcome.Omitted;
        }
    }

    private void Poll()
    {
        cancellationToken.ThrowIfCancellationRequested();
        selection.GiveWay?.Invoke(cancellationToken);
    }

    /// <summary>What this reader keeps for one block. Chunks and timestamp columns are in different parts of its file.</summary>
    private sealed record Source(Block Block, CopiedColumns? Columns, CacheWindow? ChunkWindow, CacheWindow? ColumnWindow);
}
