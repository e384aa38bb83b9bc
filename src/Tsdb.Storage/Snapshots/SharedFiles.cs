using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Snapshots;

/// <summary>
/// Gives a snapshot the files of its data folder: as further names of the same files, or as copies where the disk has one name a file. Copies are synced.
/// </summary>
/// <param name="files">The disk.</param>
/// <param name="cancellationToken">Gives up copying.</param>
internal sealed class SharedFiles(IFileSystem files, CancellationToken cancellationToken)
{
    private const int CopiedAtOnce = 1 << 20;

    private byte[]? _buffer;

    /// <summary>Shares a file that never changes again.</summary>
    public void Share(string path, string newPath)
    {
        if (!files.TryLink(path, newPath))
        {
            Copy(path, newPath);
        }
    }

    /// <summary>Copies the whole records of a file that may be growing; does nothing when there is none.</summary>
    /// <remarks>Of a damaged one it copies everything, so that whoever opens the copy is told.</remarks>
    public void CopyRecords(string path, string newPath)
    {
        if (!files.FileExists(path))
        {
            return;
        }

        byte[] bytes = files.ReadWhole(path);
        int wholeLength = RecordFormat.WholeLength(bytes);
        bool isDamaged = RecordFormat.FindRecord(bytes, wholeLength + 1) is not null || bytes.AsSpan(wholeLength).Contains(DamagedFiles.Unreadable);
        using IWritableFile copy = files.CreateFile(newPath);
        copy.Write(0, bytes.AsSpan(0, isDamaged ? bytes.Length : wholeLength));
        copy.Sync();
    }

    /// <summary>Copies the access tokens, if there are any: a server on the snapshot then requires them, too.</summary>
    public void CopyTokens(DataFolder folder, DataFolder snapshot)
    {
        string path = Path.Combine(folder.Path, FolderContent.TokensName);
        if (files.FileExists(path))
        {
            Copy(path, Path.Combine(snapshot.Path, FolderContent.TokensName));
        }
    }

    // What cannot be read is damaged in the copy, too: as for a file that both share, whoever opens the snapshot is told.
    private void Copy(string path, string newPath)
    {
        _buffer ??= new byte[CopiedAtOnce];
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
