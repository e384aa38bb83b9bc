using System.Globalization;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Tool.Inspecting;

/// <summary>A shard's WAL, or one of its segments.</summary>
/// <param name="Directory">The directory of the segments.</param>
/// <param name="Segments">The segments there, ascending; not empty.</param>
/// <param name="Only">The one segment to show; null for all.</param>
internal sealed record WalLocation(string Directory, IReadOnlyList<long> Segments, long? Only = null)
{
    private const int ShardDigits = 4;

    /// <summary>The shard, from the directory name; null if the WAL was copied to a directory with another name.</summary>
    public int? Shard => ShardOf(Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(Directory))));

    /// <summary>Finds the WALs at a path: a data directory, its WAL directory, a shard's directory, or a segment.</summary>
    /// <exception cref="DataFolderException">There are none.</exception>
    public static IReadOnlyList<WalLocation> Find(IFileSystem files, string path)
    {
        WalLocation[] found = [.. files.FileExists(path) ? OfFile(files, path) : OfDirectory(files, path)];
        return found.Length > 0
            ? found
            : throw new DataFolderException(path, $"{path} is not a WAL segment or a directory of segments: segment names are 10 digits plus \".log\".");
    }

    private static IEnumerable<WalLocation> OfFile(IFileSystem files, string path)
    {
        string directory = Path.GetDirectoryName(Path.GetFullPath(path))!;
        List<long> segments = WalSegmentName.List(files, directory);
        string name = Path.GetFileName(path);
        return segments.Where(number => Path.GetFileName(WalSegmentName.PathOf(directory, number)) == name)
            .Select(number => new WalLocation(directory, segments, number));
    }

    private static IEnumerable<WalLocation> OfDirectory(IFileSystem files, string path)
    {
        if (WalSegmentName.List(files, path) is { Count: > 0 } segments)
        {
            return [new WalLocation(path, segments)];
        }

        string walRoot = files.DirectoryExists(new DataDirectory(path).Wal) ? new DataDirectory(path).Wal : path;
        return from name in files.DirectoryExists(walRoot) ? files.List(walRoot) : []
               where ShardOf(name) is not null
               let directory = Path.Combine(walRoot, name)
               let found = WalSegmentName.List(files, directory)
               where found.Count > 0
               select new WalLocation(directory, found);
    }

    private static int? ShardOf(string name) =>
        name.Length == ShardDigits && int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int shard) ? shard : null;
}
