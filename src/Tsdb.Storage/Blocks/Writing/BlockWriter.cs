using System.Diagnostics;
using Tsdb.Codecs;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Columns;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Blocks.Writing.Lookup;
using Tsdb.Storage.Blocks.Writing.Packs;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Writing;

/// <summary>
/// Writes a block in a temporary directory, series by series in the order of <see cref="CanonicalLabels.Compare"/>, and renames it once it is complete and
/// fsynced. Not thread-safe. Always dispose it, which deletes an unpublished block.
/// </summary>
internal sealed class BlockWriter : IDisposable
{
    private readonly IFileSystem _files;
    private readonly string _blocksDirectory;
    private readonly BlockMeta _initialMeta; // the metadata known at creation
    private readonly BlockFileWriter _chunks;
    private readonly ChunkFrameWriter _frames;
    private readonly SealedColumnWriter? _sealed; // null if the block has no sealed chunks
    private readonly ScratchSpace _scratch;
    private readonly LookupBuilder _lookup;
    private readonly ChunkIndexBuilder _chunkIndex;
    private readonly TimestampColumnsBuilder _columns;
    private readonly ChunkInspector _inspector = new();
    private BlockPackOutput? _packs; // null until the series are complete and a pack begins
    private string _directory;
    private byte[] _labels = []; // of the current series
    private int _labelsLength = -1; // before the first series
    private bool _isRowStarted; // a series is written only once it has a chunk
    private long _lastTimeNs; // of the current series and kind
    private SampleKind _lastKind; // of the current series
    private TimeRange _range = new(long.MaxValue, long.MinValue);
    private long _seriesSampleCount;
    private bool _hasHistogramColumns;
    private bool _hasDictionaries;
    private bool _isPublished;

    private BlockWriter(IFileSystem files, string blocksDirectory, BlockMeta initialMeta, CodebookSet? codebooks)
    {
        _files = files;
        _blocksDirectory = blocksDirectory;
        _initialMeta = initialMeta;
        _directory = Path.Combine(blocksDirectory, BlockNames.TemporaryPrefix + initialMeta.Id);
        files.CreateDirectory(_directory);
        _scratch = new ScratchSpace(files, _directory);
        _lookup = new LookupBuilder(_scratch, new SeriesRun());
        _chunkIndex = new ChunkIndexBuilder(_scratch);
        _columns = new TimestampColumnsBuilder(_scratch, BlockFileFormat.VersionOf(SectionType.TimestampColumns, initialMeta.FormatVersion));
        _chunks = new BlockFileWriter(files, Path.Combine(_directory, BlockNames.Chunks), BlockFileFormat.ChunksMagic, initialMeta.Id);
        _chunks.BeginChunks();
        _frames = new ChunkFrameWriter(_chunks);
        _sealed = codebooks is null ? null : new SealedColumnWriter(codebooks);
    }

    /// <summary>The sequence number up to which deletions have been applied to the input; 0 means the block's last write.</summary>
    public SequenceNumber DeletionsThrough { private get; set; }

    /// <summary>The blocks that this block replaces, alone or with others.</summary>
    public IReadOnlyList<BlockId> Replaces { private get; set; } = [];

    /// <summary>See <see cref="BlockMeta.RollupNs"/>.</summary>
    public long RollupNs { get; set; }

    /// <summary>See <see cref="BlockMeta.RolledUp"/>.</summary>
    public IReadOnlyList<string> RolledUp { get; set; } = [];

    /// <summary>Set if a chunk has a pair of <see cref="Model.Schema.ShadowedIntegers"/>, which earlier releases would take for corruption.</summary>
    public bool HasShadowedIntegers { get; set; }

    /// <summary>Samples added so far, in series and in finished packs.</summary>
    public long SampleCount => _seriesSampleCount + (_packs?.Totals.SampleCount ?? 0);

    private SealedColumnWriter ColumnWriter => _sealed ?? throw new InvalidOperationException("Sealed chunks require a block with codebooks.");

    /// <summary>Creates a writer for a new block.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="blocksDirectory">The existing parent directory of the blocks.</param>
    /// <param name="id">An unused block id.</param>
    /// <param name="tenant">The tenant that owns the samples.</param>
    /// <param name="level">0 for a flush; one more than its inputs' for a compaction.</param>
    /// <param name="minSequence">The first write with samples in it.</param>
    /// <param name="maxSequence">The last write with samples in it.</param>
    /// <param name="codebooks">The codebooks of its sealed chunks; null when it will have none.</param>
    public static BlockWriter Create(
        IFileSystem files,
        string blocksDirectory,
        BlockId id,
        TenantId tenant,
        int level,
        SequenceNumber minSequence,
        SequenceNumber maxSequence,
        CodebookSet? codebooks = null)
    {
        var initialMeta = new BlockMeta
        {
            FormatVersion = codebooks is null ? BlockMeta.FirstFormatVersion : BlockMeta.SealedFormatVersion,
            Id = id,
            Tenant = tenant,
            Level = level,
            Range = default,
            MinSequence = minSequence,
            MaxSequence = maxSequence,
            SeriesCount = 0,
            ChunkCount = 0,
            SampleCount = 0,
            Chunks = default,
            Index = default,
        };
        return new BlockWriter(files, blocksDirectory, initialMeta, codebooks);
    }

    /// <summary>Starts the next series. A series without chunks is omitted.</summary>
    /// <param name="canonicalLabels">Canonical labels that sort after those of the previous series; copied.</param>
    /// <exception cref="ArgumentException">The labels are out of order.</exception>
    public void BeginSeries(ReadOnlySpan<byte> canonicalLabels)
    {
        Debug.Assert(CanonicalLabels.IsCanonical(canonicalLabels), "A block identifies series by canonical labels.");
        if (_labelsLength >= 0 && CanonicalLabels.Compare(_labels.AsSpan(0, _labelsLength), canonicalLabels) >= 0)
        {
            throw new ArgumentException("Series must be written in ascending order, without duplicates.", nameof(canonicalLabels));
        }

        EndRow();
        if (_labels.Length < canonicalLabels.Length)
        {
            _labels = new byte[canonicalLabels.Length * 2];
        }

        canonicalLabels.CopyTo(_labels);
        _labelsLength = canonicalLabels.Length;
        _lastTimeNs = long.MinValue;
    }

    /// <summary>Copies the next chunk of the current series. Opaque chunks must precede float chunks.</summary>
    /// <exception cref="ArgumentException">The chunk cannot be decoded, or starts before the end of the previous chunk of its kind.</exception>
    public void AddChunk(in ChunkSlice chunk)
    {
        ChunkEntry entry = _inspector.Describe(chunk);
        Add(entry, _columns.Add(entry.Column), chunk.Bytes);
    }

    /// <summary>Adds the next chunk of floats of the current series, sealed.</summary>
    /// <param name="timestampsNs">At least one timestamp, ascending, all after the previous chunk.</param>
    /// <param name="values">One value per timestamp.</param>
    /// <exception cref="InvalidOperationException">The block has no codebooks.</exception>
    /// <exception cref="ArgumentException">The timestamps do not ascend.</exception>
    public void AddSealed(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        ReadOnlySpan<byte> payload = ColumnWriter.EncodeValues(values, out ChunkCodec codec);
        AddSealed(ChunkInspector.Describe(codec, TimeUnit.Nanoseconds, payload.Length, timestampsNs, values), timestampsNs, payload);
    }

    /// <summary>Adds the next chunk of opaque values of the current series, sealed.</summary>
    /// <param name="samples">Ascending samples.</param>
    /// <param name="from">The first sample of the chunk, which is after the previous chunk.</param>
    /// <param name="count">The number of samples, at least 1.</param>
    /// <exception cref="InvalidOperationException">The block has no codebooks.</exception>
    /// <exception cref="ArgumentException">The timestamps do not ascend.</exception>
    public void AddSealed(OpaqueSamples samples, int from, int count)
    {
        ReadOnlySpan<long> timestampsNs = samples.TimestampsNs.Slice(from, count);
        ReadOnlySpan<byte> payload = ColumnWriter.EncodeValues(samples, from, count);
        var entry = new ChunkEntry
        {
            Flags = ChunkFlags.Opaque,
            Codec = ChunkCodec.Dictionary,
            Column = TimestampColumn.Of(timestampsNs),
            LengthBytes = payload.Length,
        };
        AddSealed(entry, timestampsNs, payload);
    }

    /// <summary>Returns where packs are written. No series may be added afterward.</summary>
    public IPackOutput BeginPacks()
    {
        EndRow();
        return _packs ??= new BlockPackOutput(_frames, _scratch);
    }

    /// <summary>Completes the block: fsyncs its files and its directory, renames the directory, and fsyncs the parent.</summary>
    /// <remarks>The block is live only once the MANIFEST lists it. After an earlier crash, startup removes the directory.</remarks>
    public BlockMeta Publish()
    {
        EndRow();
        FileDigest chunks = _chunks.Finish();
        _chunks.Dispose(); // Windows cannot rename a directory with open files
        BlockMeta meta = _initialMeta with
        {
            FormatVersion = HasShadowedIntegers ? BlockMeta.PackedFormatVersion
                : _hasDictionaries ? BlockMeta.DictionaryFormatVersion
                : _hasHistogramColumns ? BlockMeta.HistogramFormatVersion
                : RollupNs != 0 ? BlockMeta.RollupFormatVersion
                : _initialMeta.FormatVersion,
            Range = _range,
            DeletionsThrough = DeletionsThrough,
            Replaces = Replaces,
            RollupNs = RollupNs,
            RolledUp = RolledUp,
            SeriesCount = _lookup.SeriesCount,
            ChunkCount = _chunkIndex.ChunkCount,
            SampleCount = SampleCount,
            Chunks = chunks,
        };
        if (_packs is { Totals: { SampleCount: > 0 } packed })
        {
            meta = meta with
            {
                FormatVersion = BlockMeta.PackedFormatVersion,
                Range = meta.Range.Hull(packed.Range),
                SeriesCount = checked(meta.SeriesCount + packed.SeriesCount),
                ChunkCount = checked(meta.ChunkCount + packed.FrameCount),
            };
        }

        meta = meta with { Index = WriteIndex(meta) };
        WriteMeta(meta);
        _scratch.Clear();
        _files.CreateFile(Path.Combine(_directory, BlockNames.Pending)).Dispose();
        _files.SyncDirectory(_directory);
        string final = Path.Combine(_blocksDirectory, meta.Id.ToString());
        _files.Rename(_directory, final);
        _directory = final;
        _files.SyncDirectory(_blocksDirectory);
        _isPublished = true;
        return meta;
    }

    /// <summary>Closes the files, and deletes the directory unless it was published.</summary>
    public void Dispose()
    {
        _chunks.Dispose();
        _scratch.Dispose();
        if (_isPublished)
        {
            return;
        }

        try
        {
            _files.DeleteDirectory(_directory);
        }
        catch (IOException)
        {
            // Startup removes the directory. Do not mask the error that aborted the write.
        }
    }

    private void AddSealed(in ChunkEntry entry, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<byte> payload)
    {
        if (!ChunkInspector.IsAscending(timestampsNs))
        {
            throw new ArgumentException("The timestamps of a chunk must be ascending.", nameof(timestampsNs));
        }

        int column = _columns.Add(entry.Column);
        Add(entry, column, payload);
        if (_columns.NeedsFrame(column))
        {
            payload = ColumnWriter.EncodeTimestamps(timestampsNs);
            _columns.SetFrame(column, _frames.WriteTimestamps(payload), payload.Length);
        }
    }

    private void Add(in ChunkEntry entry, int column, ReadOnlySpan<byte> payload)
    {
        bool follows = !_isRowStarted
            || (entry.Kind == _lastKind ? entry.Column.MinTimeNs > _lastTimeNs : entry.Kind == SampleKind.Float);
        if (!follows)
        {
            throw new ArgumentException("The chunks of a series must be written opaque values first, each kind in time order and without overlap.");
        }

        if (!_isRowStarted)
        {
            _lookup.Add(_labels.AsSpan(0, Math.Max(_labelsLength, 0)));
            _isRowStarted = true;
        }

        _frames.Add(entry.Codec, payload);
        _chunkIndex.Add(entry, column);
        _lastTimeNs = entry.Column.MaxTimeNs;
        _lastKind = entry.Kind;
        _hasHistogramColumns |= entry.Codec == ChunkCodec.HistogramColumns;
        _hasDictionaries |= entry.Codec == ChunkCodec.Dictionary;
        _range = new TimeRange(Math.Min(_range.MinTimeNs, entry.Column.MinTimeNs), Math.Max(_range.MaxTimeNs, entry.Column.MaxTimeNs));
        _seriesSampleCount += entry.Column.Count;
    }

    private void EndRow()
    {
        if (_isRowStarted)
        {
            _chunkIndex.EndRow(_frames.EndRow());
            _isRowStarted = false;
        }
    }

    private FileDigest WriteIndex(BlockMeta meta)
    {
        using var file = new BlockFileWriter(_files, Path.Combine(_directory, BlockNames.Index), BlockFileFormat.IndexMagic, _initialMeta.Id);
        BloomFilterBuilder? filter = _sealed is null ? null : new BloomFilterBuilder(_scratch);
        _lookup.Write(file, filter);
        _columns.Write(file);
        _chunkIndex.Write(file);
        if (_sealed is not null)
        {
            file.WriteSection(SectionType.Codebooks, _sealed.Codebooks);
        }

        if (_packs is { Totals.SampleCount: > 0 })
        {
            _packs.Write(file);
        }

        filter?.Write(file);
        file.WriteSection(SectionType.Description, BlockMetaFile.EncodeDescription(meta));
        return file.Finish();
    }

    private void WriteMeta(BlockMeta meta)
    {
        using IWritableFile file = _files.CreateFile(Path.Combine(_directory, BlockNames.Meta));
        file.Write(0, BlockMetaFile.Encode(meta));
        file.Sync();
    }
}
