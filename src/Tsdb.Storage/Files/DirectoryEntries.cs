using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>Operations on entries that may be files, directories or mount points.</summary>
internal static class DirectoryEntries
{
    /// <summary>Lists a directory that may not exist.</summary>
    public static IReadOnlyList<string> ListOrEmpty(this IFileSystem files, string directory) => files.DirectoryExists(directory) ? files.List(directory) : [];

    /// <summary>Deletes a file, or a directory with its contents.</summary>
    public static void DeleteEntry(this IFileSystem files, string path)
    {
        if (files.DirectoryExists(path))
        {
            files.DeleteDirectory(path);
        }
        else
        {
            files.DeleteFile(path);
        }
    }

    /// <summary>Returns the size of a file, or of all files below a directory.</summary>
    public static long SizeOf(this IFileSystem files, string path)
    {
        if (files.DirectoryExists(path))
        {
            return files.List(path).Sum(name => files.SizeOf(Path.Combine(path, name)));
        }

        using IReadableFile file = files.OpenForReading(path);
        return file.LengthBytes;
    }

    /// <summary>Returns true if two directories exist, and are known to be on different file systems.</summary>
    public static bool AreOnDifferentVolumes(this IFileSystem files, string first, string second) =>
        files.DirectoryExists(first) && files.DirectoryExists(second) && files.MountOf(first) != files.MountOf(second);
}
