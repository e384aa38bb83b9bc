using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Backups;

/// <summary>Creates temporary snapshots of a data directory in use, one per backup. The server deletes those that a killed backup has left.</summary>
/// <param name="files">The disk.</param>
/// <param name="directory">The data directory.</param>
/// <param name="server">A client of the server.</param>
internal sealed class ServerSnapshots(IFileSystem files, DataDirectory directory, HttpClient server)
{
    /// <summary>Requests a snapshot.</summary>
    /// <returns>Its directory and its lock.</returns>
    /// <exception cref="DataFolderException">No snapshot can be created.</exception>
    public async Task<(string DirectoryPath, IDisposable Lock)> CreateAsync(CancellationToken cancellationToken)
    {
        string name = await RequestAsync(cancellationToken);
        string? snapshot = TransferSnapshots.List(files, directory).FirstOrDefault(path => Path.GetFileName(path) == name);
        if (snapshot is null || TryClaim(new DataDirectory(snapshot)) is not { } snapshotLock)
        {
            throw new DataFolderException(
                directory.Path, $"The server at {server.BaseAddress} does not use the data directory {directory.Path}: specify the right one with --server.");
        }

        return (snapshot, snapshotLock);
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
        try
        {
            return files.TryLock(snapshot.LockFile);
        }
        catch (Exception failure) when (BackupSource.IsNotWritable(failure) && files.FileExists(snapshot.LockFile))
        {
            return files.TryLockReadOnly(snapshot.LockFile);
        }
    }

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
