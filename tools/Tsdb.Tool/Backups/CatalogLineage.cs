using System.Text.Json;

namespace Tsdb.Tool.Backups;

/// <summary>The members of a catalog's <c>source</c> that relate the backup to a directory's lineage (docs/formats/backups.md#lineage-in-a-catalog).</summary>
/// <remarks>They have a version of their own, because a restore does not need them, and earlier releases reject a catalog of a newer version.</remarks>
internal static class CatalogLineage
{
    private const int Version = 1;

    /// <summary>Writes the members; nothing if the origin has none.</summary>
    public static void Write(Utf8JsonWriter json, BackupOrigin origin)
    {
        if (origin is { Point: null, LacksReceipt: false, Predecessor: null })
        {
            return;
        }

        json.WriteNumber("lineageVersion"u8, Version);
        if (origin.Point is { } point)
        {
            json.WriteString("run"u8, point.Run);
            json.WriteNumber("sequence"u8, point.Sequence);
            json.WriteString("fingerprint"u8, point.Fingerprint);
            json.WriteBoolean("copy"u8, point.IsCopy);
        }

        if (origin.LacksReceipt)
        {
            json.WriteBoolean("lacksReceipt"u8, true);
        }

        if (origin.Predecessor is { } predecessor)
        {
            json.WriteString("predecessor"u8, predecessor);
        }
    }

    /// <summary>Adds the members to an origin. Those of a newer version are ignored, which can only start a new source, and so deletes no backup.</summary>
    public static BackupOrigin Read(JsonElement source, BackupOrigin origin)
    {
        // Release 0.5.0 wrote version 1 without this member.
        if (source.TryGetProperty("lineageVersion"u8, out JsonElement version) && version.GetInt32() > Version)
        {
            return origin;
        }

        return origin with
        {
            Point = source.TryGetProperty("run"u8, out JsonElement run) ? ReadPoint(source, run.ToString()) : null,
            LacksReceipt = source.TryGetProperty("lacksReceipt"u8, out JsonElement lacks) && lacks.GetBoolean(),
            Predecessor = source.TryGetProperty("predecessor"u8, out JsonElement predecessor) ? predecessor.ToString() : null,
        };
    }

    private static LineagePoint ReadPoint(JsonElement source, string run) => new(
        run,
        source.GetProperty("sequence"u8).GetUInt64(),
        source.GetProperty("fingerprint"u8).GetString() ?? throw new FormatException("fingerprint is null"),
        source.GetProperty("copy"u8).GetBoolean());
}
