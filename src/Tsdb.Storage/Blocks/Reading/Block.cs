using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Lookup;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Blocks.Reading;

/// <summary>A published block, mapped for reading. Series are identified by their row number. Safe for concurrent use while a reference is held.</summary>
/// <remarks>
/// Reference-counted: <see cref="Open"/> returns the owner's reference, and readers call <see cref="TryAcquire"/>. Releasing the last reference unmaps the
/// files, and deletes them if <see cref="Delete"/> was called.
/// </remarks>
internal sealed class Block : ILabelIndex
{
    private readonly ObsoleteBlocks _obsolete;
    private readonly string _directory;
    private readonly BlockFile _indexFile;
    private readonly BlockFile? _chunksFile; // null in a tiered block
    private readonly BlockLabelIndex _labels;
    private readonly StoredChunks _chunks;
    private readonly ReferenceCount _holders = new();
    private volatile bool _isDeleted; // set before the owner's reference is released

    private Block(
        ObsoleteBlocks obsolete,
        DecodeCacheBudget budget,
        string directory,
        BlockMeta meta,
        BlockFile indexFile,
        BlockFile? chunksFile,
        BlockCorruption corruption)
    {
        _obsolete = obsolete;
        _directory = directory;
        _indexFile = indexFile;
        _chunksFile = chunksFile;
        Meta = meta;
        _labels = new BlockLabelIndex(indexFile);
        Corruption = corruption;
        bool hasPacks = indexFile.Has(SectionType.Packs);
        _chunks = new StoredChunks(indexFile, chunksFile, Corruption, budget, hasPacks ? row => Packs!.FieldOf(row).ChunksOf(row) : null);
        Packs = hasPacks ? new BlockPacks(indexFile, _labels.SeriesCount, _chunks.ChunkCount) : null;
        Lifetimes = new RowCache(SeriesCount);
        LabelHashes = new RowCache(SeriesCount);
        int chunkCount = _chunks.ChunkCount + (Packs?.FrameCount ?? 0);
        if (SeriesCount != meta.SeriesCount || _chunks.SeriesCount != _labels.SeriesCount || chunkCount != meta.ChunkCount)
        {
            throw new CorruptionException(indexFile.Path, 0, $"its series and chunk counts differ from those in {BlockNames.Meta}");
        }
    }

    public BlockMeta Meta { get; }

    /// <summary>Memory usage excluding mapped files: chunk and label metadata, and column decoding tables.</summary>
    public long MemoryBytes => _labels.MemoryBytes + _chunks.MemoryBytes + Lifetimes.MemoryBytes + LabelHashes.MemoryBytes + (Packs?.MemoryBytes ?? 0);

    /// <summary>The tables that it has as rows; null if there are none.</summary>
    public BlockPacks? Packs { get; }

    /// <summary>The approximate time range of each series, as selections encode it.</summary>
    public RowCache Lifetimes { get; }

    /// <summary>A hash of each series' labels, by which selections join blocks.</summary>
    public RowCache LabelHashes { get; }

    public BlockFile IndexFile => _indexFile;

    /// <inheritdoc cref="StoredChunks.File"/>
    public BlockFile ChunksFile => _chunks.File;

    /// <summary>True if the chunks are in the storage tier. Only the index can then be read through this class.</summary>
    public bool IsTiered => _chunksFile is null;

    /// <summary>The storage tier of the data directory; null if it has none.</summary>
    public StorageTier? Tier { get; private init; }

    /// <summary>The location of the chunks, for messages.</summary>
    public string ChunksPath => _chunksFile?.Path ?? $"{Tier?.Store.Address}/{ObjectNames.DirectoryOf(Meta.Tier!.Id)}/{BlockNames.Chunks}";

    /// <inheritdoc cref="StoredChunks.Sealed"/>
    public SealedColumns? Sealed => _chunks.Sealed;

    // In a downloaded copy, the index belongs to the tiered block.
    private bool BorrowsIndex { get; init; }

    /// <summary>The error if index pages have become unreadable since they were verified; otherwise null.</summary>
    public CorruptionException? IndexCorruption
    {
        get
        {
            try
            {
                ConfirmIndex();
                return null;
            }
            catch (CorruptionException corruption)
            {
                return corruption;
            }
        }
    }

    /// <summary>Releases the label readers, and the column decoders not used since the last call. They are recreated on demand.</summary>
    public void ReleaseIdleDecoders()
    {
        _chunks.ReleaseIdleDecoders();
        _labels.ReleaseReaders();
        Lifetimes.ReleaseIdle();
        LabelHashes.ReleaseIdle();
    }

    /// <summary>The chunks found to be corrupt so far.</summary>
    public BlockCorruption Corruption { get; }

    /// <summary>The number of series. The indexed ones come first, sorted by labels, and then those of the packs.</summary>
    public int SeriesCount => _labels.SeriesCount + (Packs?.SeriesCount ?? 0);

    /// <inheritdoc/>
    int ILabelIndex.SeriesCount => _labels.SeriesCount;

    /// <inheritdoc/>
    public uint SeriesLimit => _labels.SeriesLimit;

    /// <summary>Opens a block: maps its files and checks everything but the chunks, each of which is checked when first read.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The block's directory.</param>
    /// <param name="onCorruption">Called on a reader's thread for the first corrupt chunk.</param>
    /// <param name="onDispensable">
    /// For repair: called for each corrupt derived index section. Series can then be read by row, but not looked up by label.
    /// </param>
    /// <param name="obsolete">Deletes the block on request; if null, a failed deletion is not retried.</param>
    /// <param name="budget">The budget for cached decoded values; null disables the cache.</param>
    /// <param name="tier">Has the chunks of a tiered block.</param>
    /// <exception cref="CorruptionException">A file is missing or corrupt.</exception>
    /// <exception cref="DataFolderException">The block is of a newer version.</exception>
    public static Block Open(
        IFileSystem files,
        string directory,
        Action<CorruptionException>? onCorruption = null,
        Action<CorruptionException>? onDispensable = null,
        ObsoleteBlocks? obsolete = null,
        DecodeCacheBudget? budget = null,
        StorageTier? tier = null)
    {
        BlockMeta meta = BlockMetaFile.Read(files, Path.Combine(directory, BlockNames.Meta));
        BlockFile? index = null;
        BlockFile? chunks = null;
        try
        {
            index = BlockFile.Open(
                files, Path.Combine(directory, BlockNames.Index), BlockFileFormat.IndexMagic, meta.FilesId, meta.Index.LengthBytes, onDispensable);
            chunks = meta.Tier is null
                ? BlockFile.Open(files, Path.Combine(directory, BlockNames.Chunks), BlockFileFormat.ChunksMagic, meta.FilesId, meta.Chunks.LengthBytes)
                : null;
            chunks?.EntryOf(SectionType.Chunks);
            obsolete ??= new ObsoleteBlocks(files, NullLogger.Instance);
            var corruption = new BlockCorruption(meta.Id, meta.ChunkCount, onCorruption);
            var block = new Block(obsolete, budget ?? new DecodeCacheBudget(limitBytes: 0), directory, meta, index, chunks, corruption) { Tier = tier };

            // Verification paged in the whole index, which is not needed again until a query reads it.
            block.ReleasePages();
            return block;
        }
        catch
        {
            chunks?.Dispose();
            index?.Dispose();
            throw;
        }
    }

    /// <summary>Opens a local copy of this tiered block, which the caller holds meanwhile. Corruption that is found in it is recorded here too.</summary>
    /// <param name="directory">The directory that <see cref="Delete"/> removes.</param>
    /// <param name="chunks">The downloaded chunks, owned from now on.</param>
    public Block OpenCopy(string directory, IReadableFile chunks) => new(
        _obsolete, new DecodeCacheBudget(limitBytes: 0), directory, Meta with { Tier = null }, _indexFile,
        BlockFile.OpenDownloaded(chunks, ChunksPath), Corruption)
    {
        BorrowsIndex = true,
    };

    /// <summary>Acquires a reference; returns false if the last one was already released.</summary>
    public bool TryAcquire() => _holders.TryAcquire();

    /// <summary>Releases a reference. The last release unmaps the files and, if requested, deletes them.</summary>
    public void Release()
    {
        if (!_holders.Release())
        {
            return;
        }

        _chunks.ReleaseDecoded();
        _chunksFile?.Dispose();
        if (!BorrowsIndex)
        {
            _indexFile.Dispose();
        }

        if (_isDeleted)
        {
            _obsolete.Delete(_directory);
        }
    }

    /// <summary>Releases the owner's reference and deletes the files after the last release. The MANIFEST must no longer list the block.</summary>
    public void Delete()
    {
        _isDeleted = true;
        Release();
    }

    /// <summary>Adds a series' float chunks that overlap a range, in time order. Their bytes are borrowed from the block.</summary>
    /// <param name="row">The series.</param>
    /// <param name="range">The requested range; chunks are not trimmed to it.</param>
    /// <param name="rank">The rank to assign to the chunks.</param>
    /// <param name="into">Receives the chunks.</param>
    /// <param name="missing">Receives the corrupt chunks; if null, a corrupt chunk throws.</param>
    /// <param name="withSummaries">True to set <see cref="ChunkSlice.Summary"/>.</param>
    /// <returns>True if the series also has opaque values, in any time range.</returns>
    /// <exception cref="CorruptionException">The data is corrupt.</exception>
    public bool CollectChunks(uint row, TimeRange range, long rank, List<ChunkSlice> into, MissingChunks? missing = null, bool withSummaries = false)
    {
        bool hasOpaque = _chunks.Collect(row, range, rank, into, missing, withSummaries);
        ConfirmIndex();
        return hasOpaque;
    }

    /// <summary>Like <see cref="CollectChunks"/>, for opaque chunks.</summary>
    /// <exception cref="CorruptionException">The data is corrupt.</exception>
    public void CollectOpaque(uint row, TimeRange range, long rank, List<ChunkSlice> into, MissingChunks? missing = null)
    {
        _chunks.CollectOpaque(row, range, rank, into, missing);
        ConfirmIndex();
    }

    /// <summary>Returns true if a series may have unmasked samples in a range. Reads only the index, so corrupt chunks are included.</summary>
    /// <exception cref="CorruptionException">The index is corrupt.</exception>
    public bool HasChunks(uint row, TimeRange range, HiddenTimes? hidden)
    {
        bool hasAny = _chunks.HasAny(row, range, hidden);
        ConfirmIndex();
        return hasAny;
    }

    /// <inheritdoc cref="StoredChunks.HasSample"/>
    /// <exception cref="CorruptionException">The index is corrupt.</exception>
    public bool? HasSample(uint row, TimeRange range, HiddenTimes? hidden, ChunkTimes times)
    {
        bool? hasSample = _chunks.HasSample(row, range, hidden, times);
        ConfirmIndex();
        return hasSample;
    }

    /// <inheritdoc cref="StoredChunks.UpToCut"/>
    /// <exception cref="CorruptionException">The index is corrupt.</exception>
    public TimeRange UpToCut(uint row, SampleKind kind, TimeRange range, bool fromEnd)
    {
        range = _chunks.UpToCut(row, kind, range, fromEnd);
        ConfirmIndex();
        return range;
    }

    /// <summary>Returns the index entries of a series' chunks, with statistics, in time order. Call <see cref="ConfirmIndex"/> after reading them.</summary>
    public ChunkEntryReader ChunkEntriesOf(uint row) => _chunks.EntriesOf(row);

    /// <summary>Verifies that no index page was lost during the preceding reads. The lookup methods of this class call it themselves.</summary>
    /// <exception cref="CorruptionException">A page was lost.</exception>
    public void ConfirmIndex() => _indexFile.Confirm();

    /// <summary>Verifies the checksums of a chunk and its shared timestamps; returns the error, or null.</summary>
    /// <exception cref="CorruptionException">The index is corrupt.</exception>
    public CorruptionException? Check(in ChunkEntry entry) => _chunks.Check(entry);

    /// <inheritdoc cref="StoredChunks.ResetChecks"/>
    public void ResetChecks() => _chunks.ResetChecks();

    /// <summary>Reads all timestamps of a sealed chunk's shared column.</summary>
    /// <exception cref="CorruptionException">The data is corrupt, or the block has no sealed chunks.</exception>
    public void ReadTimestamps(in ChunkEntry entry, Span<long> timestampsNs) => _chunks.ReadTimestamps(entry, timestampsNs);

    /// <inheritdoc/>
    public void CopyAll(PostingBuffer postings)
    {
        _labels.CopyAll(postings);
        ConfirmIndex();
    }

    /// <inheritdoc/>
    public IPairReader ReadPairs() => _labels.ReadPairs();

    /// <inheritdoc/>
    public void SelectPacked(IReadOnlyList<LabelMatcher> matchers, PostingBuffer result, CancellationToken cancellationToken)
    {
        Packs?.Select(matchers, result, cancellationToken);
        ConfirmIndex();
    }

    /// <inheritdoc/>
    public IEnumerable<SeriesNamespace> PackedNamespaces => Packs?.Fields.Select(packed => packed.Namespace) ?? [];

    /// <inheritdoc cref="StoredChunks.ReadFrame"/>
    public ChunkSlice? ReadFrame(in ChunkEntry entry, out CorruptionException? corruption) => _chunks.ReadFrame(entry, out corruption);

    /// <inheritdoc/>
    public void CopyLabels(uint series, IBufferWriter<byte> canonicalLabels)
    {
        if (series < SeriesLimit || Packs is null)
        {
            _labels.CopyLabels(series, canonicalLabels);
        }
        else
        {
            Packs.FieldOf(series).CopyLabels(series, canonicalLabels);
        }

        ConfirmIndex();
    }

    /// <inheritdoc/>
    public LabelReader ReadLabels(byte[][]? names) => Packs is null ? _labels.ReadLabels(names) : new CopyingLabelReader(this);

    /// <summary>Adds the series of a virtual shard.</summary>
    public void CopyVirtualShard(VirtualShard shard, PostingBuffer postings)
    {
        _labels.CopyVirtualShard(shard, postings);
        Packs?.CopyVirtualShard(shard, postings);
        ConfirmIndex();
    }

    /// <summary>Drops the mapped pages from the process's resident set. Later reads fault them in from the page cache or the disk.</summary>
    public void ReleasePages()
    {
        _indexFile.ReleasePages();
        _chunksFile?.ReleasePages();
    }
}
