namespace Tsdb.ObjectStorage;

/// <summary>Distinguishes local paths from remote addresses, which would otherwise be created as oddly named directories.</summary>
internal static class LocalDirectory
{
    private const string FileScheme = "file:";

    /// <summary>Returns the full path for a path or a local <c>file:</c> URL.</summary>
    /// <param name="text">The user's input.</param>
    /// <param name="hint">A sentence that suggests what to write instead of a remote address.</param>
    /// <exception cref="FormatException">It is a remote address, such as <c>gs://bucket</c>, <c>s3:/x</c> or <c>host:/backups</c>.</exception>
    public static string Parse(string text, string hint = "A directory is required.")
    {
        string path = text.StartsWith(FileScheme, StringComparison.OrdinalIgnoreCase) ? FromFileAddress(text) : text;
        bool isRemote = path.Split('/', '\\')[0].IndexOf(':', StringComparison.Ordinal) > 1; // a drive name has one letter
        return isRemote
            ? throw new FormatException($"{text} is not a local directory. {hint} For a directory with this name, use ./{text}")
            : Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
    }

    private static string FromFileAddress(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.IsLoopback && address.LocalPath.Length > 1
            ? address.LocalPath
            : throw new FormatException($"{text} is not a local directory; use a path such as /mnt/backups.");
}
