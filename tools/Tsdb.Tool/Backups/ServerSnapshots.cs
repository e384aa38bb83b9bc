using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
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
        var snapshot = new DataDirectory(Path.Combine(directory.Snapshots, name));
        if (!Names().Contains(name) || files.TryLock(snapshot.LockFile) is not { } snapshotLock)
        {
            throw new DataFolderException(
                directory.Path, $"The server at {server.BaseAddress} does not use the data directory {directory.Path}: specify the right one with --server.");
        }

        files.CreateFile(Path.Combine(snapshot.Path, MarkerName)).Dispose();

        // Servers up to release 0.2.0 omit the tokens from their snapshots.
        if (!files.FileExists(Path.Combine(snapshot.Path, TokenFile.Name))
                && files.TryReadWhole(Path.Combine(directory.Path, TokenFile.Name)) is { } tokens)
        {
            files.WriteSynced(Path.Combine(snapshot.Path, TokenFile.Name), tokens);
        }

        return (snapshot.Path, snapshotLock);
    }

    /// <summary>Deletes the snapshots of backups that were killed before they could do it.</summary>
    public void DeleteLeftovers()
    {
        foreach (string name in Names())
        {
            var snapshot = new DataDirectory(Path.Combine(directory.Snapshots, name));
            if (files.FileExists(Path.Combine(snapshot.Path, MarkerName)) && files.TryLock(snapshot.LockFile) is { } snapshotLock)
            {
                snapshotLock.Dispose();
                files.DeleteDirectory(snapshot.Path);
            }
        }
    }

    private IReadOnlyList<string> Names() => files.DirectoryExists(directory.Snapshots) ? files.List(directory.Snapshots) : [];

    private async Task<string> RequestAsync(CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await server.PostAsync(new Uri("api/v1/admin/tsdb/snapshot", UriKind.Relative), null, cancellationToken);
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
