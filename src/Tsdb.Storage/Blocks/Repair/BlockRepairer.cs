using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Repair;

/// <summary>Writes the parity of published blocks, and uses it to restore lost or corrupt pages (see <see cref="ParityFile"/>).</summary>
internal static class BlockRepairer
{
    /// <summary>Writes the parity of a block whose files are complete. I/O errors are ignored, and leave the block without parity.</summary>
    public static void WriteParity(IFileSystem files, string directory, BlockMeta meta)
    {
        string path = Path.Combine(directory, BlockNames.Parity);
        try
        {
            var parity = ParityFile.Of(meta.Tier is null ? meta.Chunks.LengthBytes : 0, meta.Index.LengthBytes, BlockMetaFile.Encode(meta).Length);
            parity.Build(files, directory);
            using (IWritableFile file = files.CreateFile(path))
            {
                file.Write(0, parity.Encode());
                file.Sync();
            }

            files.SyncDirectory(directory);
        }
        catch (IOException)
        {
            TryDelete(files, path);
        }
    }

    /// <summary>Rewrites the parity of an intact block if the parity file is corrupt.</summary>
    /// <returns>False if the parity file is intact or absent.</returns>
    public static bool TryRewriteParity(IFileSystem files, string directory, BlockMeta meta)
    {
        if (FindParityCorruption(files, directory) is null)
        {
            return false;
        }

        ReplaceParity(files, directory, meta);
        return true;
    }

    /// <summary>Writes the parity of an intact block if the file is corrupt or absent, as in blocks of release 0.1.0.</summary>
    public static void EnsureParity(IFileSystem files, string directory, BlockMeta meta)
    {
        if (!TryRewriteParity(files, directory, meta) && !files.FileExists(Path.Combine(directory, BlockNames.Parity)))
        {
            WriteParity(files, directory, meta);
        }
    }

    /// <summary>Like <see cref="WriteParity"/>, for a block that may have a parity file.</summary>
    public static void ReplaceParity(IFileSystem files, string directory, BlockMeta meta)
    {
        TryDelete(files, Path.Combine(directory, BlockNames.Parity));
        WriteParity(files, directory, meta);
    }

    /// <summary>Returns the corruption in a block's parity file; null if the file is intact or absent.</summary>
    public static CorruptionException? FindParityCorruption(IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, BlockNames.Parity);
        return files.FileExists(path) && ParityFile.TryDecode(files.ReadWhole(path)) is null
            ? new CorruptionException(path, 0, "its checksum does not match, so it cannot be used to repair the block")
            : null;
    }

    /// <summary>Restores the recoverable pages of a block in place. The caller must hold the data directory's lock.</summary>
    /// <returns>The corruption that was repaired.</returns>
    /// <exception cref="IOException">An I/O error occurred; each corrupt page is either restored or still corrupt.</exception>
    public static IReadOnlyList<CorruptionException> Repair(IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, BlockNames.Parity);
        if (!files.FileExists(path) || ParityFile.TryDecode(files.ReadWhole(path)) is not { } parity)
        {
            return [];
        }

        var corrupt = new List<int>();
        parity.Visit(files, directory, (page, bytes) =>
        {
            if (Castagnoli.Compute(bytes) == parity.Checksums[page])
            {
                parity.Add(page, bytes);
            }
            else
            {
                corrupt.Add(page);
            }
        });

        // XORing all intact pages out of a group's parity leaves the corrupt page, if the group has only one.
        int[] restored = [.. corrupt.Where(page => Castagnoli.Compute(parity.ParityOf(page)) == parity.Checksums[page])];
        return [.. restored.Select(page => Restore(files, directory, parity, page))];
    }

    private static CorruptionException Restore(IFileSystem files, string directory, ParityFile parity, int page)
    {
        long offsetBytes = (long)page * ParityFile.PageBytes;
        int covered = 0;
        while (offsetBytes >= parity.LengthsBytes[covered])
        {
            offsetBytes -= (parity.LengthsBytes[covered] + ParityFile.PageBytes - 1) / ParityFile.PageBytes * ParityFile.PageBytes;
            covered++;
        }

        // Write a full page even at the end of the file, and truncate afterwards: a partial write would make the OS read the corrupt page.
        string path = Path.Combine(directory, ParityFile.Covered[covered]);
        using IWritableFile file = files.OpenForWriting(path);
        file.Write(offsetBytes, parity.ParityOf(page));
        if (file.LengthBytes > parity.LengthsBytes[covered])
        {
            file.SetLength(parity.LengthsBytes[covered]);
        }

        file.Sync();
        return new CorruptionException(
            path, offsetBytes, $"up to {ParityFile.PageBytes} bytes were lost or corrupt, and were restored from {BlockNames.Parity}");
    }

    private static void TryDelete(IFileSystem files, string path)
    {
        try
        {
            files.DeleteFile(path);
        }
        catch (IOException)
        {
            // A partial file fails its checksum, so it is never used as parity.
        }
    }
}
