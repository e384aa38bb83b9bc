using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Receives the snapshot files of a full resync. Single use.</summary>
/// <param name="files">The file system.</param>
/// <param name="target">The data directory, which has no other incoming snapshot.</param>
internal sealed class SnapshotReceiver(IFileSystem files, DataDirectory target) : IDisposable
{
    private const string BlocksPrefix = "blocks/";

    private readonly HashSet<string> _directories = [Path.TrimEndingDirectorySeparator(Path.GetFullPath(target.Path))];
    private IWritableFile? _file;

    /// <summary>The bytes written so far.</summary>
    public long WrittenBytes { get; private set; }

    /// <summary>Receives all files and makes them durable.</summary>
    /// <param name="parts">The stream of file parts.</param>
    /// <param name="cancellationToken">Cancels the transfer.</param>
    /// <returns>The last message, which describes the snapshot.</returns>
    public async Task<CopyPart> RunAsync(IAsyncStreamReader<CopyPart> parts, CancellationToken cancellationToken)
    {
        files.CreateDirectoryLike(target.Incoming, target.Path); // its files keep their permissions, and a backup may run as another user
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
        (string root, string name) = part.Path.StartsWith(BlocksPrefix, StringComparison.Ordinal)
            ? (target.IncomingBlocks, part.Path[BlocksPrefix.Length..])
            : (target.Incoming, part.Path);
        string path = Path.GetFullPath(Path.Combine(root, name));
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
        WrittenBytes += part.Content.Length;
    }

    private void CloseFile()
    {
        _file?.Sync();
        _file?.Dispose();
        _file = null;
    }
}
