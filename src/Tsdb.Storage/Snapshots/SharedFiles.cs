using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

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

    /// <summary>Copies the complete records of a file that may be growing. Does nothing if the file is missing.</summary>
    /// <remarks>A corrupt file is copied in full, so that opening the copy reports the corruption.</remarks>
    public void CopyRecords(string path, string newPath)
    {
        if (!files.FileExists(path))
        {
            return;
        }

        byte[] bytes = files.ReadWhole(path);
        int wholeLength = RecordFormat.ValidLength(bytes);
        bool isCorrupt = RecordFormat.FindRecord(bytes, wholeLength + 1) is not null || bytes.AsSpan(wholeLength).Contains(DamagedFiles.Unreadable);
        using IWritableFile copy = files.CreateFile(newPath);
        copy.Write(0, bytes.AsSpan(0, isCorrupt ? bytes.Length : wholeLength));
        copy.Sync();
    }

    /// <summary>Copies the access tokens, if any, so that a server started on the snapshot requires them too.</summary>
    public void CopyTokens(DataDirectory directory, DataDirectory snapshot)
    {
        string path = Path.Combine(directory.Path, DirectoryContent.TokensName);
        if (files.FileExists(path))
        {
            Copy(path, Path.Combine(snapshot.Path, DirectoryContent.TokensName));
        }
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
