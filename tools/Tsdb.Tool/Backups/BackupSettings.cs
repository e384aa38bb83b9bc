using Tsdb.Embedded.Configuration;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Tool.Backups;

/// <summary>Reports on restored settings.</summary>
internal static class BackupSettings
{
    /// <summary>Returns a message that lists the storage settings that the data of a restored directory had.</summary>
    public static string DescribeRestored(IFileSystem files, string directory)
    {
        string path = StateFileTable.Settings.PathIn(directory);
        if (files.TryReadWhole(path) is not [_, ..] content)
        {
            return "This backup contains no settings: it is of an application, or from release 0.5.0 or earlier. Check the retention before the first start.";
        }

        IEnumerable<string> lines =
            from setting in StoredPolicySetting.Decode(content, path).Settings
            where setting.Key.StartsWith("Storage:", StringComparison.Ordinal)
            from value in setting.Values
            select $"  {setting.Key} = {value}";
        return string.Join(
            Environment.NewLine,
            [
                $"The data had these settings, and {path} lists more. A flag that would delete more is ignored at the first start.",
                .. lines,
                "Other settings and cluster membership are not part of a backup.",
            ]);
    }
}
