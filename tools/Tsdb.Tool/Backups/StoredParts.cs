using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Tool.Backups;

/// <summary>Reads parts of backups, and checks the bytes of each before it returns them. Safe for concurrent use.</summary>
/// <param name="store">The backup store.</param>
internal sealed class StoredParts(IObjectStore store)
{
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
            + "Delete it; the next backup uploads it again if the data directory still has it");
    }
}
