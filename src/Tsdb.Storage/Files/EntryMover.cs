using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>Moves files and directories, also between file systems.</summary>
internal static class EntryMover
{
    private const int BufferBytes = 64 << 10;

    /// <summary>Renames an entry, or else copies a directory. That is not atomic, but loses nothing, and resumes when it is repeated.</summary>
    public static void Move(this IFileSystem files, string from, string to)
    {
        try
        {
            files.Rename(from, to);
        }
        catch (IOException) when (files.DirectoryExists(from))
        {
            CopyTree(files, from, to);
            files.SyncDirectory(Path.GetDirectoryName(to)!);
            files.DeleteDirectory(from);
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
        while (source.Read(offset, buffer) is > 0 and int count)
        {
            copy.Write(offset, buffer.AsSpan(0, count));
            offset += count;
        }

        copy.Sync();
    }
}
