using System.Globalization;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Recovery;

/// <summary>Opens the MANIFEST of a data directory, first rebuilding it if it is corrupt, incomplete or missing (<see cref="ManifestRebuild"/>).</summary>
internal static class ManifestRecovery
{
    /// <summary>Opens the MANIFEST, or creates it in a new directory.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="folder">The data directory, locked by the caller.</param>
    /// <param name="log">Logs a rebuild.</param>
    /// <param name="rebuild">The rebuild of the MANIFEST; null if it needed none.</param>
    /// <exception cref="DataFolderException">The MANIFEST has a newer format version, or the directory contains foreign data.</exception>
    public static Manifest Open(IFileSystem files, DataDirectory folder, ILogger log, out ManifestRebuild? rebuild)
    {
        rebuild = null;
        string damage;
        if (Manifest.ReadBytes(files, folder.Path) is { } bytes)
        {
            try
            {
                return Manifest.Open(files, folder.Path);
            }
            catch (CorruptionException found)
            {
                damage = $"{found.Message}; the file was saved as {Quarantine(files, folder, bytes)}";
            }
        }
        else if (ManifestRebuild.HasData(files, folder) && !files.FileExists(folder.RestoreMarker))
        {
            (bytes, damage) = ([], $"{Path.Combine(folder.Path, ManifestFile.Name)} is missing");
        }
        else
        {
            return Manifest.Open(files, folder.Path);
        }

        rebuild = new ManifestRebuild(files, folder);
        ManifestEdit content = rebuild.Run(bytes);
        Manifest.Create(files, folder.Path, content);
        StorageLog.ManifestRebuilt(log, damage, content.Added.Count);
        if (rebuild.Gone.Count > 0)
        {
            StorageLog.BlocksMissing(log, string.Join(", ", rebuild.Gone));
        }

        return Manifest.Open(files, folder.Path);
    }

    private static string Quarantine(IFileSystem files, DataDirectory folder, byte[] bytes)
    {
        files.CreateDirectory(folder.Quarantine);
        int number = 1;
        string path;
        do
        {
            path = Path.Combine(folder.Quarantine, string.Create(CultureInfo.InvariantCulture, $"{ManifestFile.Name}-{number++}"));
        }
        while (files.FileExists(path));

        using IWritableFile copy = files.CreateFile(path);
        copy.Write(0, bytes);
        copy.Sync();
        return path;
    }
}
