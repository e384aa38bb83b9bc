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

namespace Tsdb.Tool.Repairing;

/// <summary>
/// Repairs a data directory offline: copies the intact chunks of each corrupt block to a new block, and moves the old one to <c>quarantine/</c>.
/// </summary>
/// <remarks>Safe to interrupt: one MANIFEST edit adds the new block and removes the old one. Used once, by one thread.</remarks>
/// <param name="folder">The data directory.</param>
/// <param name="services">The file system, clock and random source.</param>
/// <param name="report">Receives a message for each action.</param>
/// <param name="allowsUnlocked">As <see cref="StorageOptions.AllowUnlockedFolder"/>.</param>
internal sealed class DataDirectoryRepairer(DataDirectory folder, StorageServices services, Action<string> report, bool allowsUnlocked = false)
{
    private readonly IFileSystem _files = services.Files;
    private readonly BlockFiles _blocks = new(folder, services.Files, services.Time, services.Random, NullLogger.Instance);

    /// <summary>Repairs all corrupt blocks.</summary>
    /// <returns>The number of repaired blocks.</returns>
    /// <exception cref="DataFolderException">It is not a data directory, or it is in use.</exception>
    public int Repair(CancellationToken cancellationToken)
    {
        if (Manifest.ReadBytes(_files, folder.Path) is null && !ManifestRebuild.HasData(_files, folder))
        {
            throw new DataFolderException(folder.Path, $"{folder.Path} is not a data directory.");
        }

        using LockedDirectory folderLock = DirectoryLock.TryAcquire(_files, folder, allowsUnlocked, NullLogger.Instance)
            ?? throw new DataFolderException(folder.Path, $"The data directory {folder.Path} is in use by another process: stop it first.");
        using Manifest manifest = ManifestRecovery.Open(_files, folder, NullLogger.Instance, out ManifestRebuild? rebuild);
        if (rebuild is not null)
        {
            report("The MANIFEST was corrupt and has been rebuilt from the blocks and the WAL.");
        }

        int repaired = 0;
        foreach (BlockId id in manifest.State.Blocks)
        {
            cancellationToken.ThrowIfCancellationRequested();
            repaired += TryRepair(id, manifest, cancellationToken) ? 1 : 0;
        }

        return repaired;
    }

    private bool TryRepair(BlockId id, Manifest manifest, CancellationToken cancellationToken)
    {
        if (FindIntact(id) is { } whole)
        {
            return RenewParity(whole);
        }

        bool isMended = TryRepairInPlace(id);
        bool isDescribedAnew = _blocks.TryReadMeta(id) is null && _blocks.TryRestoreMeta(id);
        if (isDescribedAnew)
        {
            report($"The {BlockNames.Meta} of block {id} was corrupt and has been rebuilt from the block's index.");
        }

        var damages = new List<CorruptionException>();
        Block block;
        try
        {
            block = _blocks.OpenCorrupt(id, damages.Add);
        }
        catch (CorruptionException damage)
        {
            string loss = new ExcludedBlock(id, _blocks.TryReadMeta(id), damage).Loss;
            report($"{damage.Message}. The entire block is unreadable. Lost: {loss} is corrupt.");
            Replace(id, null, manifest);
            return true;
        }

        Block? mended = null;
        try
        {
            new BlockScrubber(block, damages.Add).Run();
            if (damages.Count == 0)
            {
                return RenewParity(block.Meta) || isDescribedAnew || isMended;
            }

            mended = CopyIntact(block, cancellationToken);
            damages.ForEach(damage => report(damage.Message));
            long lost = block.Meta.SampleCount - (mended?.Meta.SampleCount ?? 0);
            string rest = mended is null ? "" : $"; the rest were copied to block {mended.Meta.Id}";
            report($"Block {id}: {lost} of {block.Meta.SampleCount} samples are lost{rest}.");
        }
        finally
        {
            mended?.Release();
            block.Release();
        }

        Replace(id, mended?.Meta.Id, manifest);
        return true;
    }

    // Returns the block's metadata, or null if the block is corrupt.
    private BlockMeta? FindIntact(BlockId id)
    {
        try
        {
            Block block = _blocks.Open(id);
            try
            {
                bool isWhole = true;
                new BlockScrubber(block, _ => isWhole = false).Run();
                return isWhole ? block.Meta : null;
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
            return _blocks.TryRepair(id, damage => report($"{damage.Message}."));
        }
        catch (IOException refused)
        {
            report($"Cannot write the reconstructed data of block {id} in place ({refused.Message}).");
            return false;
        }
    }

    private bool RenewParity(BlockMeta meta)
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
        using var merger = new BlockCompactor(job, [block], new SampleMasks([]), block.Meta.DeletionsThrough, _blocks)
        {
            Missing = new MissingChunks(new ReadingNotes()),
        };
        while (merger.Advance())
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return merger.TakeOutputs().SingleOrDefault();
    }

    private void Replace(BlockId damaged, BlockId? mended, Manifest manifest)
    {
        manifest.Append(new ManifestEdit { Removed = [damaged], Added = mended is { } id ? [id] : [] });
        string path = Path.Combine(folder.Blocks, damaged.ToString());
        if (!_files.DirectoryExists(path))
        {
            return;
        }

        string kept = Path.Combine(folder.Quarantine, damaged.ToString());
        _files.CreateDirectory(folder.Quarantine);
        try
        {
            _files.Rename(path, kept);
        }
        catch (IOException error)
        {
            report($"The corrupt block is no longer live, but cannot be moved yet: {error.Message} The next startup moves it to {kept}.");
            return;
        }

        _files.SyncDirectory(folder.Quarantine);
        _files.SyncDirectory(folder.Blocks);
        report($"The corrupt block was moved to {kept}.");
    }
}
