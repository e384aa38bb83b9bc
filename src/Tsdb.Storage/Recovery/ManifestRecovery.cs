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
    /// <param name="directory">The data directory, locked by the caller.</param>
    /// <param name="log">Logs a rebuild.</param>
    /// <param name="rebuild">The rebuild of the MANIFEST; null if it needed none.</param>
    /// <param name="beforeRebuild">Called while the damage is still evident.</param>
    /// <exception cref="DataFolderException">The MANIFEST has a newer format version, or the directory contains foreign data.</exception>
    public static Manifest Open(IFileSystem files, DataDirectory directory, ILogger log, out ManifestRebuild? rebuild, Action? beforeRebuild = null)
    {
        rebuild = null;
        string corruption;
        if (Manifest.ReadBytes(files, directory.Path) is { } bytes)
        {
            try
            {
                return Manifest.Open(files, directory.Path);
            }
            catch (CorruptionException found)
            {
                corruption = $"{found.Message}; the file was saved as {QuarantinedCopy.Save(files, directory, ManifestFile.Name, bytes)}";
            }
        }
        else if (ManifestRebuild.HasData(files, directory) && !files.FileExists(directory.RestoreMarker))
        {
            (bytes, corruption) = ([], $"{Path.Combine(directory.Path, ManifestFile.Name)} is missing");
        }
        else
        {
            return Manifest.Open(files, directory.Path);
        }

        beforeRebuild?.Invoke();
        rebuild = new ManifestRebuild(files, directory);
        ManifestEdit content = rebuild.Run(bytes);
        Manifest.Create(files, directory.Path, content);
        StorageLog.ManifestRebuilt(log, corruption, content.Added.Count);
        if (rebuild.Gone.Count > 0)
        {
            StorageLog.BlocksMissing(log, string.Join(", ", rebuild.Gone));
        }

        return Manifest.Open(files, directory.Path);
    }
}
