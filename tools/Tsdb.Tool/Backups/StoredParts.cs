using System.Collections.Concurrent;
using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Tool.Backups;

/// <summary>Reads and writes the parts of backups, and checks the bytes of each that it reads. Safe for concurrent use.</summary>
/// <param name="store">The backup store.</param>
internal sealed class StoredParts(IObjectStore store)
{
    private const int MaxConcurrentParts = 4;

    private readonly ConcurrentDictionary<string, bool> _isIntact = new(StringComparer.Ordinal); // so that a part shared by many backups is read once

    /// <summary>Writes a part, replacing a corrupt one.</summary>
    public async Task WriteAsync(string part, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        await store.WriteAsync(BackupCatalog.PathOfPart(part), bytes, cancellationToken);
        _isIntact[part] = true;
    }

    /// <summary>Returns true if a part can be read and matches its hash.</summary>
    public async Task<bool> IsIntactAsync(string part, CancellationToken cancellationToken)
    {
        if (_isIntact.TryGetValue(part, out bool isIntact))
        {
            return isIntact;
        }

        try
        {
            using StoredBytes bytes = await store.ReadAsync(BackupCatalog.PathOfPart(part), cancellationToken);
            return _isIntact.GetOrAdd(part, MerkleTree.RootOf(MerkleTree.LeavesOf(bytes.Memory.Span)) == part);
        }
        catch (ObjectStoreException)
        {
            return _isIntact.GetOrAdd(part, false); // missing, archived or on a bad sector: a restore would fail too
        }
    }

    /// <summary>Returns true if all parts can be read and match their hashes.</summary>
    public async Task<bool> AreIntactAsync(IEnumerable<string> parts, CancellationToken cancellationToken)
    {
        bool areIntact = true;
        await using var window = new WorkWindow<bool>(MaxConcurrentParts, isIntact => areIntact &= isIntact, cancellationToken);
        foreach (string part in parts.Distinct().TakeWhile(_ => areIntact))
        {
            await window.StartAsync(stop => IsIntactAsync(part, stop));
        }

        await window.CompleteAsync();
        return areIntact;
    }

    /// <summary>Reads a part; the caller disposes its bytes.</summary>
    /// <returns>The bytes, and the leaves of the Merkle tree over them.</returns>
    /// <exception cref="CorruptionException">The part is corrupt.</exception>
    public async Task<(StoredBytes Bytes, byte[] Leaves)> ReadAsync(BackupFile file, int part, CancellationToken cancellationToken)
    {
        string name = BackupCatalog.PathOfPart(file.Parts[part]);
        StoredBytes bytes = await store.ReadAsync(name, cancellationToken);
        byte[] leaves = MerkleTree.LeavesOf(bytes.Memory.Span);
        if (bytes.Memory.Length == file.LengthOfPart(part) && MerkleTree.RootOf(leaves) == file.Parts[part])
        {
            return (bytes, leaves);
        }

        bytes.Dispose();
        throw new CorruptionException(
            $"{store.Address}/{name}",
            0,
            $"this part of {file.Path} does not match its hash. "
            + "The next backup uploads it again if the data directory still has it");
    }
}
