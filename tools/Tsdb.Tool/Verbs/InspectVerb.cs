using System.CommandLine;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb inspect</c>: shows the files of a data directory, read-only.</summary>
internal static class InspectVerb
{
    public static Command Create() =>
        new("inspect", "Show the contents of WAL segments, blocks, tombstones and the schema.\nRead-only. Exits with 1 if corruption is found.")
        {
            InspectWalVerb.Create(),
            InspectBlockVerb.Create(),
            InspectTombstonesVerb.Create(),
            InspectSchemaVerb.Create(),
        };
}
