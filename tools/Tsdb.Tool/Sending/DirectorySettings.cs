using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;
using Tsdb.Tool.Repairing;

namespace Tsdb.Tool.Sending;

/// <summary>Keeps an import into the directory of a stopped server from expiring what that server keeps, and from bypassing replication.</summary>
internal static class DirectorySettings
{
    /// <summary>Returns options that enforce the retention policies that the directory's server enforces.</summary>
    /// <exception cref="DataFolderException">The directory is a copy that other nodes must share.</exception>
    public static StorageOptions Apply(StorageOptions options, string directory)
    {
        if (ReplicaDirectory.IsReplica(PhysicalFileSystem.Instance, directory))
        {
            throw new DataFolderException(
                directory, $"{directory} belongs to a cluster member or a standby, whose other nodes would not get the changes. Import with --to instead.");
        }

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
