using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Tool.Sending;

/// <summary>Keeps an import into the directory of a stopped server from expiring what that server keeps.</summary>
internal static class DirectorySettings
{
    /// <summary>Returns options that enforce the retention policies that the directory's server enforces.</summary>
    public static StorageOptions Apply(StorageOptions options, string directory)
    {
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
