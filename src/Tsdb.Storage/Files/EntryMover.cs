using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>Moves files and directories, also between file systems.</summary>
internal static class EntryMover
{
    private const int BufferBytes = 64 << 10;
    private const int OtherDevice = 18; // EXDEV
    private const int WindowsOtherDevice = unchecked((int)0x80070011);

    /// <summary>Renames an entry, or else copies a directory. That is not atomic, but loses nothing, and resumes when it is repeated.</summary>
    public static void Move(this IFileSystem files, string from, string to)
    {
        try
        {
            files.Rename(from, to);
        }
        catch (IOException failure) when (files.DirectoryExists(from) && (failure.HResult is OtherDevice or WindowsOtherDevice || files.DirectoryExists(to)))
        {
            CopyOrDiscard(files, from, to);
            files.SyncDirectory(Path.GetDirectoryName(to)!);
            files.DeleteDirectory(from);
        }
    }

    private static void CopyOrDiscard(IFileSystem files, string from, string to)
    {
        bool isResumed = files.DirectoryExists(to); // then it may have the only copy of a file
        try
        {
            CopyTree(files, from, to);
        }
        catch (IOException) when (!isResumed)
        {
            files.DeleteDirectory(to); // it may have filled the disk
            throw;
        }
    }

    private static void CopyTree(IFileSystem files, string from, string to)
    {
        if (!files.DirectoryExists(from))
        {
            CopyFile(files, from, to);
            return;
        }

        files.CreateDirectory(to);
        foreach (string name in files.List(from))
        {
            CopyTree(files, Path.Combine(from, name), Path.Combine(to, name));
        }

        files.SyncDirectory(to);
    }

    private static void CopyFile(IFileSystem files, string from, string to)
    {
        files.DeleteFile(to);
        using IReadableFile source = files.OpenForReading(from);
        using IWritableFile copy = files.CreateFile(to);
        byte[] buffer = new byte[BufferBytes];
        long offset = 0;
        while (source.ReadAround(offset, buffer) is > 0 and int count)
        {
            copy.Write(offset, buffer.AsSpan(0, count));
            offset += count;
        }

        copy.Sync();
    }
}
