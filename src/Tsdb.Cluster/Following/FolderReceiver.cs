using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Receives the snapshot files of a full resync. Single use.</summary>
/// <param name="files">The file system.</param>
/// <param name="folder">The target directory, for exclusive use.</param>
internal sealed class FolderReceiver(IFileSystem files, string folder) : IDisposable
{
    private readonly HashSet<string> _folders = [folder];
    private IWritableFile? _file;

    /// <summary>Receives all files and makes them durable.</summary>
    /// <param name="parts">The stream of file parts.</param>
    /// <param name="cancellationToken">Cancels the transfer.</param>
    /// <returns>The last message, which describes the snapshot.</returns>
    public async Task<CopyPart> RunAsync(IAsyncStreamReader<CopyPart> parts, CancellationToken cancellationToken)
    {
        files.DeleteDirectory(folder); // left by an earlier attempt
        files.CreatePrivateDirectory(folder);
        while (await parts.MoveNext(cancellationToken).ConfigureAwait(false))
        {
            CopyPart part = parts.Current;
            if (part.Ends.Count > 0)
            {
                Complete();
                foreach (string directory in _folders)
                {
                    files.SyncDirectory(directory);
                }

                return part;
            }

            Write(part);
        }

        throw new RpcException(new Status(StatusCode.Unavailable, "the snapshot transfer ended prematurely"));
    }

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    private void Write(CopyPart part)
    {
        string path = Path.GetFullPath(Path.Combine(folder, part.Path));
        if (!path.StartsWith(Path.GetFullPath(folder) + Path.DirectorySeparatorChar, StringComparison.Ordinal))
        {
            throw new DataFolderException(folder, $"The snapshot contains the path {part.Path}, which is outside {folder}.");
        }

        if (_file?.Path != path)
        {
            Complete();
            string directory = Path.GetDirectoryName(path)!;
            files.CreateDirectory(directory);
            for (string above = directory; _folders.Add(above); above = Path.GetDirectoryName(above)!)
            {
                // Collects the ancestors: each new directory needs an fsync of its parent.
            }

            _file = files.CreateFile(path);
        }

        _file.Write(_file.LengthBytes, part.Content.Span);
    }

    private void Complete()
    {
        _file?.Sync();
        _file?.Dispose();
        _file = null;
    }
}
