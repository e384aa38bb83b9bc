using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Tool.Tiering;

namespace Tsdb.Tool.Backups;

/// <summary>Restores a backup to a new data directory. Used once, by one caller.</summary>
/// <remarks>The MANIFEST is written last, under a temporary name, so the directory is not a data directory until it is complete.</remarks>
/// <param name="files">The disk.</param>
/// <param name="dataDirectory">The new directory.</param>
/// <param name="store">The backup store.</param>
/// <param name="stats">Receives progress.</param>
internal sealed class BackupRestorer(IFileSystem files, string dataDirectory, IObjectStore store, TransferStats stats)
{
    private const int MaxConcurrentParts = 4;
    private const string TempExtension = ".tmp";

    private readonly StoredParts _parts = new(store);
    private readonly HashSet<string> _directories = new(StringComparer.Ordinal) { dataDirectory };
    private readonly List<byte> _leaves = []; // of the file being written
    private IWritableFile? _file;

    /// <summary>Takes the blocks that are due for a storage tier; null to keep all blocks local.</summary>
    public RestoreTier? Tier { private get; init; }

    /// <summary>Downloads, verifies and writes every part that an earlier attempt has not restored.</summary>
    /// <exception cref="DataFolderException">The directory has other content.</exception>
    /// <exception cref="CorruptionException">The backup is corrupt.</exception>
    /// <exception cref="ObjectStoreException">The store cannot be read.</exception>
    public async Task RestoreAsync(BackupCatalog catalog, CancellationToken cancellationToken)
    {
        stats.AddExpected(catalog.LengthBytes);
        var marker = new RestoreMarker(files, dataDirectory);
        marker.Begin(catalog.Name);
        if (!marker.IsRestoreComplete)
        {
            try
            {
                await WriteAsync(catalog, cancellationToken);
            }
            finally
            {
                _file?.Dispose();
            }

            Publish();
        }

        new Lineage(Lineage.FingerprintOf(files, new DataDirectory(dataDirectory)), [(catalog.Name, 0)]).Write(files, dataDirectory);
        new SeparateVolumes(files, new DataDirectory(dataDirectory)).Record(); // a repair may precede the first start
        marker.End();
    }

    // Block by block, so that the disk needs room for only one of those that go to the tier.
    private async Task WriteAsync(BackupCatalog catalog, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, BackupFile> group in catalog.Files.GroupBy(file => Path.GetDirectoryName(PathOf(file))!))
        {
            bool isBlock = group.Any(file => Path.GetFileName(file.Path) == BlockNames.Meta);
            if (isBlock && Tier?.Has(group.Key) == true)
            {
                stats.Add(group.Sum(file => file.Digest.LengthBytes), isTransferred: false);
                _directories.UnionWith([group.Key, Path.GetDirectoryName(group.Key)!]);
                continue;
            }

            await WriteAsync(group, cancellationToken);
            if (isBlock && BlockMetaFile.TryRead(files, Path.Combine(group.Key, BlockNames.Meta)) is { } meta)
            {
                if (meta.FilesId != meta.Id && !group.Any(file => Path.GetFileName(file.Path) == BlockNames.Parity))
                {
                    BlockRepairer.ReplaceParity(files, group.Key, meta); // it was tiered when it was backed up
                }

                await (Tier?.AddIfDueAsync(meta, cancellationToken) ?? Task.CompletedTask);
            }
        }
    }

    private async Task WriteAsync(IEnumerable<BackupFile> group, CancellationToken cancellationToken)
    {
        await using var window = new WorkWindow<Piece>(MaxConcurrentParts, Write, cancellationToken);
        foreach (BackupFile file in group)
        {
            for (int part = 0; part < file.Parts.Count; part++)
            {
                int current = part;
                await window.StartAsync(stop => GetAsync(file, current, stop));
            }
        }

        await window.CompleteAsync();
    }

    private async Task<Piece> GetAsync(BackupFile file, int part, CancellationToken cancellationToken)
    {
        if (TryFind(file, part) is { } leaves)
        {
            return new Piece(file, part, null, leaves);
        }

        (StoredBytes bytes, leaves) = await _parts.ReadAsync(file, part, cancellationToken);
        return new Piece(file, part, bytes, leaves);
    }

    // A part from an earlier attempt is kept only if its hash matches.
    private byte[]? TryFind(BackupFile file, int part)
    {
        string path = PathOf(file);
        if (!files.FileExists(path))
        {
            return null;
        }

        using IReadableFile found = files.OpenForReading(path);
        int length = file.LengthOfPart(part);
        if (found.LengthBytes < BackupFile.OffsetOfPart(part) + length)
        {
            return null;
        }

        using var bytes = new StoredBytes(length);
        found.Read(BackupFile.OffsetOfPart(part), bytes.Memory.Span);
        byte[] leaves = MerkleTree.LeavesOf(bytes.Memory.Span);
        return MerkleTree.RootOf(leaves) == file.Parts[part] ? leaves : null;
    }

    private void Write(Piece piece)
    {
        _file ??= Open(PathOf(piece.File));
        using (StoredBytes? bytes = piece.Bytes)
        {
            if (bytes is not null)
            {
                _file.Write(BackupFile.OffsetOfPart(piece.Part), bytes.Memory.Span);
            }
        }

        _leaves.AddRange(piece.Leaves);
        stats.Add(piece.File.LengthOfPart(piece.Part), isTransferred: piece.Bytes is not null);
        if (piece.Part == piece.File.Parts.Count - 1)
        {
            Finish(piece.File);
        }
    }

    private void Finish(BackupFile file)
    {
        string root = MerkleTree.RootOf([.. _leaves]);
        if (root != file.Digest.MerkleRoot)
        {
            throw new CorruptionException(_file!.Path, 0, $"its Merkle root is {root}, but the backup catalog has {file.Digest.MerkleRoot}");
        }

        if (_file!.LengthBytes != file.Digest.LengthBytes)
        {
            _file.SetLength(file.Digest.LengthBytes);
        }

        _file.Sync();
        _file.Dispose();
        _file = null;
        _leaves.Clear();
    }

    private IWritableFile Open(string path)
    {
        for (string? directory = Path.GetDirectoryName(path);
            directory is not null && _directories.Add(directory);
            directory = Path.GetDirectoryName(directory))
        {
            files.CreateDirectory(directory);
        }

        return files.FileExists(path) ? files.OpenForWriting(path) : files.CreateFile(path);
    }

    private void Publish()
    {
        foreach (string directory in _directories)
        {
            files.SyncDirectory(directory);
        }

        string manifest = Path.Combine(dataDirectory, ManifestFile.Name);
        files.Rename(manifest + TempExtension, manifest);
        files.SyncDirectory(dataDirectory);
    }

    private string PathOf(BackupFile file) =>
        Path.Combine(dataDirectory, file.Path == ManifestFile.Name ? file.Path + TempExtension : file.Path.Replace('/', Path.DirectorySeparatorChar));

    /// <summary>A verified part.</summary>
    /// <param name="File">The file that it belongs to.</param>
    /// <param name="Part">Its index in the file.</param>
    /// <param name="Bytes">Its bytes; null when they are in the file already.</param>
    /// <param name="Leaves">The leaves of the Merkle tree over them.</param>
    private sealed record Piece(BackupFile File, int Part, StoredBytes? Bytes, byte[] Leaves);
}
