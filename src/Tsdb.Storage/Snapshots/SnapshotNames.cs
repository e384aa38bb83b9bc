using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Snapshots;

/// <summary>Snapshot names in the <c>snapshots</c> directory: the creation time and 16 random hex digits, as in Prometheus.</summary>
internal static partial class SnapshotNames
{
    /// <summary>Matches the result of <see cref="Of"/>.</summary>
    public const string Pattern = "[0-9]{8}T[0-9]{6}Z-[0-9a-f]+";

    private const string TemporaryPrefix = "tmp-";

    /// <summary>Builds a name from a time and the random bits of a block id.</summary>
    public static string Of(BlockId id, DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-{(ulong)id.Value:x16}");

    /// <summary>The name of an incomplete snapshot.</summary>
    public static string TemporaryOf(string name) => TemporaryPrefix + name;

    /// <summary>Deletes unfinished snapshots left by a crash, and logs those that cannot be deleted.</summary>
    public static void DeleteUnfinished(IFileSystem files, DataDirectory directory, ILogger log)
    {
        if (!files.DirectoryExists(directory.Snapshots))
        {
            return;
        }

        foreach (string name in files.List(directory.Snapshots).Where(name => Unfinished().IsMatch(name)))
        {
            string path = Path.Combine(directory.Snapshots, name);
            try
            {
                files.DeleteDirectory(path);
            }
            catch (IOException error)
            {
                StorageLog.OrphanNotRemoved(log, path, error.Message);
            }
        }
    }

    [GeneratedRegex($"^{TemporaryPrefix}{Pattern}$")]
    private static partial Regex Unfinished();
}
