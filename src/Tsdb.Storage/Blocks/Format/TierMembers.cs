using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Samples;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>Reads and writes the members that version 6 adds to <c>meta.json</c> (docs/formats/blocks.md#metajson).</summary>
internal static class TierMembers
{
    public static void Write(Utf8JsonWriter json, BlockMeta meta)
    {
        if (meta.FilesId != meta.Id)
        {
            json.WriteString("filesId"u8, meta.FilesId.ToString());
        }

        WriteDeletions(json, meta.Deletions, meta.ForeignBytes);
        if (meta.Tier is { } tier)
        {
            WriteLocation(json, tier);
        }
    }

    public static BlockMeta Read(JsonElement root, BlockMeta meta, string path)
    {
        (IReadOnlyList<Tombstone> deletions, long foreignBytes) = ReadDeletions(root, path);
        return meta with
        {
            FilesId = root.TryGetProperty("filesId"u8, out JsonElement id) ? BlockId.Parse(id.GetString()) : default,
            Deletions = deletions,
            ForeignBytes = foreignBytes,
            Tier = root.TryGetProperty("tier"u8, out JsonElement tier) ? ReadLocation(tier) : null,
        };
    }

    public static void WriteDeletions(Utf8JsonWriter json, IReadOnlyList<Tombstone> deletions, long foreignBytes)
    {
        if (deletions.Count > 0)
        {
            // The format requires ascending sequence numbers.
            Tombstone[] numbered = [.. deletions.Select((deletion, i) => deletion with { Sequence = new SequenceNumber((ulong)i + 1) })];
            json.WriteBase64String("deletions"u8, TombstoneFile.Encode(numbered));
            json.WriteNumber("foreignBytes"u8, foreignBytes);
        }
    }

    public static (IReadOnlyList<Tombstone> Deletions, long ForeignBytes) ReadDeletions(JsonElement root, string path) => (
        root.TryGetProperty("deletions"u8, out JsonElement deletions) ? TombstoneFile.Decode(deletions.GetBytesFromBase64(), path).Tombstones : [],
        root.TryGetProperty("foreignBytes"u8, out JsonElement foreign) ? foreign.GetInt64() : 0);

    /// <summary>Formats a digest as 32 hexadecimal digits.</summary>
    public static string Format(UInt128 hash) => hash.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>Reads what <see cref="Format"/> returns.</summary>
    public static UInt128 ReadHash(JsonElement text) => UInt128.Parse(text.GetString() ?? "", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static void WriteLocation(Utf8JsonWriter json, TierLocation tier)
    {
        json.WriteStartObject("tier"u8);
        json.WriteString("id"u8, tier.Id.ToString());
        json.WriteStartArray("days"u8);
        foreach (DayHash day in tier.Days)
        {
            json.WriteStartObject();
            json.WriteNumber("day"u8, day.Day);
            json.WriteString("digest"u8, Format(day.Hash));
            json.WriteNumber("samples"u8, day.SampleCount);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static TierLocation ReadLocation(JsonElement tier) => new(
        BlockId.Parse(tier.GetProperty("id"u8).GetString()),
        [
            .. from day in tier.GetProperty("days"u8).EnumerateArray()
               select new DayHash(day.GetProperty("day"u8).GetInt64(), ReadHash(day.GetProperty("digest"u8)), day.GetProperty("samples"u8).GetInt64()),
        ]);
}
