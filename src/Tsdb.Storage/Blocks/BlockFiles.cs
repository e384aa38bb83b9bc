using Microsoft.Extensions.Logging;
using Tsdb.Encoding.Entropy;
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
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Blocks;

/// <summary>Creates and opens the block folders of a data folder. Safe for concurrent use.</summary>
/// <param name="folder">The data folder.</param>
/// <param name="files">The disk.</param>
/// <param name="time">The clock, for ids.</param>
/// <param name="random">Chance, for ids.</param>
/// <param name="log">Told of damage, once a block.</param>
internal sealed class BlockFiles(DataFolder folder, IFileSystem files, TimeProvider time, Random random, ILogger log)
{
    private const int DecodedShare = 64; // of the memory, for values that queries read again and again

    private readonly Lock _gate = new(); // guards random
    private readonly DecodedRoom _room = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / DecodedShare);

    /// <summary>Deletes blocks that the MANIFEST does not name any more.</summary>
    public ObsoleteBlocks Obsolete { get; } = new(files, log);

    /// <summary>Begins a block under a new id, in a temporary folder.</summary>
    public BlockWriter Create(
        TenantId tenant, int level, SequenceNumber minSequence, SequenceNumber maxSequence, CodebookSet? codebooks = null) =>
        BlockWriter.Create(files, folder.Blocks, NewId(), tenant, level, minSequence, maxSequence, codebooks);

    /// <summary>Creates a directory for blocks that never become live. The caller deletes it; after a crash, startup does.</summary>
    /// <param name="directory">The directory, laid out like a data directory.</param>
    /// <returns>Creates and opens blocks there.</returns>
    public BlockFiles CreateTemporary(out DataFolder directory)
    {
        BlockId id = NewId();
        directory = new DataFolder(ObsoleteBlocks.TemporaryOf(PathOf(id)));
        files.CreateDirectory(directory.Blocks);
        return new BlockFiles(directory, files, time, new Random(int.CreateTruncating(id.Value)), log);
    }

    /// <summary>Makes an id that no other block has.</summary>
    public BlockId NewId()
    {
        lock (_gate)
        {
            return BlockId.New(time, random);
        }
    }

    /// <summary>
    /// Completes a block on disk, under its final name, and opens it. One that cannot be opened is deleted again: whoever wrote it has to write another.
    /// </summary>
    public Block Publish(BlockWriter writer)
    {
        BlockMeta meta = writer.Publish();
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

    /// <summary>Opens a published block.</summary>
    public Block Open(BlockId id) => Block.Open(
        files, PathOf(id), damage => StorageLog.ChunkDamaged(log, damage.Message), obsolete: Obsolete, room: _room);

    /// <summary>
    /// Opens a block to save what is whole of it, though parts of its index that are made of others are damaged: then series cannot be found by labels.
    /// </summary>
    /// <param name="id">The block.</param>
    /// <param name="damaged">Told of each such part.</param>
    public Block OpenDamaged(BlockId id, Action<CorruptionException> damaged) => Block.Open(files, PathOf(id), onDispensable: damaged);

    /// <summary>Restores what its parity can restore of a damaged block that nobody has open.</summary>
    /// <param name="id">The block.</param>
    /// <param name="mended">Told of each part that was damaged and is whole again.</param>
    /// <returns>False when there was none.</returns>
    /// <exception cref="IOException">The disk refuses.</exception>
    public bool TryMend(BlockId id, Action<CorruptionException> mended)
    {
        IReadOnlyList<CorruptionException> restored = BlockRepairer.Repair(files, PathOf(id));
        foreach (CorruptionException damage in restored)
        {
            mended(damage);
        }

        return restored.Count > 0;
    }

    /// <inheritdoc cref="BlockRepairer.TryRewriteParity"/>
    public bool TryRenewParity(BlockMeta meta) => BlockRepairer.TryRewriteParity(files, PathOf(meta.Id), meta);

    /// <summary>Writes the description of a block anew, where the block itself still has it; see <see cref="BlockMetaRestorer"/>.</summary>
    public bool TryRestoreMeta(BlockId id) => BlockMetaRestorer.TryRestore(files, PathOf(id), id);

    /// <summary>Reads the description of a published block; null when it is damaged or missing.</summary>
    public BlockMeta? TryReadMeta(BlockId id) => BlockMetaFile.TryRead(files, Path.Combine(PathOf(id), BlockNames.Meta));

    /// <summary>Deletes a block that is not open and that the MANIFEST does not name any more.</summary>
    public void Delete(BlockId id) => Obsolete.Delete(PathOf(id));

    /// <summary>The disk.</summary>
    public IFileSystem Files => files;

    private string PathOf(BlockId id) => Path.Combine(folder.Blocks, id.ToString());
}
