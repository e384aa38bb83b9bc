using System.Globalization;
using Tsdb.Model.Objects;

namespace Tsdb.Tool.Backups;

/// <summary>The list of a backup's files. It is written last, so everything that it references exists.</summary>
/// <param name="Name">The backup's name, which starts with its start time and sorts by it.</param>
/// <param name="Files">Its files; the MANIFEST is the last.</param>
internal sealed record BackupCatalog(string Name, IReadOnlyList<BackupFile> Files)
{
    /// <summary>The directory of the catalogs in a store.</summary>
    public const string Directory = "backups";

    /// <summary>The directory of the parts in a store.</summary>
    public const string PartsDirectory = "parts";

    private const string Extension = ".json";
    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";

    /// <summary>What was backed up; null up to release 0.3.0.</summary>
    public BackupOrigin? Origin { get; init; }

    /// <summary>True if the data directory was corrupt.</summary>
    public bool HasCorruption { get; init; }

    /// <summary>The parts of all files.</summary>
    public IEnumerable<string> Parts => Files.SelectMany(file => file.Parts);

    /// <summary>Bytes of all files.</summary>
    public long LengthBytes => Files.Sum(file => file.Digest.LengthBytes);

    /// <summary>Creates a backup name from the current time and a random number. Names sort by age even if the clock steps back.</summary>
    /// <remarks>If the clock is behind the newest backup, that backup's time plus a millisecond is put in front of the name.</remarks>
    /// <param name="earlier">The existing backups, oldest first.</param>
    /// <param name="time">The clock.</param>
    /// <param name="random">The source of the random number.</param>
    public static string NewName(IReadOnlyList<string> earlier, TimeProvider time, Random random)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"{TimeText(time.GetUtcNow())}-{random.Next():x8}");
        DateTimeOffset newest = earlier.Select(TimeOf).DefaultIfEmpty().Max();
        return newest < TimeOf(name) ? name : $"{TimeText(newest.AddMilliseconds(1))}-{name}";
    }

    /// <summary>Returns the time by which a backup is ordered; the minimum time for a manually chosen name.</summary>
    public static DateTimeOffset TimeOf(string name) => DateTimeOffset.TryParseExact(
        name.Split('-')[0], TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time) ? time : default;

    /// <summary>Returns true for the name of a part, which is its hash. Other objects in a store are never deleted.</summary>
    public static bool IsPart(string name) => name.Length == 64 && name.All(char.IsAsciiHexDigit);

    /// <summary>Returns true for a name that starts like one from <see cref="NewName"/>.</summary>
    public static bool IsGenerated(string name) => TimeOf(name) != default;

    /// <summary>The names of the backups in a store, oldest first.</summary>
    public static async Task<IReadOnlyList<string>> ListAsync(IObjectStore store, CancellationToken cancellationToken) =>
    [
        .. from found in await store.ListAsync(Directory, cancellationToken)
           where found.Name.EndsWith(Extension, StringComparison.Ordinal)
           select found.Name[..^Extension.Length],
    ];

    /// <summary>Returns the name of the requested backup, or of the newest.</summary>
    /// <exception cref="ObjectStoreException">There is no such backup.</exception>
    public static async Task<string> FindAsync(IObjectStore store, string? requestedName, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> all = await ListAsync(store, cancellationToken);
        return all.LastOrDefault(name => requestedName is null || name == requestedName)
            ?? throw new ObjectStoreException(
                all.Count == 0 ? $"No backups found at {store.Address}." : $"Backup {requestedName} not found at {store.Address}; the newest is {all[^1]}.");
    }

    /// <summary>Reads a catalog.</summary>
    public static async Task<BackupCatalog> ReadAsync(IObjectStore store, string name, CancellationToken cancellationToken)
    {
        using StoredBytes bytes = await store.ReadAsync(PathOf(name), cancellationToken);
        return BackupCatalogFile.Decode(bytes.Memory.Span, $"{store.Address}/{PathOf(name)}");
    }

    private static string TimeText(DateTimeOffset time) => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>The path of a backup's catalog in the store.</summary>
    public static string PathOf(string name) => $"{Directory}/{name}{Extension}";

    /// <summary>The path of a part in the store.</summary>
    public static string PathOfPart(string part) => $"{PartsDirectory}/{part}";
}
