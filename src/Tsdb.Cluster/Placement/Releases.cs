namespace Tsdb.Cluster.Placement;

/// <summary>Interprets the program versions that nodes report.</summary>
internal static class Releases
{
    public static bool IsBefore(Version first, string version) => Version.TryParse(version.Split('-')[0], out Version? release) && release < first;

    /// <summary>Returns the newest format that a version can read.</summary>
    public static ClusterFormat FormatOf(string version) => IsBefore(new Version(0, 8, 0), version) ? ClusterFormat.First : ClusterFormat.RowsInOneGroup;
}
