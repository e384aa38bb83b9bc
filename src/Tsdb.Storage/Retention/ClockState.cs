using System.Globalization;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Retention;

/// <summary>The persisted state of the retention clock. It is encoded in the name of an empty file, so updates are atomic. Part of the file formats.</summary>
/// <remarks>Authoritative: docs/formats/state-files.md#clock.</remarks>
/// <param name="Trusted">The last trusted time, in whole seconds.</param>
/// <param name="UntrustedSince">The system time when a forward jump was detected; null while the clock is trusted.</param>
internal readonly record struct ClockState(DateTimeOffset Trusted, DateTimeOffset? UntrustedSince)
{
    private const string Prefix = "CLOCK-";
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>The file's name in the data directory.</summary>
    public string FileName => Prefix + Text(Trusted) + (UntrustedSince is { } since ? "-" + Text(since) : "");

    /// <summary>Reads the state from a data directory; null if there is none.</summary>
    public static ClockState? Find(IFileSystem files, string directory)
    {
        foreach (string name in files.List(directory).Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            string[] times = name[Prefix.Length..].Split('-');
            if (times.Length <= 2 && TryRead(times[0], out DateTimeOffset trusted) && TryRead(times[^1], out DateTimeOffset last))
            {
                return new ClockState(trusted, times.Length == 2 ? last : null);
            }
        }

        return null;
    }

    /// <summary>Stores this state in a data directory, replacing the previous one.</summary>
    /// <exception cref="IOException">The operation failed; the previous state remains.</exception>
    public void Replace(ClockState? old, IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, FileName);
        if (old is { } previous)
        {
            files.Rename(Path.Combine(directory, previous.FileName), path);
        }
        else
        {
            files.CreateFile(path).Dispose();
        }
    }

    private static string Text(DateTimeOffset time) => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    private static bool TryRead(string text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
}
