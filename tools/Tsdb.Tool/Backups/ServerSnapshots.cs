using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Backups;

/// <summary>
/// Creates temporary snapshots of a data directory in use, one per backup. A marker file lets the next backup delete those left by a killed one.
/// </summary>
/// <param name="files">The disk.</param>
/// <param name="directory">The data directory.</param>
/// <param name="server">A client of the server.</param>
internal sealed class ServerSnapshots(IFileSystem files, DataDirectory directory, HttpClient server)
{
    private const string MarkerName = "BACKUP";

    /// <summary>Requests a snapshot.</summary>
    /// <returns>Its directory and its lock.</returns>
    /// <exception cref="DataFolderException">No snapshot can be created.</exception>
    public async Task<(string DirectoryPath, IDisposable Lock)> CreateAsync(CancellationToken cancellationToken)
    {
        string name = await RequestAsync(cancellationToken);
        if (Paths().FirstOrDefault(path => Path.GetFileName(path) == name) is not { } snapshot || TryClaim(new DataDirectory(snapshot)) is not { } snapshotLock)
        {
            throw new DataFolderException(
                directory.Path, $"The server at {server.BaseAddress} does not use the data directory {directory.Path}: specify the right one with --server.");
        }

        return (snapshot, snapshotLock);
    }

    /// <summary>Deletes the snapshots of backups that were killed before they could do it.</summary>
    public void DeleteLeftovers()
    {
        foreach (string snapshot in Paths().Where(path => SnapshotNames.IsGenerated(path) && files.FileExists(Path.Combine(path, MarkerName))))
        {
            TryDelete(files, snapshot);
        }
    }

    /// <summary>Deletes a snapshot unless it is locked.</summary>
    public static void TryDelete(IFileSystem files, string snapshot)
    {
        try
        {
            if (files.TryLock(new DataDirectory(snapshot).LockFile) is { } snapshotLock)
            {
                snapshotLock.Dispose();
                files.DeleteDirectory(snapshot);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The server deletes it.
        }
    }

    private IDisposable? TryClaim(DataDirectory snapshot)
    {
        IDisposable? snapshotLock;
        try
        {
            snapshotLock = files.TryLock(snapshot.LockFile);
        }
        catch (Exception failure) when (BackupSource.IsNotWritable(failure) && files.FileExists(snapshot.LockFile))
        {
            return files.TryLockReadOnly(snapshot.LockFile);
        }

        files.CreateFile(Path.Combine(snapshot.Path, MarkerName)).Dispose();

        // Servers up to release 0.2.0 omit the tokens from their snapshots.
        if (!files.FileExists(Path.Combine(snapshot.Path, TokenFile.Name))
                && files.TryReadWhole(Path.Combine(directory.Path, TokenFile.Name)) is { } tokens)
        {
            files.WriteSynced(Path.Combine(snapshot.Path, TokenFile.Name), tokens);
        }

        return snapshotLock;
    }

    // Servers up to release 0.4.0 create an ordinary snapshot.
    private IEnumerable<string> Paths() =>
        files.ListOrEmpty(directory.Snapshots).Select(name => Path.Combine(directory.Snapshots, name)).Union(TransferSnapshots.List(files, directory));

    private async Task<string> RequestAsync(CancellationToken cancellationToken)
    {
        try
        {
            var route = new Uri("api/v1/admin/tsdb/snapshot?transfer=true", UriKind.Relative);
            using HttpResponseMessage response = await server.PostAsync(route, null, cancellationToken);
            return (await ServerConnection.ReadAsync(response, cancellationToken)).GetProperty("name").GetString() ?? "";
        }
        catch (HttpRequestException rejection) when (rejection.StatusCode is not null)
        {
            throw new DataFolderException(
                directory.Path, $"{directory.Path} is in use, and the server at {server.BaseAddress} failed to create a snapshot: {rejection.Message}");
        }
        catch (TaskCanceledException timeout) when (timeout.InnerException is TimeoutException)
        {
            throw new DataFolderException(
                directory.Path,
                $"{directory.Path} is in use, and the server at {server.BaseAddress} did not create a snapshot within {server.Timeout}. "
                + "Check the server log and try again.",
                timeout);
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new DataFolderException(
                directory.Path,
                $"{directory.Path} is in use, and the snapshot request to {server.BaseAddress} failed ({failure.Message}). "
                + "Specify the server with --server, or back up a snapshot.",
                failure);
        }
    }
}
