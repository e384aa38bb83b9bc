using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Records;

namespace Tsdb.Tool.Backups;

/// <summary>The bytes of a catalog (docs/formats/backups.md#backup).</summary>
internal static partial class BackupCatalogFile
{
    private const int Version = 1;

    /// <summary>Encodes a catalog.</summary>
    public static byte[] Encode(BackupCatalog catalog) => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("formatVersion"u8, Version);
        json.WriteString("name"u8, catalog.Name);
        if (catalog.Origin is { } origin)
        {
            WriteOrigin(json, origin);
        }

        if (catalog.HasCorruption)
        {
            json.WriteBoolean("corrupt"u8, true);
        }

        json.WriteStartArray("files"u8);
        foreach (BackupFile file in catalog.Files)
        {
            WriteFile(json, file);
        }

        json.WriteEndArray();
    });

    /// <summary>Decodes a catalog.</summary>
    /// <param name="bytes">The entire file.</param>
    /// <param name="path">Its location, for error messages.</param>
    /// <exception cref="CorruptionException">The catalog is corrupt.</exception>
    /// <exception cref="DataFolderException">The catalog is of a newer version.</exception>
    public static BackupCatalog Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
    {
        int version = root.GetProperty("formatVersion"u8).GetInt32();
        return version <= Version
            ? new BackupCatalog(Text(root, "name"), [.. root.GetProperty("files"u8).EnumerateArray().Select(ReadFile)])
            {
                Origin = root.TryGetProperty("source"u8, out JsonElement source) ? ReadOrigin(source) : null,
                HasCorruption = root.TryGetProperty("corrupt"u8, out JsonElement corrupt) && corrupt.GetBoolean(),
            }
            : throw new DataFolderException(path, $"{path} has backup format version {version}; this release supports up to version {Version}.");
    });

    private static void WriteOrigin(Utf8JsonWriter json, BackupOrigin origin)
    {
        json.WriteStartObject("source"u8);
        json.WriteString("name"u8, origin.Source);
        json.WriteString("location"u8, origin.Location);
        json.WriteString("asOf"u8, origin.AsOf.UtcDateTime);
        json.WriteStartArray("quarantine"u8);
        foreach (string entry in origin.Quarantine)
        {
            json.WriteStringValue(entry);
        }

        json.WriteEndArray();
        CatalogLineage.Write(json, origin);
        json.WriteEndObject();
    }

    private static BackupOrigin ReadOrigin(JsonElement member)
    {
        string[] quarantine = [.. member.GetProperty("quarantine"u8).EnumerateArray().Select(entry => entry.ToString())];
        var origin = new BackupOrigin(Text(member, "name"), Text(member, "location"), member.GetProperty("asOf"u8).GetDateTimeOffset(), quarantine);
        return CatalogLineage.Read(member, origin);
    }

    private static void WriteFile(Utf8JsonWriter json, BackupFile file)
    {
        json.WriteStartObject();
        json.WriteString("path"u8, file.Path);
        json.WriteNumber("lengthBytes"u8, file.Digest.LengthBytes);
        json.WriteString("merkleSha256"u8, file.Digest.MerkleRoot);
        if (file.Parts.Count > 1)
        {
            json.WriteStartArray("parts"u8);
            foreach (string part in file.Parts)
            {
                json.WriteStringValue(part);
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    private static BackupFile ReadFile(JsonElement member)
    {
        var digest = new FileDigest(member.GetProperty("lengthBytes"u8).GetInt64(), Root(Text(member, "merkleSha256")));
        string[] parts = member.TryGetProperty("parts"u8, out JsonElement partArray)
            ? [.. partArray.EnumerateArray().Select(part => Root(part.GetString()))]
            : [digest.MerkleRoot];
        string path = Text(member, "path");
        if (!RelativePath().IsMatch(path) || path.Contains("..", StringComparison.Ordinal))
        {
            throw new FormatException($"\"{path}\" is not a valid path in a data directory");
        }

        return digest.LengthBytes >= 0 && BackupFile.PartCountOf(digest.LengthBytes) == parts.Length
            ? new BackupFile(path, digest, parts)
            : throw new FormatException($"{path} has {parts.Length} parts, which does not match its length");
    }

    private static string Text(JsonElement member, string name) => member.GetProperty(name).GetString() ?? throw new FormatException($"{name} is null");

    private static string Root(string? text) =>
        text is not null && MerkleRoot().IsMatch(text) ? text : throw new FormatException($"\"{text}\" is not a valid hash");

    // A restore writes to this path, so it must not escape the directory.
    [GeneratedRegex(@"^[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+)*\z")]
    private static partial Regex RelativePath();

    [GeneratedRegex(@"^[0-9a-f]{64}\z")]
    private static partial Regex MerkleRoot();
}
