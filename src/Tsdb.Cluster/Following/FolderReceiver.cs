using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Receives the files of a copy. Used once.</summary>
/// <param name="files">The disk.</param>
/// <param name="folder">Where they go: a folder that nobody else uses.</param>
internal sealed class FolderReceiver(IFileSystem files, string folder) : IDisposable
{
    private readonly HashSet<string> _folders = [folder];
    private IWritableFile? _file;

    /// <summary>Receives all files; they are on disk when this returns.</summary>
    /// <param name="parts">The files.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The last message, which describes the copy.</returns>
    public async Task<CopyPart> RunAsync(IAsyncStreamReader<CopyPart> parts, CancellationToken cancellationToken)
    {
        files.DeleteDirectory(folder); // what an earlier try left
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

        throw new RpcException(new Status(StatusCode.Unavailable, "the copy ended before it was whole"));
    }

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    private void Write(CopyPart part)
    {
        string path = Path.GetFullPath(Path.Combine(folder, part.Path));
        if (!path.StartsWith(Path.GetFullPath(folder) + Path.DirectorySeparatorChar, StringComparison.Ordinal))
        {
            throw new DataFolderException(folder, $"The other server sends a file {part.Path}, which would not lie in {folder}.");
        }

        if (_file?.Path != path)
        {
            Complete();
            string directory = Path.GetDirectoryName(path)!;
            files.CreateDirectory(directory);
            for (string above = directory; _folders.Add(above); above = Path.GetDirectoryName(above)!)
            {
                // Each new directory has to be made durable in the one above it.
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
