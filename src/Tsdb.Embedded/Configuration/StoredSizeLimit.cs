using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Embedded.Configuration;

/// <summary>Tells the engine the size limit in SETTINGS, which is the only place where a server of 0.6.0 has recorded it.</summary>
internal static class StoredSizeLimit
{
    /// <summary>Returns the options with <see cref="StorageOptions.StoredRetentionBytes"/>. Without a limit of their own, they do not need it.</summary>
    public static StorageOptions AddTo(StorageOptions options, IFileSystem files, string directory) =>
        options.RetentionBytes is null ? options : options with { StoredRetentionBytes = Read(files, StateFileTable.Settings.PathIn(directory)) };

    private static long? Read(IFileSystem files, string path)
    {
        Setting<long?> setting = StorageSettings.RetentionBytes;
        try
        {
            IEnumerable<StoredSetting> stored = files.TryReadWhole(path) is { } bytes ? SettingsFile.Decode(bytes, path).Settings : [];
            return stored.FirstOrDefault(entry => entry.Key == setting.Key) is { Values: [.., var text] } && setting.Parse(text, out long? limit)
                ? limit ?? long.MaxValue
                : null;
        }
        catch (CorruptionException)
        {
            return long.MaxValue; // the engine reports the file
        }
    }
}
