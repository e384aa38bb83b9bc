using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Files;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Repair;

/// <summary>
/// An extracted block in transit between two nodes. Its temporary directory is deleted by <see cref="Dispose"/>, or at startup after a crash. Not thread-safe.
/// </summary>
internal sealed class StagedBlock : IDisposable
{
    private const int PartBytes = 1 << 20;

    private static readonly string[] FileNames = [BlockNames.Chunks, BlockNames.Index, BlockNames.Meta];

    private readonly IFileSystem _files;
    private readonly DataDirectory _directory;

    /// <summary>Creates the directory, without a block.</summary>
    /// <param name="live">The live blocks, next to which it is created.</param>
    public StagedBlock(BlockFiles live)
    {
        _files = live.Files;
        Files = live.CreateTemporary(out _directory);
    }

    /// <summary>Creates blocks in the directory.</summary>
    public BlockFiles Files { get; }

    /// <summary>The block, which this object owns; null if the extract has no samples.</summary>
    public Block? Block { get; set; }

    /// <summary>Reads the block's files, one after another; nothing if there is no block.</summary>
    public IEnumerable<BlockFilePart> ReadParts()
    {
        if (Block is null)
        {
            yield break;
        }

        byte[] buffer = new byte[PartBytes];
        foreach (string name in FileNames)
        {
            using IReadableFile file = _files.OpenForReading(Path.Combine(_directory.Blocks, Block.Meta.Id.ToString(), name));
            for (long offsetBytes = 0; file.Read(offsetBytes, buffer) is > 0 and int length; offsetBytes += length)
            {
                yield return new BlockFilePart(name, buffer.AsMemory(0, length));
            }
        }
    }

    /// <summary>Stores what <see cref="ReadParts"/> returned on another node, and verifies every byte of it.</summary>
    /// <exception cref="CorruptionException">The parts do not form an intact block.</exception>
    public async Task ReceiveAsync(IAsyncEnumerable<BlockFilePart> parts, CancellationToken cancellationToken)
    {
        string directory = _directory.Blocks;
        await foreach (BlockFilePart part in parts.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            if (!FileNames.Contains(part.Name))
            {
                throw new CorruptionException(directory, 0, $"the peer sent a file {part.Name}, which is not part of a block");
            }

            string path = Path.Combine(directory, part.Name);
            using IWritableFile file = _files.FileExists(path) ? _files.OpenForWriting(path) : _files.CreateFile(path);
            file.Write(file.LengthBytes, part.Content.Span);
        }

        if (_files.List(directory).Count > 0)
        {
            await DedicatedThread.RunAsync(() =>
            {
                Block = Block.Open(_files, directory);
                new BlockScrubber(Block, corruption => throw corruption, _ => cancellationToken.ThrowIfCancellationRequested()).Run();
            }).ConfigureAwait(false);
        }
    }

    /// <summary>Closes the block and deletes the directory.</summary>
    public void Dispose()
    {
        Block?.Release();
        Block = null;
        try
        {
            _files.DeleteDirectory(_directory.Path);
        }
        catch (IOException)
        {
            // The next startup deletes it; do not mask the result of the transfer.
        }
    }
}
