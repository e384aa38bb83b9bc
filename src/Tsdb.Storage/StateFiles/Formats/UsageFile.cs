using System.Text.Json;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>Encodes the USAGE file. Part of the file formats: docs/formats/state-files.md#usage.</summary>
internal static class UsageFile
{
    public const string Name = "USAGE";

    private const int Version = 1;

    public static byte[] Encode(IEnumerable<(string Tenant, Usage Usage)> tenants) => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", Version);
        json.WriteStartArray("tenants");
        foreach ((string tenant, Usage usage) in tenants)
        {
            json.WriteStartObject();
            json.WriteString("name", tenant);
            json.WriteNumber("samples", usage.Samples);
            json.WriteNumber("queries", usage.Queries);
            json.WriteNumber("queryMicroseconds", usage.QueryTime.Ticks / TimeSpan.TicksPerMicrosecond);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    /// <summary>Decodes the file into usage by tenant name.</summary>
    /// <exception cref="Model.Errors.CorruptionException">The file is corrupt.</exception>
    public static Dictionary<string, Usage> Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, file =>
        file.GetProperty("version").GetInt32() == Version
            ? file.GetProperty("tenants").EnumerateArray().ToDictionary(tenant => tenant.GetProperty("name").GetString()!, Read)
            : throw new FormatException("it was written by a newer version"));

    private static Usage Read(JsonElement tenant) => new(
        tenant.GetProperty("samples").GetInt64(),
        tenant.GetProperty("queries").GetInt64(),
        TimeSpan.FromMicroseconds(tenant.GetProperty("queryMicroseconds").GetInt64()));
}
