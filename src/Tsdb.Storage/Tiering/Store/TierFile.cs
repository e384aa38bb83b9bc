using System.Collections.Immutable;
using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>The content of the file <c>TIER</c> (docs/formats/tier.md#storage-tier). Immutable.</summary>
/// <param name="Address">The storage tier, for the tools that work on the data directory.</param>
internal sealed record TierFile(TierAddress Address)
{
    private const int FormatVersion = 1;

    /// <summary>The name of this directory's holder; null until one is written, and in a snapshot.</summary>
    public BlockId? Holder { get; init; }

    /// <summary>The number of the last revision of the holder whose write was begun.</summary>
    public long Revision { get; init; }

    /// <summary>The runs of this directory that may have written the holder last. If another has, this directory is a clone.</summary>
    public IReadOnlyList<BlockId> Writers { get; init; } = [];

    /// <summary>The hash of what the holder lists, so that a start needs no request.</summary>
    public UInt128 Published { get; init; }

    /// <summary>When garbage was last collected, in Unix milliseconds.</summary>
    public long CollectedMs { get; init; }

    /// <summary>The local block that is being uploaded, and its id in the tier.</summary>
    public (BlockId Block, BlockId Id)? Upload { get; init; }

    /// <summary>The host, path and inode at which the holder was last written; null if release 0.3.0 did that.</summary>
    public string? Location { get; init; }

    /// <summary>The grace period that was last in force.</summary>
    public TimeSpan Grace { get; init; }

    /// <summary>The <see cref="IFileSystem.MountOf"/> under which <see cref="Grace"/> was the setting.</summary>
    public string? Mount { get; init; }

    /// <summary>When the holder was last written, in Unix milliseconds; 0 if it is new.</summary>
    public long RenewedMs { get; init; }

    /// <summary>The holders that this directory has left, oldest first.</summary>
    public IReadOnlyList<BlockId> Former { get; init; } = [];

    /// <summary>The releases of blocks that are still in the tier.</summary>
    public ImmutableSortedDictionary<BlockId, BlockRelease> Released { get; init; } = ImmutableSortedDictionary<BlockId, BlockRelease>.Empty;

    /// <summary>Returns a copy in which more blocks are released.</summary>
    public TierFile WithReleased(IEnumerable<BlockId> blocks, BlockRelease release) =>
        this with { Released = blocks.Aggregate(Released, (all, block) => all.SetItem(block, release)) };

    /// <summary>Reads the file of a data directory; null if it has none.</summary>
    /// <exception cref="CorruptionException">It is corrupt.</exception>
    /// <exception cref="DataFolderException">It has a newer version.</exception>
    public static TierFile? TryRead(IFileSystem files, DataDirectory directory) =>
        files.FileExists(directory.TierFile) ? Decode(files.ReadWhole(directory.TierFile), directory.TierFile) : null;

    /// <summary>Decodes the file's bytes.</summary>
    /// <inheritdoc cref="TryRead" path="/exception"/>
    public static TierFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
    {
        RequireVersion(root, path);
        var file = new TierFile(TierAddress.Read(root))
        {
            Holder = TextOf("holder") is { } holder ? BlockId.Parse(holder) : null,
            Revision = root.TryGetProperty("revision"u8, out JsonElement revision) ? revision.GetInt64() : 0,
            Writers = ReadIds(root, "writers"),
            Published = TierMembers.ReadHash(root.GetProperty("published"u8)),
            CollectedMs = root.GetProperty("collectedMs"u8).GetInt64(),
            Upload = TextOf("uploadOf") is { } block ? (BlockId.Parse(block), BlockId.Parse(TextOf("uploadId"))) : null,
        };
        return !root.TryGetProperty("released"u8, out JsonElement released) ? file : file with
        {
            Location = TextOf("location"),
            Grace = TimeSpan.FromMilliseconds(root.GetProperty("graceMs"u8).GetInt64()),
            Mount = TextOf("mount"),
            RenewedMs = root.GetProperty("renewedMs"u8).GetInt64(),
            Former = ReadIds(root, "former"),
            Released = released.EnumerateObject().ToImmutableSortedDictionary(block => BlockId.Parse(block.Name), block => BlockRelease.Read(block.Value)),
        };

        string? TextOf(string name) => root.GetProperty(name).GetString();
    });

    /// <summary>Checks the version of this file or of a holder.</summary>
    /// <exception cref="DataFolderException">It is newer.</exception>
    public static void RequireVersion(JsonElement root, string path)
    {
        if (root.GetProperty("formatVersion"u8).GetInt32() is > FormatVersion and var version)
        {
            throw new DataFolderException(path, $"{path} has format version {version}; this release reads up to version {FormatVersion}.");
        }
    }

    /// <summary>Writes the version of this file or of a holder.</summary>
    public static void WriteVersion(Utf8JsonWriter json) => json.WriteNumber("formatVersion"u8, FormatVersion);

    /// <summary>The file's bytes.</summary>
    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        WriteVersion(json);
        Address.Write(json);
        json.WriteString("holder"u8, Holder?.ToString());
        json.WriteNumber("revision"u8, Revision);
        json.WriteStrings("writers", Writers);
        json.WriteString("published"u8, TierMembers.Format(Published));
        json.WriteNumber("collectedMs"u8, CollectedMs);
        json.WriteString("uploadOf"u8, Upload?.Block.ToString());
        json.WriteString("uploadId"u8, Upload?.Id.ToString());
        if (Location is null && Released.IsEmpty)
        {
            return;
        }

        json.WriteString("location"u8, Location);
        json.WriteNumber("graceMs"u8, (long)Grace.TotalMilliseconds);
        json.WriteString("mount"u8, Mount);
        json.WriteNumber("renewedMs"u8, RenewedMs);
        json.WriteStrings("former", Former);
        json.WriteStartObject("released"u8);
        foreach ((BlockId id, BlockRelease release) in Released)
        {
            release.Write(json, id.ToString());
        }

        json.WriteEndObject();
    });

    public static BlockId[] ReadIds(JsonElement json, string name) => [.. json.GetProperty(name).EnumerateArray().Select(id => BlockId.Parse(id.GetString()))];
}
