using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>Atomically replaces small files.</summary>
internal static class FileReplacement
{
    /// <summary>Atomically replaces a file's content. The new content is durable on return; a crash leaves either the old or the new content.</summary>
    public static void Replace(this IFileSystem files, string path, ReadOnlySpan<byte> content)
    {
        string unfinished = path + ".tmp";
        files.WriteSynced(unfinished, content);
        files.Rename(unfinished, path);
        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>Creates a file in place of any other, and fsyncs its content but not its name.</summary>
    public static void WriteSynced(this IFileSystem files, string path, ReadOnlySpan<byte> content)
    {
        files.DeleteFile(path);
        using IWritableFile file = files.CreateFile(path);
        file.Write(0, content);
        file.Sync();
    }

    /// <summary>Makes the name of a new directory durable, and those of its ancestors, which may be new too.</summary>
    public static void SyncAncestors(this IFileSystem files, string directory)
    {
        try
        {
            for (string? parent = Path.GetDirectoryName(directory); parent is { Length: > 0 }; parent = Path.GetDirectoryName(parent))
            {
                files.SyncDirectory(parent);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Above the directories that this process can have created, some are unreadable or on a read-only file system.
        }
    }

    /// <summary>Reads a UTF-8 file; null if it does not exist.</summary>
    public static string? TryReadText(this IFileSystem files, string path)
    {
        if (!files.FileExists(path))
        {
            return null;
        }

        using IReadableFile file = files.OpenForReading(path);
        byte[] bytes = new byte[file.LengthBytes];
        return System.Text.Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes));
    }

    /// <summary>Reads a file that another thread or process may replace or delete; null if it does not exist.</summary>
    public static byte[]? TryReadWhole(this IFileSystem files, string path)
    {
        try
        {
            return files.FileExists(path) ? files.ReadWhole(path) : null;
        }
        catch (IOException gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
