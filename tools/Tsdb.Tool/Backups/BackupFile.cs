using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Tool.Backups;

/// <summary>A file in a backup, split into parts that are stored as content-addressed objects.</summary>
/// <param name="Path">Its path in the data directory, with forward slashes.</param>
/// <param name="Digest">Its length and Merkle root.</param>
/// <param name="Parts">The parts in order, at least one: the Merkle root of each as if it were a file.</param>
internal sealed record BackupFile(string Path, FileDigest Digest, IReadOnlyList<string> Parts)
{
    /// <summary>Bytes of each part but the last: two levels of the Merkle tree, 16 MiB.</summary>
    public const int PartBytes = MerkleTree.ExtentBytes * MerkleTree.FanOut * MerkleTree.FanOut;

    /// <summary>How many parts a file of some length has.</summary>
    public static long PartCountOf(long lengthBytes) => Math.Max(1, (lengthBytes + PartBytes - 1) / PartBytes);

    /// <summary>The length of a part.</summary>
    public int LengthOfPart(int part) => (int)Math.Min(PartBytes, Digest.LengthBytes - OffsetOfPart(part));

    /// <summary>The file offset of a part.</summary>
    public static long OffsetOfPart(int part) => (long)part * PartBytes;
}
