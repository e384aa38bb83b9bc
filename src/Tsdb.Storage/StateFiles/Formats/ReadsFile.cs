using System.Text.Json;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>The READS file: what a server's queries have read. Part of the file formats: docs/formats/state-files.md#reads.</summary>
/// <param name="SinceMs">The start of the observation, in Unix milliseconds.</param>
/// <param name="StoppedMs">Its end.</param>
/// <param name="Roster">Identifies the other nodes that have served reads meanwhile.</param>
/// <param name="Tenants">The reads of each tenant that has any.</param>
internal sealed record ReadsFile(long SinceMs, long StoppedMs, IReadOnlyList<string> Roster, IReadOnlyDictionary<TenantId, LastReads> Tenants)
{
    public const string Name = "READS";

    private const int Version = 1;

    /// <exception cref="Model.Errors.CorruptionException">The file is corrupt.</exception>
    public static ReadsFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, file =>
        file.GetProperty("version").GetInt32() == Version
            ? new ReadsFile(
                file.GetProperty("since").GetInt64(),
                file.GetProperty("stopped").GetInt64(),
                [.. file.GetProperty("roster").EnumerateArray().Select(node => node.GetString()!)],
                file.GetProperty("tenants").EnumerateArray().ToDictionary(
                    tenant => new TenantId(tenant.GetProperty("id").GetUInt32()),
                    tenant => new LastReads(tenant.GetProperty("since").GetInt64(), ReadTimes(tenant, "metrics"), ReadTimes(tenant, "selectors"))))
            : throw new FormatException("it was written by a newer version"));

    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", Version);
        json.WriteNumber("since", SinceMs);
        json.WriteNumber("stopped", StoppedMs);
        json.WriteStrings("roster", Roster);
        json.WriteStartArray("tenants");
        foreach ((TenantId tenant, LastReads reads) in Tenants)
        {
            json.WriteStartObject();
            json.WriteNumber("id", tenant.Value);
            json.WriteNumber("since", reads.SinceMs);
            WriteTimes(json, "metrics", reads.Metrics);
            WriteTimes(json, "selectors", reads.Selectors);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    private static Dictionary<string, long> ReadTimes(JsonElement tenant, string name) =>
        tenant.GetProperty(name).EnumerateObject().ToDictionary(entry => entry.Name, entry => entry.Value.GetInt64());

    private static void WriteTimes(Utf8JsonWriter json, string name, Dictionary<string, long> times)
    {
        json.WriteStartObject(name);
        foreach ((string key, long timeMs) in times)
        {
            json.WriteNumber(key, timeMs);
        }

        json.WriteEndObject();
    }
}

/// <summary>When a tenant's metrics were last read through one node, in Unix milliseconds.</summary>
/// <param name="SinceMs">Every read from this time on is included. Earlier ones may be.</param>
/// <param name="Metrics">The reads by metric name.</param>
/// <param name="Selectors">The reads by a selector that names no single metric.</param>
internal sealed record LastReads(long SinceMs, Dictionary<string, long> Metrics, Dictionary<string, long> Selectors);
