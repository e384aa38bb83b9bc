using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>Encodes the TENANTS file: a header and one record with a line per tenant. Part of the file formats: docs/formats/state-files.md#tenants.</summary>
internal static class TenantFile
{
    public const string Name = "TENANTS";

    private const ulong Magic = 0x544E4554_42445354; // "TSDBTENT"
    private const uint Version = 1;
    private const string Incarnation = "incarnation"; // release 0.3.0 keeps it, like a limit that it does not know

    public static byte[] Encode(IEnumerable<TenantEntry> tenants) => EncodeLines(tenants.Select(ToText));

    /// <summary>Encodes the results of <see cref="ToText"/>.</summary>
    public static byte[] EncodeLines(IEnumerable<string> lines) =>
    [
        .. RecordFormat.EncodeHeader(Magic, Version),
        .. RecordFormat.EncodeRecord(Text.UTF8.GetBytes(string.Join('\n', lines) + "\n"), RecordFormat.HeaderBytes),
    ];

    /// <summary>Decodes the file.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">A newer version wrote the file.</exception>
    public static IReadOnlyList<TenantEntry> Decode(ReadOnlySpan<byte> bytes, string path) =>
        RecordFormat.HasHeader(bytes, Magic, Version, path) && RecordFormat.TryGetPayload(bytes, RecordFormat.HeaderBytes, out ReadOnlySpan<byte> lines)
            ? [.. Text.UTF8.GetString(lines).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(FromText)]
            : throw new CorruptionException(path, 0, "invalid header or checksum");

    /// <summary>Formats a tenant as one line of the file.</summary>
    public static string ToText(TenantEntry tenant) => JsonLine.Write(json =>
    {
        json.WriteStartObject();
        json.WriteString("name", tenant.Name);
        foreach ((string limit, long value) in tenant.Incarnation > 0 ? tenant.Limits.Add(Incarnation, tenant.Incarnation) : tenant.Limits)
        {
            json.WriteNumber(limit, value);
        }

        if (tenant.IsBeingDeleted)
        {
            json.WriteBoolean("deleting", true);
        }

        json.WriteEndObject();
    });

    /// <summary>Parses the output of <see cref="ToText"/>.</summary>
    /// <exception cref="FormatException">A newer version wrote the line.</exception>
    public static TenantEntry FromText(string text) => JsonLine.Read(text, json =>
    {
        var tenant = new TenantEntry(json.GetProperty("name").GetString()!) { IsBeingDeleted = json.TryGetProperty("deleting", out _) };
        Dictionary<string, long> numbers = json.EnumerateObject().Where(member => member.Value.ValueKind == JsonValueKind.Number)
            .ToDictionary(member => member.Name, member => member.Value.GetInt64());
        return tenant with { Incarnation = numbers.GetValueOrDefault(Incarnation), Limits = tenant.Limits.AddRange(numbers).Remove(Incarnation) };
    });
}
