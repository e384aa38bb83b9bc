using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Tool.Tiering;

namespace Tsdb.Tool.Backups;

/// <summary>The files of a data directory as a backup has them: a tiered block is a local one there, so that backups never depend on the tier.</summary>
/// <param name="files">The disk; only read.</param>
/// <param name="directory">The data directory, which no other process has open.</param>
internal sealed class BackupFiles(IFileSystem files, DataDirectory directory) : IDisposable
{
    private readonly Dictionary<string, BlockMeta> _tiered = []; // by the relative path of the directory
    private readonly Dictionary<string, byte[]> _rewritten = []; // state files that a backup stores in another form
    private StorageTier? _tier;

    /// <summary>Lists the relative paths.</summary>
    /// <param name="onCorrupt">Called for each file that is missing, and for each that is too corrupt to rewrite.</param>
    public string[] List(Action<CorruptionException> onCorrupt)
    {
        ManifestState state = Manifest.Read(files, directory.Path);
        foreach (string block in state.Blocks.Select(id => Path.Combine(directory.Blocks, id.ToString())))
        {
            if (BlockMetaFile.TryRead(files, Path.Combine(block, BlockNames.Meta)) is { Tier: not null } meta)
            {
                _tiered[Path.GetRelativePath(directory.Path, block)] = meta;
                _tier ??= DirectoryTier.TryOpen(files, directory) ?? throw DirectoryTier.Unknown(directory);
            }
        }

        RewriteStateFiles(onCorrupt);

        // The parity of a tiered block does not cover its chunks.
        return [.. DirectoryContent.List(files, directory, state).Where(path => TieredOf(path) is (BlockNames.Chunks, not null)
            || (TieredOf(path) is not (BlockNames.Parity, not null) && Exists(Path.Combine(directory.Path, path))))];

        bool Exists(string path)
        {
            bool exists = files.FileExists(path);
            if (!exists)
            {
                onCorrupt(new CorruptionException(path, 0, "the file is missing"));
            }

            return exists;
        }
    }

    /// <summary>Opens a listed file. Tiered chunks must be read in whole parts.</summary>
    public IReadableFile Open(string path, CancellationToken cancellationToken)
    {
        switch (TieredOf(path))
        {
            case (BlockNames.Chunks, { } meta):
                var chunks = TieredFile.ChunksOf(meta);
                return new SuppliedFile($"{_tier!.Store.Address}/{ObjectNames.FileOf(chunks.Block, chunks.Name)}", meta.Chunks.LengthBytes, (offset, into) =>
                {
                    using var part = new StoredBytes(into.Length);
                    _tier.Files.ReadPartAsync(chunks, (int)(offset / ObjectNames.PartBytes), part.Memory, cancellationToken).GetAwaiter().GetResult();
                    part.Memory.Span.CopyTo(into);
                });
            case (BlockNames.Meta, { } meta):
                return Supply(path, BlockMetaFile.Encode(meta with { Tier = null }));
            default:
                return _rewritten.TryGetValue(path, out byte[]? content) ? Supply(path, content) : files.OpenForReading(Path.Combine(directory.Path, path));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _tier?.Dispose();

    private static SuppliedFile Supply(string path, byte[] content) =>
        new(path, content.Length, (offset, into) => content.AsSpan((int)offset, into.Length).CopyTo(into));

    private void RewriteStateFiles(Action<CorruptionException> onCorrupt)
    {
        foreach (StateFile file in StateFileTable.All.Where(file => file is { IsCopied: true, ForBackup: not null } && file.ExistsIn(files, directory.Path)))
        {
            string path = file.PathIn(directory.Path);
            try
            {
                _rewritten[file.Name] = file.ForBackup!(files.ReadWhole(path), path);
            }
            catch (CorruptionException corruption)
            {
                onCorrupt(corruption);
                _rewritten[file.Name] = []; // still corrupt after a restore, but without the secrets that the bytes may hold
            }
        }
    }

    private (string Name, BlockMeta? Meta) TieredOf(string path) => (Path.GetFileName(path), _tiered.GetValueOrDefault(Path.GetDirectoryName(path)!));

    private sealed record SuppliedFile(string Path, long LengthBytes, Action<long, Span<byte>> Fill) : IReadableFile
    {
        public int Read(long offsetBytes, Span<byte> destination)
        {
            int length = (int)Math.Clamp(LengthBytes - offsetBytes, 0, destination.Length);
            if (length > 0)
            {
                Fill(offsetBytes, destination[..length]);
            }

            return length;
        }

        public IMappedFile Map() => throw new NotSupportedException();

        public void Dispose()
        {
            // Nothing is open.
        }
    }
}
