using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;

namespace Tsdb.Storage.Recovery;

/// <summary>Keeps the data directory of a Prometheus server untouched, so that its owner can go back to it.</summary>
internal static class PrometheusDirectory
{
    private const int BlockNameLength = 26; // a ULID
    private const int SegmentNameLength = 8;

    /// <summary>Checks a directory without modifying it. Call it before the first file is created there.</summary>
    /// <exception cref="DataFolderException">It has blocks or a WAL of Prometheus. The message has the command that imports them.</exception>
    public static void Reject(IFileSystem files, string directory)
    {
        if (files.FileExists(Path.Combine(directory, ManifestFile.Name)) || !HasData(files, directory))
        {
            return;
        }

        string source = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        string target = Quote(source + "-tsdb");
        throw new DataFolderException(
            directory,
            $"{source} has the data of Prometheus, and is left unchanged. Import it into another directory, as the user that runs the server, and then add "
            + $"--data-dir {target} to the server's flags:{Environment.NewLine}  tsdb import-prometheus {Quote(source)} --data-dir {target}");
    }

    private static bool HasData(IFileSystem files, string directory)
    {
        return List(directory).Any(name => name.Length == BlockNameLength && files.FileExists(Path.Combine(directory, name, "meta.json")))
            || List(new DataDirectory(directory).Wal).Any(name =>
                (name.Length == SegmentNameLength && name.All(char.IsAsciiDigit)) || name.StartsWith("checkpoint.", StringComparison.Ordinal));

        IReadOnlyList<string> List(string path) => files.DirectoryExists(path) ? files.List(path) : [];
    }

    private static string Quote(string path) => path.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '.' or '-' or '_') ? path
        : OperatingSystem.IsWindows() ? $"\"{path}\""
        : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
