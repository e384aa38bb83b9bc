using System.Runtime.InteropServices;
using Tsdb.Encoding;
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
    private const int MaxCopyBytes = 256 << 10; // this much scratch memory is wasted on a miss
    private const int MaxColumnBytes = 2 << 20;
    private const int BytesPerColumn = 64; // in addition to its frame

    private readonly ChunkScratch _scratch = new(selection.Memory);
    private readonly List<ChunkEntry> _entries = [];
    private readonly Dictionary<Block, CopiedColumns> _columns = [];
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
            _columns.Clear();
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
        byte* copied = isLatestOnly ? null : TryCopyAll(row.Block);
        foreach (ref readonly ChunkEntry entry in CollectionsMarshal.AsSpan(_entries))
        {
            byte* frame = copied is null ? null : copied + (entry.OffsetBytes - _entries[0].OffsetBytes);
            if (row.IndexHasLatestOf(entry))
            {
                into.Add(IndexedSample.Of(entry, rank));
            }
            else if (TryAdd(row.Block, entry, frame, rank, into) == Outcome.Corrupt)
            {
                var corruption = new CorruptionException(row.Block.ChunksPath, entry.OffsetBytes, "a chunk is missing, or its checksum does not match");
                row.Block.Corruption.Add(entry, corruption);
                (missing ?? throw corruption).Add(row.Block.Meta.Id, entry, rank);
            }
        }

        return hasOpaque;
    }

    /// <inheritdoc/>
    public void Dispose() => _scratch.Dispose();

    // The chunks of a series are adjacent, and a read of the cache is a system call. Returns null unless they are all cached.
    private byte* TryCopyAll(Block block)
    {
        long lengthBytes = 0;
        foreach (ref readonly ChunkEntry entry in CollectionsMarshal.AsSpan(_entries))
        {
            if (entry.OffsetBytes != _entries[0].OffsetBytes + lengthBytes || (lengthBytes += entry.FrameBytes) > MaxCopyBytes)
            {
                return null;
            }
        }

        byte* frames = lengthBytes == 0 ? null : _scratch.Allocate((int)lengthBytes);
        return frames is not null && block.Tier!.Fetcher.TryReadCached(block.Meta.Tier!.Id, _entries[0].OffsetBytes, new Span<byte>(frames, (int)lengthBytes))
            ? frames
            : null;
    }

    private Outcome TryAdd(Block block, in ChunkEntry entry, byte* copied, long rank, List<ChunkSlice> into)
    {
        int frameBytes = checked((int)entry.FrameBytes);
        byte* frame = copied is null ? _scratch.Allocate(frameBytes) : copied;
        CopiedColumns? columns = null;
        Outcome outcome = copied is not null && ChunkFrame.IsIntact(new ReadOnlySpan<byte>(frame, frameBytes), entry.Codec)
            ? Outcome.Read
            : ReadFrame(block, entry.OffsetBytes, new Span<byte>(frame, frameBytes), entry.Codec);
        if (outcome == Outcome.Read && entry.IsSealed)
        {
            columns = CollectionsMarshal.GetValueRefOrAddDefault(_columns, block, out _) ??= new CopiedColumns(block);
            outcome = columns.Frames.ContainsKey(entry.ColumnNumber) ? Outcome.Read : ReadColumn(block, entry.ColumnNumber, columns);
        }

        if (outcome == Outcome.Read)
        {
            into.Add(entry.ToSlice(frame, verified: default, rank, columns));
        }

        return outcome;
    }

    private Outcome ReadColumn(Block block, int column, CopiedColumns columns)
    {
        (long offsetBytes, int lengthBytes) = block.Sealed!.FrameOf(column);
        byte[] frame = new byte[lengthBytes + sizeof(uint)];
        Outcome outcome = ReadFrame(block, offsetBytes, frame, codec: null);
        if (outcome == Outcome.Read)
        {
            columns.Frames.Add(column, frame);
            _columnBytes += frame.Length + BytesPerColumn;
        }

        return outcome;
    }

    private Outcome ReadFrame(Block block, long offsetBytes, Span<byte> frame, ChunkCodec? codec)
    {
        (ExtentFetcher fetcher, BlockId id) = (block.Tier!.Fetcher, block.Meta.Tier!.Id);
        while (true)
        {
            Outcome outcome = fetcher.TryReadCached(id, offsetBytes, frame) ? Outcome.Read : Fetch(block, offsetBytes, frame);
            if (outcome != Outcome.Read || (codec is { } expected ? ChunkFrame.IsIntact(frame, expected) : ChunkFrame.IsIntact(frame)))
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
        if (selection.Notes is { IsTierUnavailable: true })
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
            notes.IsTierUnavailable = true;
            notes.Warn($"The result is incomplete. {outage.Message}");
            return Outcome.Omitted;
        }
    }

    private void Poll()
    {
        cancellationToken.ThrowIfCancellationRequested();
        selection.GiveWay?.Invoke(cancellationToken);
    }
}
