using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Storage.Snapshots;

/// <summary>Adds the files of a data directory to a snapshot as hard links, or as fsynced copies if the file system has no hard links.</summary>
/// <param name="files">The file system.</param>
/// <param name="cancellationToken">Cancels copying.</param>
internal sealed class SharedFiles(IFileSystem files, CancellationToken cancellationToken)
{
    private const int CopyBufferBytes = 1 << 20;

    private byte[]? _buffer;

    /// <summary>Links or copies an immutable file.</summary>
    public void Share(string path, string newPath)
    {
        if (!files.TryLink(path, newPath))
        {
            Copy(path, newPath);
        }
    }

    /// <summary>Copies the state files, except the MANIFEST, and gives the snapshot its inventory.</summary>
    /// <remarks>Damage is copied too, and a missing file stays listed, so that the snapshot reports what its source would.</remarks>
    public void CopyStateFiles(DataDirectory directory, DataDirectory snapshot)
    {
        Inventory? inventory = InventoryFiles.TryRead(files, directory.Path); // first: it lists only files that exist by now
        foreach (StateFile file in StateFileTable.All.Where(file => file.IsCopied && !IsWrittenSeparately(file.Name)))
        {
            if (file.Read(files, directory.Path) is ({ } bytes, var check))
            {
                files.WriteSynced(file.PathIn(snapshot.Path), file.IsLog ? WithoutTornEnd(bytes) : ForSnapshot(file, bytes));
                if (check is not null)
                {
                    CheckFile.Write(files, file.PathIn(snapshot.Path), check.Value);
                }
            }
        }

        if (inventory is not null)
        {
            inventory = inventory.Until(InventoryFiles.TryRead(files, directory.Path));
            InventoryFiles.Write(files, snapshot.Path, StateFileTable.ForCopy(inventory).Only(name => name != ShardsFile.Name).Encode());
        }
    }

    private static bool IsWrittenSeparately(string name) => name is ManifestFile.Name or ShardsFile.Name or InventoryFiles.Name or InventoryFiles.CopyName;

    private static byte[] ForSnapshot(StateFile file, byte[] bytes)
    {
        try
        {
            return file.ForSnapshot?.Invoke(bytes, file.Name) ?? bytes;
        }
        catch (CorruptionException)
        {
            return bytes;
        }
    }

    private static ReadOnlySpan<byte> WithoutTornEnd(byte[] log)
    {
        int wholeLength = RecordFormat.ValidLength(log);
        bool isCorrupt = RecordFormat.FindRecord(log, wholeLength + 1) is not null || log.AsSpan(wholeLength).Contains(DamagedFiles.Unreadable);
        return log.AsSpan(0, isCorrupt ? log.Length : wholeLength);
    }

    // Unreadable ranges become corrupt ranges in the copy, so that opening the snapshot reports them, as it would for a hard link.
    private void Copy(string path, string newPath)
    {
        _buffer ??= new byte[CopyBufferBytes];
        using IReadableFile source = files.OpenForReading(path);
        using IWritableFile copy = files.CreateFile(newPath);
        for (int read; (read = source.ReadAround(copy.LengthBytes, _buffer)) > 0;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            copy.Write(copy.LengthBytes, _buffer.AsSpan(0, read));
        }

        copy.Sync();
    }
}
