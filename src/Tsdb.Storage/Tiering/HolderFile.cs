using System.IO.Hashing;
using System.Text.Json;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Records;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>The content of a holder: the blocks in the storage tier that one data directory needs (docs/formats.md#storage-tier). Immutable.</summary>
/// <param name="Writer">The run of the data directory that wrote it.</param>
/// <param name="Owner">Tells operators whose it is.</param>
/// <param name="Node">The id of the cluster node; null for a single server.</param>
/// <param name="Blocks">The blocks, by id, with the content digest of each that others may adopt.</param>
internal sealed record HolderFile(BlockId Writer, string Owner, string? Node, IReadOnlyDictionary<BlockId, UInt128?> Blocks)
{
    /// <summary>The hash of all but the writer.</summary>
    public UInt128 ContentHash => XxHash128.HashToUInt128((this with { Writer = default }).Encode());

    /// <summary>Decodes a holder.</summary>
    /// <exception cref="Model.Errors.CorruptionException">It is corrupt.</exception>
    /// <exception cref="Model.Errors.DataFolderException">It has a newer version.</exception>
    public static HolderFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
    {
        TierFile.RequireVersion(root, path);
        return new HolderFile(
            BlockId.Parse(root.GetProperty("writer"u8).GetString()),
            root.GetProperty("owner"u8).GetString() ?? "",
            root.GetProperty("node"u8).GetString(),
            root.GetProperty("blocks"u8).EnumerateObject().ToDictionary(
                block => BlockId.Parse(block.Name),
                block => block.Value.ValueKind == JsonValueKind.Null ? (UInt128?)null : TierMembers.ReadHash(block.Value)));
    });

    /// <summary>The object's bytes.</summary>
    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        TierFile.WriteVersion(json);
        json.WriteString("writer"u8, Writer.ToString());
        json.WriteString("owner"u8, Owner);
        json.WriteString("node"u8, Node);
        json.WriteStartObject("blocks"u8);
        foreach ((BlockId id, UInt128? digest) in Blocks.OrderBy(block => block.Key))
        {
            json.WriteString(id.ToString(), digest is { } hash ? TierMembers.Format(hash) : null);
        }

        json.WriteEndObject();
    });
}
