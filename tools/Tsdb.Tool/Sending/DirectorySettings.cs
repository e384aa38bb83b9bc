using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.StateFiles;
using Tsdb.Tool.Repairing;

namespace Tsdb.Tool.Sending;

/// <summary>Keeps an import into the directory of a stopped server from expiring what that server keeps, and from bypassing replication.</summary>
internal static class DirectorySettings
{
    /// <summary>Returns options that enforce the retention policies that the directory's server enforces, and give a new one a server's shards.</summary>
    /// <exception cref="DataFolderException">The directory is a copy that other nodes must share.</exception>
    public static StorageOptions Apply(StorageOptions options, string directory)
    {
        if (ReplicaDirectory.IsReplica(PhysicalFileSystem.Instance, directory))
        {
            throw new DataFolderException(
                directory, $"{directory} belongs to a cluster member or a standby, whose other nodes would not get the changes. Import with --to instead.");
        }

        // The server that opens the directory later keeps its shard count.
        options = options with { Budget = options.Budget with { MaxNewShards = MemtableBudget.Server.MaxNewShards } };
        string path = StateFileTable.Settings.PathIn(directory);
        try
        {
            byte[]? bytes = PhysicalFileSystem.Instance.TryReadWhole(path);
            return bytes is null ? options : options.EnforcingPolicies(StoredPolicySetting.ValueIn(StoredPolicySetting.Decode(bytes, path)));
        }
        catch (CorruptionException)
        {
            return options.EnforcingPolicies(false); // the engine reports the file
        }
    }
}
