using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Tool.Backups;

/// <summary>Backs up a data directory that no other process has open. Used once, by one caller.</summary>
/// <remarks>
/// A part that is already in the store, even from an interrupted backup, is read back, and uploaded again only if it is corrupt.
/// </remarks>
/// <param name="files">The disk; only read.</param>
/// <param name="directory">The data directory.</param>
/// <param name="store">The backup store.</param>
/// <param name="stats">Receives progress.</param>
/// <param name="time">Measures elapsed time only.</param>
/// <param name="onCorrupt">Called for files that turn out to be corrupt, which are backed up as they are.</param>
internal sealed class BackupWriter(
    IFileSystem files, string directory, IObjectStore store, TransferStats stats, TimeProvider time, Action<CorruptionException> onCorrupt)
{
    private const int MaxConcurrentParts = 4;

    private readonly BackupMarkers _markers = new(store, time);
    private readonly HashSet<string> _stored = new(StringComparer.Ordinal); // the parts that the store had at the start
    private readonly HashSet<string> _started = new(StringComparer.Ordinal); // parts that are or were in flight
    private readonly Dictionary<FileDigest, BackupFile> _known = []; // files of the previous backup

    /// <summary>An earlier backup. Block files that it has intact are not copied from the data directory or the storage tier.</summary>
    public string? Previous { private get; init; }

    /// <summary>The store's parts, with what is known about their integrity.</summary>
    public StoredParts Parts { get; } = new(store);

    /// <summary>How many stored parts were corrupt or unreadable, and were uploaded again.</summary>
    public int ReplacedCount { get; private set; }

    /// <summary>Uploads the missing parts, and returns the catalog to commit.</summary>
    /// <param name="name">A unique name for the backup.</param>
    /// <param name="cancellationToken">Cancels the backup; the next one reuses the uploaded parts.</param>
    /// <exception cref="ObjectStoreException">The store cannot be read or written.</exception>
    public async Task<BackupCatalog> UploadAsync(string name, CancellationToken cancellationToken)
    {
        using var source = new BackupFiles(files, new DataDirectory(directory));
        string[] paths = source.List(onCorrupt);
        stats.AddExpected(paths.Sum(path => LengthOf(source, path)));
        await _markers.BeginBackupAsync(name, cancellationToken);
        await LoadExistingAsync(cancellationToken);
        Dictionary<string, FileDigest> digests = ReadDigests(paths);
        var written = new List<BackupFile>();
        await using (var window = new WorkWindow<bool>(MaxConcurrentParts, isReplaced => ReplacedCount += isReplaced ? 1 : 0, cancellationToken))
        {
            foreach (string path in paths)
            {
                written.Add(await WriteFileAsync(source, path, digests.TryGetValue(path, out FileDigest digest) ? digest : null, window, cancellationToken));
            }

            await window.CompleteAsync();
        }

        return new BackupCatalog(name, written);
    }

    /// <summary>Writes the catalog, which completes the backup.</summary>
    /// <exception cref="ObjectStoreException">The store cannot be written, or has lost parts.</exception>
    public async Task CommitAsync(BackupCatalog catalog, CancellationToken cancellationToken)
    {
        await CheckAsync(catalog, cancellationToken);
        await store.WriteAsync(BackupCatalog.PathOf(catalog.Name), BackupCatalogFile.Encode(catalog), cancellationToken);
        await _markers.EndBackupAsync(cancellationToken);
    }

    // Another program may have deleted old backups, and parts with them, while this one was written.
    private async Task CheckAsync(BackupCatalog catalog, CancellationToken cancellationToken)
    {
        HashSet<string> missing = [.. catalog.Parts];
        missing.ExceptWith(await ListPartsAsync(cancellationToken));
        if (missing.Count > 0)
        {
            throw new ObjectStoreException(
                $"{missing.Count} parts at {store.Address} were deleted during the backup. Run the backup again to upload them.");
        }
    }

    private async Task<IEnumerable<string>> ListPartsAsync(CancellationToken cancellationToken) =>
        (await store.ListAsync(BackupCatalog.PartsDirectory, cancellationToken)).Select(part => part.Name);

    private async Task LoadExistingAsync(CancellationToken cancellationToken)
    {
        _stored.UnionWith(await ListPartsAsync(cancellationToken));
        try
        {
            foreach (BackupFile file in Previous is not null ? (await BackupCatalog.ReadAsync(store, Previous, cancellationToken)).Files : [])
            {
                _known[file.Digest] = file;
            }
        }
        catch (ObjectStoreException)
        {
            // Another backup to the same store may have deleted this catalog. If the store itself fails, the next request reports it.
        }
    }

    // Returns the file digests recorded in each block's metadata.
    private Dictionary<string, FileDigest> ReadDigests(IEnumerable<string> paths)
    {
        var digests = new Dictionary<string, FileDigest>();
        foreach (string path in paths.Where(path => Path.GetFileName(path) == BlockNames.Meta))
        {
            string block = Path.GetDirectoryName(path)!;
            try
            {
                BlockMeta meta = BlockMetaFile.Read(files, Path.Combine(directory, path));
                digests.Add(Path.Combine(block, BlockNames.Chunks), meta.Chunks);
                digests.Add(Path.Combine(block, BlockNames.Index), meta.Index);
            }
            catch (CorruptionException error)
            {
                onCorrupt(error);
            }
        }

        return digests;
    }

    private async Task<BackupFile> WriteFileAsync(
        BackupFiles source, string path, FileDigest? expected, WorkWindow<bool> window, CancellationToken cancellationToken)
    {
        string name = path.Replace(Path.DirectorySeparatorChar, '/');
        await _markers.RenewBackupAsync(cancellationToken);
        if (expected is { } digest && _known.TryGetValue(digest, out BackupFile? same) && await Parts.AreIntactAsync(same.Parts, cancellationToken))
        {
            stats.Add(digest.LengthBytes, isTransferred: false);
            return same with { Path = name };
        }

        using IReadableFile file = source.Open(path, cancellationToken);
        var parts = new List<string>();
        var leaves = new List<byte>();
        for (int part = 0; part < BackupFile.PartCountOf(file.LengthBytes); part++)
        {
            await _markers.RenewBackupAsync(cancellationToken);
            byte[] buffer = ArrayPool<byte>.Shared.Rent(BackupFile.PartBytes);
            int length = file.ReadAround(
                BackupFile.OffsetOfPart(part),
                buffer.AsSpan(0, BackupFile.PartBytes),
                (offsetBytes, _) => onCorrupt(new CorruptionException(file.Path, offsetBytes, "unreadable sector; the rest of the file is backed up")));
            byte[] partLeaves = MerkleTree.LeavesOf(buffer.AsSpan(0, length));
            leaves.AddRange(partLeaves);
            string root = MerkleTree.RootOf(partLeaves);
            parts.Add(root);
            if (_started.Add(root))
            {
                await window.StartAsync(stop => StoreAsync(root, buffer, length, stop));
            }
            else
            {
                ArrayPool<byte>.Shared.Return(buffer);
                stats.Add(length, isTransferred: false);
            }
        }

        var found = new FileDigest(file.LengthBytes, MerkleTree.RootOf([.. leaves]));
        if (expected is not null && found != expected)
        {
            onCorrupt(new CorruptionException(file.Path, 0, $"it does not match the digest in {BlockNames.Meta}; backed up as is"));
        }

        return new BackupFile(name, found, parts);
    }

    // Returns true if a corrupt part was replaced.
    private async Task<bool> StoreAsync(string part, byte[] buffer, int length, CancellationToken cancellationToken)
    {
        bool exists = _stored.Contains(part);
        bool isReused = exists && await Parts.IsIntactAsync(part, cancellationToken);
        if (!isReused)
        {
            await Parts.WriteAsync(part, buffer.AsMemory(0, length), cancellationToken);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        stats.Add(length, isTransferred: !isReused);
        return exists && !isReused;
    }

    private static long LengthOf(BackupFiles source, string path)
    {
        using IReadableFile file = source.Open(path, CancellationToken.None);
        return file.LengthBytes;
    }
}
