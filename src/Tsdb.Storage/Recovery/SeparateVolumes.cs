using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Recovery;

/// <summary>Tells a volume that is not mounted from lost files. Writes beneath its mount point would vanish when it returns.</summary>
/// <remarks>The empty files <c>MOUNTED-wal</c> and <c>MOUNTED-blocks</c> record the last start's volumes (docs/formats.md#state-files).</remarks>
internal static class SeparateVolumes
{
    /// <summary>Checks that the volumes of the last start are there, or that their data is, and records those of this start.</summary>
    /// <exception cref="DataFolderException">A volume is missing.</exception>
    public static void Require(IFileSystem files, DataDirectory directory, bool hasBlocks)
    {
        Require(files, directory, directory.Wal, names => names.Any(DataDirectory.IsWalShard));
        Require(files, directory, directory.Blocks, names => !hasBlocks || names.Any(BlockNames.IsBlock));
    }

    private static void Require(IFileSystem files, DataDirectory directory, string path, Func<IReadOnlyList<string>, bool> hasItsData)
    {
        if (files.FileExists(path))
        {
            throw new DataFolderException(directory.Path, $"{path} is not a directory. If it is a symbolic link, mount the volume of its target.");
        }

        string marker = Path.Combine(directory.Path, $"MOUNTED-{Path.GetFileName(path)}");
        bool isSeparate = files.IsMountPoint(path) || files.AreOnDifferentVolumes(path, directory.Path);
        if (isSeparate == files.FileExists(marker))
        {
            return;
        }

        if (!isSeparate && !hasItsData(files.ListOrEmpty(path)))
        {
            throw new DataFolderException(
                directory.Path, $"{path} was a separate volume, which is not mounted now. Mount it. If it is lost, mount a new one, or delete {marker}.");
        }

        try
        {
            if (isSeparate)
            {
                files.CreateFile(marker).Dispose();
            }
            else
            {
                files.DeleteFile(marker);
            }

            files.SyncDirectory(directory.Path);
        }
        catch (IOException failure) when (files.IsDiskFull(failure))
        {
            // A full disk must not prevent the start. The next one records the change.
        }
    }
}
