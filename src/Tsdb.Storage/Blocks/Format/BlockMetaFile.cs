using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>
/// Reads and writes <c>meta.json</c>: one JSON object whose last member is the CRC-32C of all bytes before it (docs/formats/blocks.md#metajson).
/// </summary>
internal static class BlockMetaFile
{
    private const int MaxLengthBytes = 4 << 20; // about 700 bytes, and 33 for each block it replaces

    /// <summary>The file's bytes.</summary>
    public static byte[] Encode(BlockMeta meta) => ChecksummedJson.Encode(json => WriteMembers(json, meta));

    /// <summary>Encodes the metadata without the file digests, for <see cref="SectionType.Description"/>.</summary>
    public static byte[] EncodeDescription(BlockMeta meta) => ChecksummedJson.Encode(json => WriteDescription(json, meta));

    /// <summary>Reads a block's meta file.</summary>
    /// <exception cref="CorruptionException">The file is missing or corrupt.</exception>
    /// <exception cref="DataFolderException">The block is of a newer version.</exception>
    public static BlockMeta Read(IFileSystem files, string path) => Decode(ReadAll(files, path), path);

    /// <summary>Reads the file's bytes; <paramref name="path"/> is for messages.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static BlockMeta Decode(ReadOnlySpan<byte> bytes, string path) =>
        ChecksummedJson.Decode(bytes, path, members => ReadMembers(members, path));

    /// <summary>Decodes the output of <see cref="EncodeDescription"/>, which has no file digests.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static BlockMeta DecodeDescription(ReadOnlySpan<byte> bytes, string path) =>
        ChecksummedJson.Decode(bytes, path, members => ReadDescription(members, path));

    /// <summary>Reads a block's meta file; null if it is corrupt or missing.</summary>
    /// <exception cref="DataFolderException">The block is of a newer version.</exception>
    public static BlockMeta? TryRead(IFileSystem files, string path)
    {
        try
        {
            return Read(files, path);
        }
        catch (CorruptionException)
        {
            return null;
        }
    }

    private static byte[] ReadAll(IFileSystem files, string path)
    {
        if (!files.FileExists(path))
        {
            throw new CorruptionException(path, 0, "the file is missing");
        }

        using IReadableFile file = files.OpenDamaged(path);
        if (file.LengthBytes > MaxLengthBytes)
        {
            throw new CorruptionException(path, 0, $"it has {file.LengthBytes} bytes; the maximum is {MaxLengthBytes}");
        }

        byte[] bytes = new byte[file.LengthBytes];
        int read = file.ReadAround(0, bytes);
        return bytes[..read];
    }

    private static void WriteMembers(Utf8JsonWriter json, BlockMeta meta)
    {
        WriteDescription(json, meta);
        TierMembers.Write(json, meta);
        json.WriteStartObject("files"u8);
        WriteDigest(json, BlockNames.Chunks, meta.Chunks);
        WriteDigest(json, BlockNames.Index, meta.Index);
        json.WriteEndObject();
    }

    private static void WriteDescription(Utf8JsonWriter json, BlockMeta meta)
    {
        json.WriteNumber("formatVersion"u8, meta.FormatVersion);
        json.WriteString("id"u8, meta.Id.ToString());
        json.WriteNumber("tenant"u8, meta.Tenant.Value);
        json.WriteNumber("level"u8, meta.Level);
        json.WriteNumber("minTimeNs"u8, meta.Range.MinTimeNs);
        json.WriteNumber("maxTimeNs"u8, meta.Range.MaxTimeNs);
        json.WriteNumber("minSequence"u8, meta.MinSequence.Value);
        json.WriteNumber("maxSequence"u8, meta.MaxSequence.Value);
        if (meta.DeletionsThrough > meta.MaxSequence)
        {
            json.WriteNumber("deletionsThrough"u8, meta.DeletionsThrough.Value);
        }

        if (meta.Replaces.Count > 0)
        {
            json.WriteStrings("replaces", meta.Replaces);
        }

        json.WriteNumber("series"u8, meta.SeriesCount);
        json.WriteNumber("chunks"u8, meta.ChunkCount);
        json.WriteNumber("samples"u8, meta.SampleCount);
        if (meta.RollupNs > 0)
        {
            json.WriteNumber("rollupNs"u8, meta.RollupNs);
        }

        if (meta.RolledUp.Count > 0)
        {
            json.WriteStrings("rolledUp", meta.RolledUp);
        }
    }

    private static void WriteDigest(Utf8JsonWriter json, string name, FileDigest digest)
    {
        json.WriteStartObject(name);
        json.WriteNumber("lengthBytes"u8, digest.LengthBytes);
        json.WriteString("merkleSha256"u8, digest.MerkleRoot);
        json.WriteEndObject();
    }

    private static BlockMeta ReadMembers(JsonElement root, string path)
    {
        JsonElement files = root.GetProperty("files"u8);
        return TierMembers.Read(root, ReadDescription(root, path), path) with
        {
            Chunks = ReadDigest(files.GetProperty(BlockNames.Chunks)),
            Index = ReadDigest(files.GetProperty(BlockNames.Index)),
        };
    }

    private static BlockMeta ReadDescription(JsonElement root, string path)
    {
        int version = root.GetProperty("formatVersion"u8).GetInt32();
        if (version > BlockMeta.CurrentFormatVersion)
        {
            throw new DataFolderException(
                path, $"{path} describes a block of format version {version}; this release reads up to version {BlockMeta.CurrentFormatVersion}.");
        }

        return new BlockMeta
        {
            FormatVersion = version,
            Id = ReadId(root.GetProperty("id"u8)),
            Tenant = new TenantId(root.GetProperty("tenant"u8).GetUInt32()),
            Level = root.GetProperty("level"u8).GetInt32(),
            Range = new TimeRange(root.GetProperty("minTimeNs"u8).GetInt64(), root.GetProperty("maxTimeNs"u8).GetInt64()),
            MinSequence = new SequenceNumber(root.GetProperty("minSequence"u8).GetUInt64()),
            MaxSequence = new SequenceNumber(root.GetProperty("maxSequence"u8).GetUInt64()),
            DeletionsThrough = new SequenceNumber(root.TryGetProperty("deletionsThrough"u8, out JsonElement through) ? through.GetUInt64() : 0),
            Replaces = root.TryGetProperty("replaces"u8, out JsonElement replaced) ? [.. replaced.EnumerateArray().Select(ReadId)] : [],
            SeriesCount = root.GetProperty("series"u8).GetInt32(),
            ChunkCount = root.GetProperty("chunks"u8).GetInt32(),
            SampleCount = root.GetProperty("samples"u8).GetInt64(),
            RollupNs = root.TryGetProperty("rollupNs"u8, out JsonElement rollupNs) ? rollupNs.GetInt64() : 0,
            RolledUp = root.TryGetProperty("rolledUp"u8, out JsonElement rules) ? [.. rules.EnumerateArray().Select(rule => rule.GetString() ?? "")] : [],
            Chunks = default,
            Index = default,
        };
    }

    private static BlockId ReadId(JsonElement member) => BlockId.Parse(member.GetString());

    private static FileDigest ReadDigest(JsonElement member) =>
        new(member.GetProperty("lengthBytes"u8).GetInt64(), member.GetProperty("merkleSha256"u8).GetString() ?? "");
}
