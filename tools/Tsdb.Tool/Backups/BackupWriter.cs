using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Tool.Backups;

/// <summary>Backs up a data directory that no other process has open. Used once, by one caller.</summary>
/// <remarks>
/// Parts already in the store are not uploaded again, even if they come from an interrupted backup. Files in the newest backup are not even read.
/// </remarks>
/// <param name="files">The disk; only read.</param>
/// <param name="directory">The data directory.</param>
/// <param name="store">The backup store.</param>
/// <param name="stats">Receives progress.</param>
/// <param name="time">Measures elapsed time only.</param>
/// <param name="onCorrupt">Called for corrupt block files, which are backed up as they are, and for a corrupt catalog of the newest backup.</param>
internal sealed class BackupWriter(
    IFileSystem files, string directory, IObjectStore store, TransferStats stats, TimeProvider time, Action<CorruptionException> onCorrupt)
{
    private const int MaxConcurrentParts = 4;

    private readonly BackupMarkers _markers = new(store, time);
    private readonly HashSet<string> _stored = new(StringComparer.Ordinal); // parts that are stored or in flight
    private readonly Dictionary<FileDigest, BackupFile> _known = []; // files of the newest backup

    /// <summary>Uploads the missing parts, then the catalog.</summary>
    /// <param name="name">A unique name for the backup.</param>
    /// <param name="cancellationToken">Cancels the backup; the next one reuses the uploaded parts.</param>
    /// <exception cref="ObjectStoreException">The store cannot be read or written.</exception>
    public async Task<BackupCatalog> WriteAsync(string name, CancellationToken cancellationToken)
    {
        using var source = new BackupFiles(files, new DataDirectory(directory));
        string[] paths = source.List(onCorrupt);
        stats.AddExpected(paths.Sum(path => LengthOf(source, path)));
        await _markers.BeginBackupAsync(name, cancellationToken);
        await LoadExistingAsync(cancellationToken);
        Dictionary<string, FileDigest> digests = ReadDigests(paths);
        var written = new List<BackupFile>();
        await using (var window = new WorkWindow<int>(MaxConcurrentParts, sent => stats.Add(sent, isTransferred: true), cancellationToken))
        {
            foreach (string path in paths)
            {
                written.Add(await WriteFileAsync(source, path, digests.TryGetValue(path, out FileDigest digest) ? digest : null, window, cancellationToken));
            }

            await window.CompleteAsync();
        }

        var catalog = new BackupCatalog(name, written);
        await CheckAsync(catalog, cancellationToken);
        await store.WriteAsync(BackupCatalog.PathOf(name), BackupCatalogFile.Encode(catalog), cancellationToken);
        await _markers.EndBackupAsync(cancellationToken);
        return catalog;
    }

    // Another program may have deleted old backups, and parts with them, while this one was written.
    private async Task CheckAsync(BackupCatalog catalog, CancellationToken cancellationToken)
    {
        HashSet<string> missing = [.. catalog.Files.SelectMany(file => file.Parts)];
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
        IReadOnlyList<string> backups = await BackupCatalog.ListAsync(store, cancellationToken);
        try
        {
            foreach (BackupFile file in backups.Count > 0 ? (await BackupCatalog.ReadAsync(store, backups[^1], cancellationToken)).Files : [])
            {
                _known[file.Digest] = file;
            }
        }
        catch (CorruptionException error)
        {
            onCorrupt(error); // without the catalog no file is known, so every file is read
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
        BackupFiles source, string path, FileDigest? expected, WorkWindow<int> window, CancellationToken cancellationToken)
    {
        string name = path.Replace(Path.DirectorySeparatorChar, '/');
        if (expected is { } digest && _known.TryGetValue(digest, out BackupFile? same) && same.Parts.All(_stored.Contains))
        {
            stats.Add(digest.LengthBytes, isTransferred: false);
            return same with { Path = name };
        }

        if (path == TokenFile.Name)
        {
            return await WriteTokensAsync(cancellationToken);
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
            if (_stored.Add(root))
            {
                await window.StartAsync(stop => SendAsync(BackupCatalog.PathOfPart(root), buffer, length, stop));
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

    private async Task<BackupFile> WriteTokensAsync(CancellationToken cancellationToken)
    {
        byte[] content = BackupAccess.ReadTokenFile(files, Path.Combine(directory, TokenFile.Name), onCorrupt);
        var parts = new List<string>();
        foreach (byte[] part in content.Chunk(BackupFile.PartBytes).DefaultIfEmpty([]))
        {
            parts.Add(MerkleTree.RootOf(MerkleTree.LeavesOf(part)));
            bool isNew = _stored.Add(parts[^1]);
            if (isNew)
            {
                await store.WriteAsync(BackupCatalog.PathOfPart(parts[^1]), part, cancellationToken);
            }

            stats.Add(part.Length, isTransferred: isNew);
        }

        return new BackupFile(TokenFile.Name, new FileDigest(content.Length, MerkleTree.RootOf(MerkleTree.LeavesOf(content))), parts);
    }

    private async Task<int> SendAsync(string name, byte[] buffer, int length, CancellationToken cancellationToken)
    {
        await store.WriteAsync(name, buffer.AsMemory(0, length), cancellationToken);
        ArrayPool<byte>.Shared.Return(buffer);
        return length;
    }

    private static long LengthOf(BackupFiles source, string path)
    {
        using IReadableFile file = source.Open(path, CancellationToken.None);
        return file.LengthBytes;
    }
}
