using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Reading;
using Tsdb.Storage;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Tool.Tiering;

namespace Tsdb.Tool.Repairing;

/// <summary>
/// Repairs a data directory offline: copies the intact chunks of each corrupt block to a new block, and moves the old one to <c>quarantine/</c>.
/// </summary>
/// <remarks>Safe to interrupt: one MANIFEST edit adds the new block and removes the old one. Used once, by one thread.</remarks>
/// <param name="directory">The data directory.</param>
/// <param name="services">The file system, clock and random source.</param>
/// <param name="report">Receives a message for each action.</param>
/// <param name="allowsUnlocked">As <see cref="StorageOptions.AllowUnlockedFolder"/>.</param>
/// <param name="tier">The directory's storage tier; null if it has none.</param>
internal sealed class DataDirectoryRepairer(
    DataDirectory directory, StorageServices services, Action<string> report, bool allowsUnlocked = false, StorageTier? tier = null)
{
    private readonly IFileSystem _files = services.Files;
    private readonly BlockFiles _blocks = new(directory, services.Files, services.Time, services.Random, NullLogger.Instance)
    {
        Tier = tier,
    };

    /// <summary>True to repair only the local files of tiered blocks.</summary>
    public bool SkipsTier { private get; init; }

    /// <summary>True to give up the samples of objects that the tier lacks.</summary>
    public bool DiscardsMissing { private get; init; }

    /// <summary>The quarantined blocks to make live again, by id or path.</summary>
    public IReadOnlyList<string> Unquarantined { private get; init; } = [];

    private StateFileRepairer StateFiles => field ??= new StateFileRepairer(_files, directory, report);

    private TieredFileRestorer Restorer => field ??= new TieredFileRestorer(tier is null ? throw DirectoryTier.Unknown(directory) : _blocks, directory, report);

    /// <summary>Repairs all corrupt blocks.</summary>
    /// <returns>The number of repaired blocks.</returns>
    /// <exception cref="DataFolderException">It is not a data directory, is in use, lacks a volume, or cannot get a block back.</exception>
    public int Repair(CancellationToken cancellationToken)
    {
        if (Manifest.ReadBytes(_files, directory.Path) is null && !ManifestRebuild.HasData(_files, directory))
        {
            throw new DataFolderException(directory.Path, $"{directory.Path} is not a data directory.");
        }

        using LockedDirectory directoryLock = DirectoryLock.TryAcquire(_files, directory, allowsUnlocked, NullLogger.Instance)
            ?? throw new DataFolderException(directory.Path, $"The data directory {directory.Path} is in use by another process: stop it first.");
        if (Unquarantined.Count > 0 && ReplicaDirectory.IsReplica(_files, directory.Path))
        {
            throw new DataFolderException(
                directory.Path,
                $"{directory.Path} belongs to a cluster member or a standby, whose other nodes would not get the blocks. Nothing was changed. "
                + "Restore them in a copy of the directory without cluster/, export their samples from it, and import those with --to.");
        }

        var quarantine = new QuarantinedBlocks(_files, directory, report);
        IReadOnlyList<(string Path, BlockMeta Meta)> restored = quarantine.Find(Unquarantined);
        StateFiles.RepairFiles();

        // A rebuilt MANIFEST does not list the blocks that were lost with it.
        using Manifest manifest = ManifestRecovery.Open(_files, directory, NullLogger.Instance, out ManifestRebuild? rebuild, StateFiles.RequireResync);
        if (rebuild is not null)
        {
            report("The MANIFEST was corrupt and has been rebuilt from the blocks and the WAL.");
        }

        quarantine.Restore(restored, manifest);
        StateFiles.AcknowledgeWal(manifest.State, cancellationToken);
        int repaired = 0;
        foreach (BlockId id in manifest.State.Blocks)
        {
            cancellationToken.ThrowIfCancellationRequested();
            repaired += TryRepair(id, manifest, cancellationToken) ? 1 : 0;
        }

        repaired += SkipsTier ? 0 : RepairTier(manifest, cancellationToken);
        StateFiles.RequireStartable();
        return repaired;
    }

    // An object may be missing only for now, as while a bucket is copied.
    private int RepairTier(Manifest manifest, CancellationToken cancellationToken)
    {
        (int repaired, int incomplete) = (0, 0);
        foreach (BlockMeta block in manifest.State.Blocks.Select(_blocks.TryReadMeta).OfType<BlockMeta>().Where(block => block.Tier is not null))
        {
            if (tier is null)
            {
                report($"The objects in the storage tier were not checked. {DirectoryTier.Unknown(directory).Message}");
                break;
            }

            TieredBlockState state = new TieredBlockRepairer(_blocks, report).RepairAsync(block, cancellationToken).GetAwaiter().GetResult();
            repaired += state == TieredBlockState.Intact ? 0 : 1;
            if (state == TieredBlockState.Missing && !DiscardsMissing)
            {
                incomplete++;
            }
            else if (state is TieredBlockState.Missing or TieredBlockState.Corrupt)
            {
                Salvage(_blocks.Open(block.Id), manifest, cancellationToken);
            }
        }

        return incomplete == 0 ? repaired : throw new DataFolderException(
            directory.Path,
            $"{incomplete} blocks lack objects in the storage tier, and were left as they are. Put the objects back, or give them up with --discard-missing.");
    }

    private bool TryRepair(BlockId id, Manifest manifest, CancellationToken cancellationToken)
    {
        if (FindIntact(id) is { } intact)
        {
            return TryRebuildParity(intact);
        }

        bool isRepaired = TryRepairInPlace(id);
        bool isMetaRebuilt = _blocks.TryReadMeta(id) is null && _blocks.TryRestoreMeta(id);
        if (isMetaRebuilt)
        {
            report($"The {BlockNames.Meta} of block {id} was corrupt and has been rebuilt from the block's index.");
        }

        if ((tier is not null || _blocks.TryReadMeta(id)?.Tier is not null) && FindIntact(id) is null)
        {
            isRepaired |= Restorer.TryRestoreAsync(id, manifest.State.Blocks, cancellationToken).GetAwaiter().GetResult();
        }

        var errors = new List<CorruptionException>();
        Block block;
        try
        {
            block = _blocks.OpenCorrupt(id, errors.Add);
        }
        catch (CorruptionException corruption)
        {
            string loss = new ExcludedBlock(id, _blocks.TryReadMeta(id), corruption).Loss;
            report($"{corruption.Message}. The entire block is unreadable. Lost: {loss} is corrupt."
                + (tier is null ? "" : " If the storage tier has these samples, tsdb tier recover adopts them once the server runs."));
            Replace(id, null, manifest);
            return true;
        }

        try
        {
            new BlockScrubber(block, errors.Add).Run();
        }
        catch
        {
            block.Release();
            throw;
        }

        if (errors.Count == 0)
        {
            block.Release();
            return TryRebuildParity(block.Meta) || isMetaRebuilt || isRepaired;
        }

        errors.ForEach(corruption => report(corruption.Message));
        Salvage(block, manifest, cancellationToken);
        return true;
    }

    // Releases the block.
    private void Salvage(Block block, Manifest manifest, CancellationToken cancellationToken)
    {
        Block? salvaged = null;
        try
        {
            salvaged = CopyIntact(block, cancellationToken);
            long lost = block.IsTiered ? block.Corruption.SampleCount : block.Meta.SampleCount - (salvaged?.Meta.SampleCount ?? 0);
            string rest = salvaged is null ? "" : $"; the rest were copied to block {salvaged.Meta.Id}";
            report($"Block {block.Meta.Id}: {lost} of {block.Meta.SampleCount} samples are lost{rest}.");
        }
        finally
        {
            salvaged?.Release();
            block.Release();
        }

        Replace(block.Meta.Id, salvaged?.Meta.Id, manifest);
    }

    // Returns the block's metadata, or null if the block is corrupt.
    private BlockMeta? FindIntact(BlockId id)
    {
        try
        {
            Block block = _blocks.Open(id);
            try
            {
                bool isIntact = true;
                new BlockScrubber(block, _ => isIntact = false).Run();
                return isIntact ? block.Meta : null;
            }
            finally
            {
                block.Release();
            }
        }
        catch (CorruptionException)
        {
            return null;
        }
    }

    private bool TryRepairInPlace(BlockId id)
    {
        try
        {
            return _blocks.TryRepair(id, corruption => report($"{corruption.Message}."));
        }
        catch (IOException error)
        {
            report($"Cannot write the reconstructed data of block {id} in place ({error.Message}).");
            return false;
        }
    }

    private bool TryRebuildParity(BlockMeta meta)
    {
        if (!_blocks.TryRewriteParity(meta))
        {
            return false;
        }

        report($"The {BlockNames.Parity} of block {meta.Id} was corrupt and has been rebuilt.");
        return true;
    }

    // The copy is a single-block compaction that skips corrupt chunks, so it keeps the block's position in the write order.
    private Block? CopyIntact(Block block, CancellationToken cancellationToken)
    {
        var job = new CompactionJob([block.Meta], [block.Meta.Range], block.Meta.Level) { RolledUp = block.Meta.RolledUp };
        using var compactor = new BlockCompactor(job, [block], new SampleMasks([]), block.Meta.DeletionsThrough, _blocks)
        {
            Missing = new MissingChunks(new ReadingNotes()),
        };
        while (compactor.Advance(cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return compactor.TakeOutputs().SingleOrDefault();
    }

    private void Replace(BlockId corrupt, BlockId? salvaged, Manifest manifest)
    {
        StateFiles.RequireResync();
        var edit = new ManifestEdit { Removed = [corrupt], Added = salvaged is { } id ? [id] : [] };
        _blocks.Pending.Unmark(edit.Removed); // a crash may have left the marker, and startup would then delete the block
        manifest.Append(edit);
        _blocks.Pending.Unmark(edit.Added);
        string path = Path.Combine(directory.Blocks, corrupt.ToString());
        if (!_files.DirectoryExists(path))
        {
            _files.CreateDirectory(Path.Combine(directory.Quarantine, corrupt.ToString())); // so that tsdb backup --keep spares the backups that have it
            report($"If {path} turns up again, as with a volume that was not mounted, restore it with tsdb repair --unquarantine {corrupt}.");
            return;
        }

        string quarantinePath = Path.Combine(directory.Quarantine, corrupt.ToString());
        _files.CreateDirectory(directory.Quarantine);
        try
        {
            _files.SyncDirectory(directory.Path);
            _files.Move(path, quarantinePath);
        }
        catch (IOException error)
        {
            report($"The corrupt block is no longer live, but cannot be moved yet: {error.Message} The next startup moves it to {quarantinePath}.");
            return;
        }

        _files.SyncDirectory(directory.Quarantine);
        _files.SyncDirectory(directory.Blocks);
        report($"The corrupt block was moved to {quarantinePath}.");
    }
}
