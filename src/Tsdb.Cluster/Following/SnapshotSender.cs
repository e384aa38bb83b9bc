using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Embedded;
using Tsdb.Model.Files;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Sends the files of a snapshot to a replica for a full resync. Single use.</summary>
/// <param name="database">The source database.</param>
/// <param name="files">The file system.</param>
/// <param name="parts">The response stream.</param>
/// <param name="time">The clock.</param>
internal sealed class SnapshotSender(TimeSeriesDatabase database, IFileSystem files, IServerStreamWriter<CopyPart> parts, TimeProvider time)
{
    private const int PartBytes = 1 << 20;

    /// <summary>Called after each part is sent.</summary>
    public required Action Progress { private get; init; }

    /// <summary>Creates the snapshot, sends it, and deletes it.</summary>
    /// <param name="last">The last message; the snapshot's WAL positions and time are added to it.</param>
    /// <param name="cancellationToken">Cancels the transfer.</param>
    public async Task RunAsync(CopyPart last, CancellationToken cancellationToken)
    {
        DateTimeOffset started = time.GetUtcNow();
        (string snapshot, WalPosition[] ends) = await database.Storage.Log.SnapshotAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            foreach (string path in List(snapshot, "").Where(IsSent))
            {
                await SendAsync(snapshot, path, cancellationToken).ConfigureAwait(false);
            }

            last.Ends.Add(ends.Select(Messages.ToMessage));
            last.CompleteThroughNs = Messages.ToNs(started);
            await parts.WriteAsync(last, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            files.DeleteDirectory(snapshot);
        }
    }

    // Blocks and the WAL have no row. Check files stay behind.
    private static bool IsSent(string path) => StateFileTable.Find(path) is null or { IsCopied: true, IsNodeLocal: false };

    private async Task SendAsync(string snapshot, string path, CancellationToken cancellationToken)
    {
        using IReadableFile file = files.OpenForReading(Path.Combine(snapshot, path));
        byte[] buffer = new byte[(int)Math.Clamp(file.LengthBytes, 1, PartBytes)];
        long offsetBytes = 0;
        do
        {
            int length = file.Read(offsetBytes, buffer);
            var part = new CopyPart
            {
                Path = path.Replace(Path.DirectorySeparatorChar, '/'),
                Content = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length)),
            };
            await parts.WriteAsync(part, cancellationToken).ConfigureAwait(false);
            offsetBytes += length;
            Progress();
        }
        while (offsetBytes < file.LengthBytes); // an empty file is sent as one part
    }

    private IEnumerable<string> List(string root, string directory) => files.List(Path.Combine(root, directory)).SelectMany(name =>
        files.DirectoryExists(Path.Combine(root, directory, name)) ? List(root, Path.Combine(directory, name)) : [Path.Combine(directory, name)]);
}
