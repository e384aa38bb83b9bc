using System.Text.Json;
using Tsdb.Model.Files;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Tool.Repairing;

/// <summary>Recognizes a data directory whose samples must equal those of other nodes, so that no offline command may add any.</summary>
internal static class ReplicaDirectory
{
    /// <summary>Returns true for the directory of a cluster member or a standby.</summary>
    public static bool IsReplica(IFileSystem files, string directory)
    {
        string role = StateFileTable.Role.PathIn(directory);
        return !StateFileTable.Left.ExistsIn(files, directory)
            && (StateFileTable.Member.ExistsIn(files, directory)
                || (files.FileExists(role) && ClusterFormats.DecodeRole(files.ReadWhole(role), role, Follows)));

        static bool Follows(JsonElement root) => root.TryGetProperty("follows", out JsonElement primary) && primary.ValueKind == JsonValueKind.String;
    }
}
