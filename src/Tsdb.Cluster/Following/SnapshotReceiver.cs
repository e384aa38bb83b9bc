using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Receives the snapshot files of a full resync. Single use.</summary>
/// <param name="files">The file system.</param>
/// <param name="root">The target directory, for exclusive use.</param>
internal sealed class SnapshotReceiver(IFileSystem files, string root) : IDisposable
{
    private readonly HashSet<string> _directories = [root];
    private IWritableFile? _file;

    /// <summary>Receives all files and makes them durable.</summary>
    /// <param name="parts">The stream of file parts.</param>
    /// <param name="cancellationToken">Cancels the transfer.</param>
    /// <returns>The last message, which describes the snapshot.</returns>
    public async Task<CopyPart> RunAsync(IAsyncStreamReader<CopyPart> parts, CancellationToken cancellationToken)
    {
        files.DeleteDirectory(root); // left by an earlier attempt
        files.CreatePrivateDirectory(root);
        while (await parts.MoveNext(cancellationToken).ConfigureAwait(false))
        {
            CopyPart part = parts.Current;
            if (part.Ends.Count > 0)
            {
                CloseFile();
                foreach (string directory in _directories)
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
        string path = Path.GetFullPath(Path.Combine(root, part.Path));
        if (!path.StartsWith(Path.GetFullPath(root) + Path.DirectorySeparatorChar, StringComparison.Ordinal))
        {
            throw new DataFolderException(root, $"The snapshot contains the path {part.Path}, which is outside {root}.");
        }

        if (_file?.Path != path)
        {
            CloseFile();
            string directory = Path.GetDirectoryName(path)!;
            files.CreateDirectory(directory);
            for (string ancestor = directory; _directories.Add(ancestor); ancestor = Path.GetDirectoryName(ancestor)!)
            {
                // Collects the ancestors: each new directory needs an fsync of its parent.
            }

            _file = files.CreateFile(path);
        }

        _file.Write(_file.LengthBytes, part.Content.Span);
    }

    private void CloseFile()
    {
        _file?.Sync();
        _file?.Dispose();
        _file = null;
    }
}
