using Microsoft.Extensions.Logging;
using Tsdb.Codecs.Entropy;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Files;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Blocks;

/// <summary>Creates and opens the blocks of a data directory. Safe for concurrent use.</summary>
/// <param name="dataDirectory">The data directory.</param>
/// <param name="files">The file system.</param>
/// <param name="time">The clock, for ids.</param>
/// <param name="random">The random source, for ids.</param>
/// <param name="log">Logs corruption, once per block.</param>
/// <param name="memoryBytes">The memory that the database may use; null for the library's share.</param>
internal sealed class BlockFiles(DataDirectory dataDirectory, IFileSystem files, TimeProvider time, Random random, ILogger log, long? memoryBytes = null)
{
    private const int DecodedShare = 64; // cache for decoded values: 1/64 of memory

    private readonly Lock _gate = new(); // guards random
    private readonly DecodeCacheBudget _decodedBudget = new((memoryBytes ?? MemoryBudget.Guest.Bytes) / DecodedShare);

    /// <summary>Deletes blocks that the MANIFEST no longer lists.</summary>
    public ObsoleteBlocks Obsolete { get; } = new(files, log);

    /// <summary>Tells the unlisted blocks that may be deleted from those that must be quarantined.</summary>
    public PendingBlocks Pending { get; } = new(files, dataDirectory);

    /// <summary>The storage tier; null if there is none.</summary>
    public StorageTier? Tier { get; init; }

    /// <summary>True if compactions write dictionary chunks.</summary>
    public bool SealsFieldValues { get; init; }

    /// <summary>Chooses the tables that flushes and compactions pack; null if they pack none.</summary>
    public TablePacker? Packer { get; init; }

    /// <summary>Creates a block with a new id, in a temporary directory.</summary>
    public BlockWriter Create(
        TenantId tenant, int level, SequenceNumber minSequence, SequenceNumber maxSequence, CodebookSet? codebooks = null) =>
        BlockWriter.Create(files, dataDirectory.Blocks, NewId(), tenant, level, minSequence, maxSequence, codebooks);

    /// <summary>Creates a directory for blocks that never become live. The caller deletes it; after a crash, startup does.</summary>
    /// <param name="directory">The directory, laid out like a data directory.</param>
    /// <returns>Creates and opens blocks there.</returns>
    public BlockFiles CreateTemporary(out DataDirectory directory)
    {
        BlockId id = NewId();
        directory = new DataDirectory(ObsoleteBlocks.TemporaryOf(PathOf(id)));
        files.CreateDirectory(directory.Blocks);
        return new BlockFiles(directory, files, time, new Random(int.CreateTruncating(id.Value)), log);
    }

    /// <summary>Generates a unique block id.</summary>
    public BlockId NewId()
    {
        lock (_gate)
        {
            return BlockId.New(time, random);
        }
    }

    /// <summary>Completes a block under its final name and opens it. If it cannot be opened, it is deleted and the caller must write another.</summary>
    public Block Publish(BlockWriter writer) => OpenNew(writer.Publish());

    /// <summary>Like the other overload, for a tiered block.</summary>
    /// <param name="meta">Its metadata.</param>
    /// <param name="addIndex">Creates its index at a path, durably.</param>
    public Block Publish(BlockMeta meta, Action<string> addIndex)
    {
        string temporary = ObsoleteBlocks.TemporaryOf(PathOf(meta.Id));
        try
        {
            files.CreateDirectory(temporary);
            addIndex(Path.Combine(temporary, BlockNames.Index));
            files.CreateFile(Path.Combine(temporary, BlockNames.Pending)).Dispose();
            files.Replace(Path.Combine(temporary, BlockNames.Meta), BlockMetaFile.Encode(meta));
            files.Rename(temporary, PathOf(meta.Id));
            files.SyncDirectory(dataDirectory.Blocks);
        }
        catch
        {
            Obsolete.Clear(PathOf(meta.Id));
            throw;
        }

        return OpenNew(meta);
    }

    /// <summary>Downloads a tiered block that the caller holds, for reading all of it. Blocks. The caller deletes the copy.</summary>
    /// <exception cref="UnavailableException">The tier is unavailable.</exception>
    public Block Download(Block block, CancellationToken cancellationToken)
    {
        string id = PathOf(NewId());
        string directory = ObsoleteBlocks.TemporaryOf(id);
        try
        {
            files.CreateDirectory(directory);
            string path = Path.Combine(directory, BlockNames.Chunks);

            // The checksums of the chunks show what is corrupt if the download does not match.
            block.Tier!.Files.DownloadAsync(TieredFile.ChunksOf(block.Meta), files, path, cancellationToken).GetAwaiter().GetResult();
            return block.OpenCopy(directory, files.OpenForReading(path));
        }
        catch
        {
            Obsolete.Clear(id);
            throw;
        }
    }

    /// <summary>Opens a published block.</summary>
    public Block Open(BlockId id) => Block.Open(
        files, PathOf(id), corruption => StorageLog.ChunkCorrupt(log, corruption.Message), obsolete: Obsolete, budget: _decodedBudget, tier: Tier);

    /// <summary>Opens a block for salvage, tolerating corruption in derived index sections. Lookup by label may then be unavailable.</summary>
    /// <param name="id">The block.</param>
    /// <param name="onCorrupt">Called for each corrupt section.</param>
    public Block OpenCorrupt(BlockId id, Action<CorruptionException> onCorrupt) => Block.Open(files, PathOf(id), onDispensable: onCorrupt, tier: Tier);

    /// <summary>Repairs a corrupt block from its parity file. An open instance keeps treating it as corrupt.</summary>
    /// <param name="id">The block.</param>
    /// <param name="onRepaired">Called for each repaired part.</param>
    /// <returns>False if nothing was repaired.</returns>
    /// <exception cref="IOException">A file operation failed.</exception>
    public bool TryRepair(BlockId id, Action<CorruptionException> onRepaired)
    {
        IReadOnlyList<CorruptionException> restored = BlockRepairer.Repair(files, PathOf(id));
        foreach (CorruptionException corruption in restored)
        {
            onRepaired(corruption);
        }

        return restored.Count > 0;
    }

    /// <inheritdoc cref="BlockRepairer.TryRewriteParity"/>
    public bool TryRewriteParity(BlockMeta meta) => BlockRepairer.TryRewriteParity(files, PathOf(meta.Id), meta);

    /// <summary>Rewrites <c>meta.json</c> from the copy inside the block, if there is one; see <see cref="BlockMetaRestorer"/>.</summary>
    public bool TryRestoreMeta(BlockId id) => BlockMetaRestorer.TryRestore(files, PathOf(id), id);

    /// <summary>Reads the metadata of a published block; null if it is corrupt or missing.</summary>
    public BlockMeta? TryReadMeta(BlockId id) => BlockMetaFile.TryRead(files, Path.Combine(PathOf(id), BlockNames.Meta));

    /// <summary>Deletes a closed block that the MANIFEST no longer lists.</summary>
    public void Delete(BlockId id) => Obsolete.Delete(PathOf(id));

    public IFileSystem Files => files;

    /// <summary>Returns the directory of a published block.</summary>
    public string PathOf(BlockId id) => Path.Combine(dataDirectory.Blocks, id.ToString());

    private Block OpenNew(BlockMeta meta)
    {
        try
        {
            BlockRepairer.WriteParity(files, PathOf(meta.Id), meta);
            return Open(meta.Id);
        }
        catch
        {
            Delete(meta.Id);
            throw;
        }
    }
}
