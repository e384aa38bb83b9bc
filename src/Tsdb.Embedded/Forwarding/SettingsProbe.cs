using System.IO.Compression;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Finds out whether release 0.5.0 would change forwarded data, with a write token and without storing anything.</summary>
/// <remarks>
/// It rejects <c>separate</c> unless databases are labels; no directory can list this name, so none separates it. The line has two faults, and the first, a
/// string field with too long a name, is seen only if strings are stored. An all-or-nothing request counts in no metric of rejected lines.
/// </remarks>
internal static class SettingsProbe
{
    public const string Path = "api/v3/write_lp?db=%F4%8F%BF%BE&separate=true&accept_partial=false";

    /// <summary>The bodies to try in turn: for the default limit of a name, and for one up to that of a line.</summary>
    public static IEnumerable<byte[]> Bodies => ((int[])[(16 << 10) + 1, (1 << 20) - 32]).Select(BodyWith);

    public static bool ShowsSharedDatabases(string error) => error.StartsWith("Nothing was written to the database", StringComparison.Ordinal);

    public static bool ShowsStoredStrings(string error) => error.Contains("(setting MaxLabelValueBytes)", StringComparison.Ordinal);

    public static bool ShowsRelease(string error) => ShowsSharedDatabases(error) || error.Contains("1 of 1 lines rejected", StringComparison.Ordinal);

    private static byte[] BodyWith(int nameLength)
    {
        using var body = new MemoryStream();
        using (var text = new StreamWriter(new GZipStream(body, CompressionLevel.Optimal)))
        {
            text.Write($"m {new string('k', nameLength)}=\"\",__name__=1");
        }

        return body.ToArray();
    }
}
