using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text.Json;
using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Records;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>The content of a holder: the blocks in the storage tier that one data directory needs (docs/formats/tier.md#storage-tier). Immutable.</summary>
/// <param name="Writer">The run of the data directory that wrote it.</param>
/// <param name="Owner">Its host and path.</param>
/// <param name="Node">The id of the cluster node; null for a single server.</param>
/// <param name="Blocks">The blocks that must not be deleted, by id, with the content digest of each that is part of the directory's data.</param>
internal sealed record HolderFile(BlockId Writer, string Owner, string? Node, IReadOnlyDictionary<BlockId, UInt128?> Blocks)
{
    /// <summary>The directory's grace period; null if release 0.3.0 wrote the holder, which then lacks the following members too.</summary>
    public TimeSpan? Grace { get; init; }

    /// <summary>The local blocks that refer to <see cref="Blocks"/>, or did.</summary>
    public IReadOnlyList<HeldBlock> Local { get; init; } = [];

    /// <summary>The blocks that the directory has released, each with true if what replaces it is not in the tier yet.</summary>
    public IReadOnlyDictionary<BlockId, bool> Released { get; init; } = ImmutableDictionary<BlockId, bool>.Empty;

    /// <summary>The virtual shards of the node's group; null if it is not sharded, or ran release 0.4.0.</summary>
    public ShardSet? Shards { get; init; }

    /// <summary>The hash of all but the writer.</summary>
    public UInt128 ContentHash => XxHash128.HashToUInt128((this with { Writer = default }).Encode());

    /// <summary>Returns true if a block stays listed until the directory releases it.</summary>
    public bool Keeps(BlockId block) => Blocks.GetValueOrDefault(block) is not null && !Released.ContainsKey(block);

    /// <summary>Decodes a holder.</summary>
    /// <exception cref="Model.Errors.CorruptionException">It is corrupt.</exception>
    /// <exception cref="Model.Errors.DataFolderException">It has a newer version.</exception>
    public static HolderFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
    {
        TierFile.RequireVersion(root, path);
        var holder = new HolderFile(
            BlockId.Parse(root.GetProperty("writer"u8).GetString()),
            root.GetProperty("owner"u8).GetString() ?? "",
            root.GetProperty("node"u8).GetString(),
            root.GetProperty("blocks"u8).EnumerateObject().ToDictionary(
                block => BlockId.Parse(block.Name),
                block => block.Value.ValueKind == JsonValueKind.Null ? (UInt128?)null : TierMembers.ReadHash(block.Value)));
        return !root.TryGetProperty("graceMs"u8, out JsonElement grace) ? holder : holder with
        {
            Grace = TimeSpan.FromMilliseconds(grace.GetInt64()),
            Shards = root.TryGetProperty("shards"u8, out JsonElement shards) ? ShardSet.TryParse(shards.GetString() ?? "") : null,
            Local = [.. root.GetProperty("local"u8).EnumerateObject().Select(block => HeldBlock.Read(block, path))],
            Released = root.GetProperty("released"u8).EnumerateObject()
                .ToDictionary(block => BlockId.Parse(block.Name), block => block.Value.GetBoolean()),
        };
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
        if (Grace is not { } grace)
        {
            return;
        }

        json.WriteNumber("graceMs"u8, (long)grace.TotalMilliseconds);
        if (Shards is { Count: > 0 })
        {
            json.WriteString("shards"u8, Shards.ToString());
        }

        json.WriteStartObject("local"u8);
        foreach (HeldBlock block in Local.OrderBy(block => block.Id))
        {
            block.Write(json);
        }

        json.WriteEndObject();
        json.WriteStartObject("released"u8);
        foreach ((BlockId id, bool isLastCopy) in Released.OrderBy(block => block.Key))
        {
            json.WriteBoolean(id.ToString(), isLastCopy);
        }

        json.WriteEndObject();
    });
}
