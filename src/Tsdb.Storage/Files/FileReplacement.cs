using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>Atomically replaces small files.</summary>
internal static class FileReplacement
{
    /// <summary>Atomically replaces a file's content. The new content is durable on return; a crash leaves either the old or the new content.</summary>
    public static void Replace(this IFileSystem files, string path, ReadOnlySpan<byte> content)
    {
        string unfinished = path + ".tmp";
        files.DeleteFile(unfinished);
        using (IWritableFile file = files.CreateFile(unfinished))
        {
            file.Write(0, content);
            file.Sync();
        }

        files.Rename(unfinished, path);
        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
