using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Lookup;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Blocks.Reading;

/// <summary>A published block, mapped for reading. Series are numbered by their place in it, its rows. Safe for concurrent use while held.</summary>
/// <remarks>
/// Counted references: <see cref="Open"/> gives the owner one, readers take theirs with <see cref="TryAcquire"/>; when the last is released the files
/// are unmapped, and deleted if <see cref="Delete"/> was called.
/// </remarks>
internal sealed class Block : ILabelIndex
{
    private readonly ObsoleteBlocks _obsolete;
    private readonly string _folder;
    private readonly BlockFile _indexFile;
    private readonly BlockFile _chunksFile;
    private readonly BlockLabelIndex _labels;
    private readonly StoredChunks _chunks;
    private readonly ReferenceCount _holders = new();
    private volatile bool _isDeleted; // set before the owner's reference is released

    private Block(
        ObsoleteBlocks obsolete,
        DecodedRoom room,
        string folder,
        BlockMeta meta,
        BlockFile indexFile,
        BlockFile chunksFile,
        Action<CorruptionException>? onDamage)
    {
        _obsolete = obsolete;
        _folder = folder;
        _indexFile = indexFile;
        _chunksFile = chunksFile;
        Meta = meta;
        _labels = new BlockLabelIndex(indexFile);
        Damage = new BlockDamage(meta.Id, meta.ChunkCount, onDamage);
        _chunks = new StoredChunks(indexFile, chunksFile, Damage, room);
        if (_labels.SeriesCount != meta.SeriesCount || _chunks.SeriesCount != meta.SeriesCount || _chunks.ChunkCount != meta.ChunkCount)
        {
            throw new CorruptionException(indexFile.Path, 0, $"its counts of series and chunks differ from those in {BlockNames.Meta}");
        }
    }

    /// <summary>What is known of the block as a whole.</summary>
    public BlockMeta Meta { get; }

    /// <summary>
    /// Bytes of memory that the open block takes besides its mapped files: what is known of chunks and labels, and tables that decode its columns.
    /// </summary>
    public long MemoryBytes => _labels.MemoryBytes + _chunks.MemoryBytes;

    /// <summary>The file of the index.</summary>
    public BlockFile IndexFile => _indexFile;

    /// <summary>The file of the chunks.</summary>
    public BlockFile ChunksFile => _chunksFile;

    /// <summary>What the disk could not give any more of the index since it was checked; null while all that was read is whole.</summary>
    public CorruptionException? IndexDamage
    {
        get
        {
            try
            {
                ConfirmIndex();
                return null;
            }
            catch (CorruptionException damage)
            {
                return damage;
            }
        }
    }

    /// <summary>
    /// Lets go of what decodes columns, where it was not used since the last call, and of what reads labels. It is made again when it is needed.
    /// </summary>
    public void ReleaseIdleDecoders()
    {
        _chunks.ReleaseIdleDecoders();
        _labels.ReleaseReaders();
    }

    /// <summary>The chunks that were found to be damaged so far.</summary>
    public BlockDamage Damage { get; }

    /// <inheritdoc/>
    public int SeriesCount => _labels.SeriesCount;

    /// <inheritdoc/>
    public uint SeriesLimit => _labels.SeriesLimit;

    /// <summary>Opens a block: maps its files and checks everything but the chunks, each of which is checked when first read.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="folder">The block's folder.</param>
    /// <param name="onDamage">Told of the first chunk that turns out to be damaged, on a reader's thread; null for nobody.</param>
    /// <param name="onDispensable">
    /// For mending: told of damage in parts of the index that are made of others. Series can then be read by their rows, and not be found by their labels.
    /// </param>
    /// <param name="obsolete">Deletes the block when that is asked for; null for nobody who would try twice.</param>
    /// <param name="room">The memory for values that are read often; null for none.</param>
    /// <exception cref="CorruptionException">A file is missing or its bytes are not what was written.</exception>
    /// <exception cref="DataFolderException">The block is of a newer version.</exception>
    public static Block Open(
        IFileSystem files,
        string folder,
        Action<CorruptionException>? onDamage = null,
        Action<CorruptionException>? onDispensable = null,
        ObsoleteBlocks? obsolete = null,
        DecodedRoom? room = null)
    {
        BlockMeta meta = BlockMetaFile.Read(files, Path.Combine(folder, BlockNames.Meta));
        BlockFile? index = null;
        BlockFile? chunks = null;
        try
        {
            index = BlockFile.Open(files, Path.Combine(folder, BlockNames.Index), BlockFileFormat.IndexMagic, meta.Id, meta.Index.LengthBytes, onDispensable);
            chunks = BlockFile.Open(files, Path.Combine(folder, BlockNames.Chunks), BlockFileFormat.ChunksMagic, meta.Id, meta.Chunks.LengthBytes);
            obsolete ??= new ObsoleteBlocks(files, NullLogger.Instance);
            var block = new Block(obsolete, room ?? new DecodedRoom(limitBytes: 0), folder, meta, index, chunks, onDamage);

            // The index was read whole to be checked, and neither is asked for again until a query wants some of it.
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

    /// <summary>Takes a reference; false when the last one is gone already.</summary>
    public bool TryAcquire() => _holders.TryAcquire();

    /// <summary>Gives a reference back. Whoever gives back the last one unmaps the files and, if asked for, deletes them.</summary>
    public void Release()
    {
        if (!_holders.Release())
        {
            return;
        }

        _chunks.ReleaseDecoded();
        _indexFile.Dispose();
        _chunksFile.Dispose();
        if (_isDeleted)
        {
            _obsolete.Delete(_folder);
        }
    }

    /// <summary>
    /// Gives the owner's reference back and has the files deleted after the last one. The MANIFEST must not name the block any more.
    /// </summary>
    public void Delete()
    {
        _isDeleted = true;
        Release();
    }

    /// <summary>Adds the chunks of floats of a series that overlap a range, in time order. Their bytes are borrowed from the block.</summary>
    /// <param name="row">The series.</param>
    /// <param name="range">The time wanted; whole chunks are given.</param>
    /// <param name="rank">The rank the chunks get.</param>
    /// <param name="into">Where they are added.</param>
    /// <param name="missing">Takes those that are damaged; null for a reader who cannot do without any.</param>
    /// <returns>True when the series also has histograms, at whatever time.</returns>
    /// <exception cref="CorruptionException">The bytes are not what was written.</exception>
    public bool CollectChunks(uint row, TimeRange range, long rank, List<ChunkSlice> into, MissingChunks? missing = null)
    {
        bool hasHistograms = _chunks.Collect(row, range, rank, into, missing);
        ConfirmIndex();
        return hasHistograms;
    }

    /// <summary>Adds the chunks of histograms; as <see cref="CollectChunks"/> otherwise.</summary>
    /// <exception cref="CorruptionException">The bytes are not what was written.</exception>
    public void CollectHistograms(uint row, TimeRange range, long rank, List<ChunkSlice> into, MissingChunks? missing = null)
    {
        _chunks.CollectHistograms(row, range, rank, into, missing);
        ConfirmIndex();
    }

    /// <summary>Says whether a series has samples that may lie in a range and are not hidden. Asks the index alone: damaged ones count.</summary>
    /// <exception cref="CorruptionException">The index's bytes are not what was written.</exception>
    public bool HasChunks(uint row, TimeRange range, HiddenTimes? hidden)
    {
        bool hasAny = _chunks.HasAny(row, range, hidden);
        ConfirmIndex();
        return hasAny;
    }

    /// <summary>Reads what the index says of a series' chunks, statistics included, in time order. <see cref="ConfirmIndex"/> is to follow.</summary>
    public ChunkEntryReader ChunkEntriesOf(uint row) => _chunks.EntriesOf(row);

    /// <summary>
    /// To be called after the index was read, as every method here does by itself: what was read counts only if the disk could give all of it.
    /// </summary>
    /// <exception cref="CorruptionException">It could not.</exception>
    public void ConfirmIndex() => _indexFile.Confirm();

    /// <summary>Checks the checksum of a chunk, and of the timestamps it shares; returns what is wrong.</summary>
    /// <exception cref="CorruptionException">The index's bytes are not what was written.</exception>
    public CorruptionException? Check(in ChunkEntry entry) => _chunks.Check(entry);

    /// <inheritdoc cref="StoredChunks.ResetChecks"/>
    public void ResetChecks() => _chunks.ResetChecks();

    /// <summary>Reads the timestamps that a sealed chunk shares with others, as many as its column has.</summary>
    /// <exception cref="CorruptionException">The bytes are not what was written, or the block has no sealed chunks.</exception>
    public void ReadTimestamps(in ChunkEntry entry, Span<long> timestampsNs) => _chunks.ReadTimestamps(entry, timestampsNs);

    /// <inheritdoc/>
    public void CopyAll(PostingBuffer postings)
    {
        _labels.CopyAll(postings);
        ConfirmIndex();
    }

    /// <inheritdoc/>
    public int CountPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        int count = _labels.CountPostings(name, value);
        ConfirmIndex();
        return count;
    }

    /// <inheritdoc/>
    public void CopyPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, PostingBuffer postings)
    {
        _labels.CopyPostings(name, value, postings);
        ConfirmIndex();
    }

    /// <inheritdoc/>
    public void VisitValues<TVisitor>(ReadOnlySpan<byte> name, ref TVisitor visitor)
        where TVisitor : ILabelValueVisitor, allows ref struct
    {
        _labels.VisitValues(name, ref visitor);
        ConfirmIndex();
    }

    /// <inheritdoc/>
    public IReadOnlyList<byte[]> Names()
    {
        IReadOnlyList<byte[]> names = _labels.Names();
        ConfirmIndex();
        return names;
    }

    /// <inheritdoc/>
    public void CopyLabels(uint series, IBufferWriter<byte> canonicalLabels)
    {
        _labels.CopyLabels(series, canonicalLabels);
        ConfirmIndex();
    }

    /// <inheritdoc/>
    public void CopyLabels(uint series, byte[][] names, IBufferWriter<byte> canonicalLabels)
    {
        _labels.CopyLabels(series, names, canonicalLabels);
        ConfirmIndex();
    }

    /// <summary>Adds the series of a virtual shard.</summary>
    public void CopyVirtualShard(VirtualShard shard, PostingBuffer postings)
    {
        _labels.CopyVirtualShard(shard, postings);
        ConfirmIndex();
    }

    /// <summary>Lets what was read so far leave the process's memory; readers find it again in the system's cache or in the files.</summary>
    public void ReleasePages()
    {
        _indexFile.ReleasePages();
        _chunksFile.ReleasePages();
    }
}
