using System.Globalization;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>A data file of a block in the storage tier, where it is stored in parts.</summary>
/// <param name="Block">The block's id in the tier.</param>
/// <param name="Name">The file's name in a local block.</param>
/// <param name="Digest">Its length and Merkle root.</param>
internal readonly record struct TieredFile(BlockId Block, string Name, FileDigest Digest)
{
    public int PartCount => (int)((Digest.LengthBytes + ObjectNames.PartBytes - 1) / ObjectNames.PartBytes);

    public static TieredFile ChunksOf(BlockMeta tiered) => new(tiered.Tier!.Id, BlockNames.Chunks, tiered.Chunks);

    public static TieredFile IndexOf(BlockMeta tiered) => new(tiered.Tier!.Id, BlockNames.Index, tiered.Index);

    public static long OffsetOf(int part) => (long)part * ObjectNames.PartBytes;

    public int LengthOf(int part) => (int)Math.Min(ObjectNames.PartBytes, Digest.LengthBytes - OffsetOf(part));

    /// <summary>Returns the name of a part's object.</summary>
    public string NameOf(int part) => ObjectNames.FileOf(Block, Path.ChangeExtension(Name, part.ToString(CultureInfo.InvariantCulture)));

    /// <summary>Returns the name of a part that a listing of the block's directory lacks; null if it has all.</summary>
    public string? FindMissingPart(IEnumerable<StoredObject> listed) => MissingParts(listed).Select(NameOf).FirstOrDefault();

    /// <summary>Returns the parts that such a listing lacks.</summary>
    public IEnumerable<int> MissingParts(IEnumerable<StoredObject> listed)
    {
        BlockId block = Block;
        return Enumerable.Range(0, PartCount).ExceptBy(listed.Select(found => ObjectNames.FileOf(block, found.Name)), NameOf);
    }
}
