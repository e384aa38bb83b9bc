using System.Text.Json;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>The file with the position of each endpoint (docs/formats.md#remote_write).</summary>
internal static class PositionFile
{
    public const string Name = "REMOTE_WRITE";

    private const int Version = 1;

    public static byte[] Encode(IReadOnlyDictionary<string, SendPosition> positions) => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", Version);
        json.WriteStartArray("endpoints");
        foreach ((string name, SendPosition position) in positions.OrderBy(entry => entry.Key, StringComparer.Ordinal))
        {
            json.WriteStartObject();
            json.WriteString("name", name);
            json.WriteNumber("timeNs", position.TimeNs);
            json.WriteString("shards", position.Shards?.ToString());
            json.WriteNumber("shardsSeenNs", position.TimeNs); // release 0.3.0 requires it
            json.WriteStartArray("wal");
            foreach (WalPosition shard in position.Wal ?? [])
            {
                json.WriteStartObject();
                json.WriteNumber("segment", shard.Segment);
                json.WriteNumber("offset", shard.OffsetBytes);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    /// <exception cref="Model.Errors.CorruptionException">The file is corrupt, or has a newer version.</exception>
    public static Dictionary<string, SendPosition> Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, file =>
        file.GetProperty("version").GetInt32() == Version
            ? file.GetProperty("endpoints").EnumerateArray().ToDictionary(endpoint => endpoint.GetProperty("name").GetString()!, Read)
            : throw new FormatException("it was written by a newer version"));

    private static SendPosition Read(JsonElement endpoint)
    {
        WalPosition[] wal = [.. endpoint.GetProperty("wal").EnumerateArray()
            .Select(shard => new WalPosition(shard.GetProperty("segment").GetInt64(), shard.GetProperty("offset").GetInt64()))];
        ShardSet? shards = endpoint.GetProperty("shards").GetString() is { } text
            ? text.Length == 0 ? ShardSet.Empty : ShardSet.TryParse(text) ?? throw new FormatException("the shards are invalid")
            : null;
        return new SendPosition(wal.Length > 0 ? wal : null, endpoint.GetProperty("timeNs").GetInt64(), shards);
    }
}
