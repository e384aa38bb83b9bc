using System.Globalization;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Recovery;

/// <summary>Tells a volume that is not mounted from lost files. Writes beneath its mount point would vanish when it returns.</summary>
/// <remarks>Empty files such as <c>MOUNTED-blocks</c> record the last start's volumes (docs/formats/state-files.md#state-files).</remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory, which may be in use or not exist.</param>
internal sealed class SeparateVolumes(IFileSystem files, DataDirectory directory)
{
    // Without a block, only this file tells a copy of the volume's content from an empty mount point.
    private string BlocksLabel => Path.Combine(directory.Blocks, "VOLUME");

    // 0.5.0 recorded the volume without labeling it.
    private string LabelMarker => MarkerOf(BlocksLabel);

    /// <summary>Checks that the volumes of the last start are mounted, or that their data was moved into the data directory. Changes nothing.</summary>
    /// <exception cref="DataFolderException">A volume is missing.</exception>
    public void RequireMounted()
    {
        foreach ((string path, Func<bool> hasItsData) in Candidates())
        {
            if (files.FileExists(path))
            {
                throw new DataFolderException(directory.Path, $"{path} is not a directory. If it is a symbolic link, mount the volume of its target.");
            }

            string marker = MarkerOf(path);
            if (files.FileExists(marker) && !IsSeparate(path) && !hasItsData())
            {
                throw new DataFolderException(
                    directory.Path,
                    $"{path} was a separate volume, which is not mounted now. Mount it. If it is lost, mount a new one, or delete {marker}.");
            }
        }
    }

    /// <summary>Records the present volumes. The caller must hold the directory lock.</summary>
    public void Record()
    {
        try
        {
            foreach ((string path, _) in Candidates())
            {
                SetMarker(MarkerOf(path), IsSeparate(path));
            }

            // In this order, a crash never leaves the marker of a label that is missing.
            bool isLabeled = IsSeparate(directory.Blocks);
            string[] markers = isLabeled ? [BlocksLabel, LabelMarker] : [LabelMarker, BlocksLabel];
            foreach (string marker in markers)
            {
                SetMarker(marker, isLabeled);
            }
        }
        catch (IOException failure) when (files.IsDiskFull(failure))
        {
            // A full disk must not prevent the start. The next one records the change.
        }
    }

    // The directories that may be volumes. Some data is not enough for one: a mount often hides the outdated files that were copied to the volume.
    private IEnumerable<(string Path, Func<bool> HasItsData)> Candidates()
    {
        IEnumerable<string> names = files.ListOrEmpty(directory.Wal).Where(DataDirectory.IsWalShard);
        int[] shards = [.. names.Select(name => int.Parse(name, CultureInfo.InvariantCulture))];
        yield return (directory.Wal, () => shards.Length > 0 && shards.All(HasLastSegment));
        foreach (int shard in shards)
        {
            yield return (directory.WalOf(shard), () => WalSegmentName.List(files, directory.WalOf(shard)).Count > 0 && HasLastSegment(shard));
        }

        yield return (directory.Blocks, HasListedBlocks);
        if (files.DirectoryExists(directory.Cluster) || files.FileExists(MarkerOf(directory.Cluster)))
        {
            yield return (directory.Cluster, HasNodeFiles);
        }
    }

    private string MarkerOf(string path) =>
        Path.Combine(directory.Path, $"MOUNTED-{Path.GetRelativePath(directory.Path, path).Replace(Path.DirectorySeparatorChar, '-')}");

    private bool IsSeparate(string path) => files.IsMountPoint(path) || files.AreOnDifferentVolumes(path, Path.GetDirectoryName(path)!);

    private bool HasLastSegment(int shard)
    {
        long last = CheckFile.TryRead(files, directory.WalEndOf(shard))?.Id ?? 0;
        long firstNeeded = Math.Max(1, TryReadManifest()?.FirstSegmentOf(shard) ?? 0);
        return last < firstNeeded || files.FileExists(WalSegmentName.PathOf(directory.WalOf(shard), last));
    }

    private bool HasListedBlocks()
    {
        if (TryReadManifest() is not { } state)
        {
            return BlockDirectories.List(files, directory).Any();
        }

        if (state.Blocks.IsEmpty)
        {
            return files.FileExists(BlocksLabel) || !files.FileExists(LabelMarker);
        }

        return state.Blocks.All(id => files.DirectoryExists(Path.Combine(directory.Blocks, id.ToString())));
    }

    private bool HasNodeFiles() => StateFileTable.Role.ExistsIn(files, directory.Path) || StateFileTable.Left.ExistsIn(files, directory.Path);

    // A truncated MANIFEST is readable, but may list no blocks although there are some.
    private ManifestState? TryReadManifest()
    {
        bool isIntact = new StateFileVerifier(files, directory.Path).FindDamage(file => file.Name == ManifestFile.Name).Count == 0;
        return isIntact ? Manifest.TryRead(files, directory.Path) : null;
    }

    private void SetMarker(string marker, bool isSeparate)
    {
        if (isSeparate == files.FileExists(marker))
        {
            return;
        }

        if (isSeparate)
        {
            files.CreateFile(marker).Dispose();
        }
        else
        {
            files.DeleteFile(marker);
        }

        files.SyncDirectory(Path.GetDirectoryName(marker)!);
    }
}
