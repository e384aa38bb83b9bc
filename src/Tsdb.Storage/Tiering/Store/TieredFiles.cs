using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>Transfers whole files of blocks to and from the storage tier, past the cache. Safe for concurrent use.</summary>
/// <remarks>Failures of the store are <see cref="UnavailableException"/>s.</remarks>
/// <param name="store">The store.</param>
internal sealed class TieredFiles(TierStore store)
{
    private const int Attempts = 3; // bytes can be altered in transit

    /// <summary>Uploads a local block, and reads it back. Objects that an earlier attempt has stored are not sent again.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The block's directory.</param>
    /// <param name="tiered">Its metadata, with its location in the tier.</param>
    /// <param name="cancellationToken">Cancels the upload.</param>
    /// <returns>False if what the store returns differs from the block.</returns>
    public async Task<bool> TryUploadAsync(IFileSystem files, string directory, BlockMeta tiered, CancellationToken cancellationToken)
    {
        BlockId id = tiered.Tier!.Id;
        IReadOnlyList<StoredObject> listed = await store.ListAsync(ObjectNames.DirectoryOf(id), cancellationToken).ConfigureAwait(false);
        HashSet<string> stored = [.. listed.Select(found => ObjectNames.FileOf(id, found.Name))];
        foreach (TieredFile file in (TieredFile[])[TieredFile.ChunksOf(tiered), TieredFile.IndexOf(tiered)])
        {
            await UploadAsync(files, directory, file, stored.Contains, cancellationToken).ConfigureAwait(false);
            if (!await MatchesAsync(file, onPart: null, cancellationToken).ConfigureAwait(false))
            {
                return false;
            }
        }

        foreach (string name in ((string[])[BlockNames.Parity, BlockNames.Meta]).Where(name => files.FileExists(Path.Combine(directory, name))))
        {
            byte[] bytes = files.ReadWhole(Path.Combine(directory, name));
            await store.WriteAsync(ObjectNames.FileOf(id, name), bytes, cancellationToken).ConfigureAwait(false);
            if (await store.TryReadAsync(ObjectNames.FileOf(id, name), cancellationToken).ConfigureAwait(false) is not { } copy || !copy.SequenceEqual(bytes))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Uploads the parts of a file in a local directory, except those whose names are skipped.</summary>
    public async Task UploadAsync(IFileSystem files, string directory, TieredFile file, Predicate<string> isSkipped, CancellationToken cancellationToken)
    {
        using IReadableFile local = files.OpenForReading(Path.Combine(directory, file.Name));
        foreach (int part in Enumerable.Range(0, file.PartCount).Where(part => !isSkipped(file.NameOf(part))))
        {
            using var bytes = new StoredBytes(file.LengthOf(part));
            local.Read(TieredFile.OffsetOf(part), bytes.Memory.Span);
            await store.WriteAsync(file.NameOf(part), bytes.Memory, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Downloads a file to a new path, with zeros for what the store lacks. The copy is durable.</summary>
    /// <returns>False if it does not match its digest.</returns>
    public async Task<bool> DownloadAsync(TieredFile file, IFileSystem files, string path, CancellationToken cancellationToken)
    {
        using IWritableFile copy = files.CreateFile(path);
        bool matches = await MatchesAsync(file, copy.Write, cancellationToken).ConfigureAwait(false);
        copy.Sync();
        return matches;
    }

    /// <summary>Reads a file, and returns true if it matches its digest. It is read again after a mismatch.</summary>
    /// <param name="file">The file.</param>
    /// <param name="onPart">Receives each part and its offset; may be null.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async Task<bool> MatchesAsync(TieredFile file, Action<long, ReadOnlySpan<byte>>? onPart, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            using var merkle = new MerkleTree();
            for (int part = 0; part < file.PartCount; part++)
            {
                using var bytes = new StoredBytes(file.LengthOf(part));
                await ReadPartAsync(file, part, bytes.Memory, cancellationToken).ConfigureAwait(false);
                merkle.Append(bytes.Memory.Span);
                onPart?.Invoke(TieredFile.OffsetOf(part), bytes.Memory.Span);
            }

            if (merkle.Finish() == file.Digest.MerkleRoot)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reads a part into memory of its length, with zeros for what the store lacks.</summary>
    public Task ReadPartAsync(TieredFile file, int part, Memory<byte> into, CancellationToken cancellationToken)
    {
        into.Span.Clear();
        return store.TryReadAsync(
            file.NameOf(part), 0, into.Length, (offset, extent) => extent.CopyTo(into.Span[offset..]), TierStore.BackgroundTimeout, cancellationToken);
    }

    /// <summary>Reads the metadata that a block had where it was uploaded.</summary>
    /// <exception cref="CorruptionException">It is corrupt or missing.</exception>
    public async Task<BlockMeta> ReadMetaAsync(BlockId block, CancellationToken cancellationToken)
    {
        string name = ObjectNames.FileOf(block, BlockNames.Meta);
        string path = $"{store.Address}/{name}";
        return BlockMetaFile.Decode(
            await store.TryReadAsync(name, cancellationToken).ConfigureAwait(false) ?? throw new CorruptionException(path, 0, "the object is missing"), path);
    }
}
