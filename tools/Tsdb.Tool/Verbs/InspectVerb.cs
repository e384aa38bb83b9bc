using System.CommandLine;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb inspect</c>: shows the files of a data directory, read-only.</summary>
internal static class InspectVerb
{
    public static Command Create() =>
        new("inspect", "Shows what files of a data folder hold and whether they are whole; changes nothing. Ends with 1 when there is damage.")
        {
            InspectWalVerb.Create(),
            InspectBlockVerb.Create(),
            InspectTombstonesVerb.Create(),
        };
}
