using System.Text.Json;
using Tsdb.Model.Time;
using Tsdb.Storage.Records;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Sending;

/// <summary>The members of a <see cref="SendPosition"/> that the files REMOTE_WRITE and FORWARD have in common.</summary>
internal static class PositionJson
{
    /// <summary>Writes the members other than <c>timeNs</c>.</summary>
    public static void Write(Utf8JsonWriter json, SendPosition position)
    {
        json.WriteStartArray("wal");
        foreach (WalPosition shard in position.Wal ?? [])
        {
            json.WriteStartObject();
            json.WriteNumber("segment", shard.Segment);
            json.WriteNumber("offset", shard.OffsetBytes);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        if (position.Owed.IsEmpty)
        {
            return;
        }

        json.WriteNumber("owedSinceNs", position.OwedSinceNs);
        json.WriteStartArray("owed");
        foreach (CoveredRange owed in position.Owed.Items)
        {
            json.WriteStartObject();
            json.WriteNumber("minTimeNs", owed.Range.MinTimeNs);
            json.WriteNumber("maxTimeNs", owed.Range.MaxTimeNs);
            json.WriteStartObject("labels");
            foreach ((string name, string[] values) in owed.Series.Labels)
            {
                json.WriteStrings(name, values);
            }

            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    public static SendPosition Read(JsonElement json)
    {
        WalPosition[] wal = [.. json.GetProperty("wal").EnumerateArray()
            .Select(shard => new WalPosition(shard.GetProperty("segment").GetInt64(), shard.GetProperty("offset").GetInt64()))];
        var position = new SendPosition(wal.Length > 0 ? wal : null, json.GetProperty("timeNs").GetInt64(), Shards: null);
        return json.TryGetProperty("owed", out JsonElement owed)
            ? position with { Owed = OwedRanges.Of([.. owed.EnumerateArray().Select(ReadOwed)]), OwedSinceNs = json.GetProperty("owedSinceNs").GetInt64() }
            : position;
    }

    private static CoveredRange ReadOwed(JsonElement json) => new(
        SeriesCover.Of(json.GetProperty("labels").EnumerateObject()
            .Select(label => KeyValuePair.Create(label.Name, label.Value.EnumerateArray().Select(value => value.ToString()).ToArray()))),
        new TimeRange(json.GetProperty("minTimeNs").GetInt64(), json.GetProperty("maxTimeNs").GetInt64()));
}
