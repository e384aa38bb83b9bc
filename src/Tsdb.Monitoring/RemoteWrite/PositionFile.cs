using System.Text.Json;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;
using Tsdb.Storage.Sending;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>The file with the position of each endpoint (docs/formats/state-files.md#remote_write).</summary>
internal static class PositionFile
{
    public const string Name = "REMOTE_WRITE";

    private const int Version = 3; // version 1 has no owed ranges, and the writers of version 2 sent every database
    private const string SentAllMember = "sentAllDatabases";

    /// <param name="positions">By the name of the endpoint.</param>
    /// <param name="hasSentAll">See <see cref="SentDatabases.AwaitsRecord"/>.</param>
    public static byte[] Encode(IReadOnlyDictionary<string, SendPosition> positions, bool hasSentAll = false) => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", Version);
        json.WriteBoolean(SentAllMember, hasSentAll);
        json.WriteStartArray("endpoints");
        foreach ((string name, SendPosition position) in positions.OrderBy(entry => entry.Key, StringComparer.Ordinal))
        {
            json.WriteStartObject();
            json.WriteString("name", name);
            json.WriteNumber("timeNs", position.TimeNs);
            json.WriteString("shards", position.Shards?.ToString());
            PositionJson.Write(json, position);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    /// <exception cref="Model.Errors.CorruptionException">The file is corrupt, or has a newer version.</exception>
    public static Dictionary<string, SendPosition> Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, file =>
        file.GetProperty("version").GetInt32() is >= 1 and <= Version
            ? file.GetProperty("endpoints").EnumerateArray().ToDictionary(endpoint => endpoint.GetProperty("name").GetString()!, Read)
            : throw new FormatException("it was written by a newer version"));

    /// <summary>Returns true if a file that <see cref="Decode"/> accepts says that an earlier release has sent every database.</summary>
    public static bool HasSentAll(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, file =>
        file.TryGetProperty(SentAllMember, out JsonElement member) ? member.GetBoolean() : file.GetProperty("endpoints").GetArrayLength() > 0);

    private static SendPosition Read(JsonElement endpoint)
    {
        ShardSet? shards = endpoint.GetProperty("shards").GetString() is { } text
            ? text.Length == 0 ? ShardSet.Empty : ShardSet.TryParse(text) ?? throw new FormatException("the shards are invalid")
            : null;
        return PositionJson.Read(endpoint) with { Shards = shards };
    }
}
