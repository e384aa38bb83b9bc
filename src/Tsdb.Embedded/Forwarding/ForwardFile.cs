using System.IO.Hashing;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Storage.Records;
using Tsdb.Storage.Sending;

namespace Tsdb.Embedded.Forwarding;

/// <summary>The file with the state of forwarding (docs/formats/state-files.md#forward).</summary>
/// <param name="Target">Identifies the settings to which the rest applies.</param>
/// <param name="Position">What is left to send.</param>
/// <param name="Watched">See <see cref="ExpiryWatch.Watched"/>.</param>
/// <param name="Loss">What the target will not get.</param>
internal sealed record ForwardFile(string Target, SendPosition Position, IReadOnlyList<FirstSample> Watched, ForwardingLoss? Loss)
{
    public const string Name = "FORWARD";

    private const int KeptNamesVersion = 1;
    private const int Version = 2;

    /// <summary>See <see cref="ForwardedData.KeepsNames"/>.</summary>
    public bool KeepsNames { get; init; }

    /// <summary>Returns a hash of the settings that decide what a target has. The token is not among them.</summary>
    public static string TargetOf(ForwardOptions options)
    {
        string[] parts = [options.Url!.AbsoluteUri.TrimEnd('/'), options.Labels.ToString(), .. options.Match.Order(StringComparer.Ordinal)];
        return $"{XxHash3.HashToUInt64(System.Text.Encoding.UTF8.GetBytes(string.Join('\n', parts))):x16}";
    }

    /// <exception cref="Model.Errors.CorruptionException">The file is corrupt, or has a newer version.</exception>
    public static ForwardFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, json =>
    {
        int version = json.GetProperty("version").GetInt32();
        if (version is not (KeptNamesVersion or Version))
        {
            throw new FormatException("it was written by a newer version");
        }

        FirstSample[] watched = [.. json.GetProperty("watched").EnumerateArray().Select(ReadSample)];
        ForwardingLoss? loss = json.TryGetProperty("loss", out JsonElement sum) ? ReadLoss(sum) : null;
        return new ForwardFile(json.GetProperty("target").ToString(), PositionJson.Read(json), watched, loss) { KeepsNames = version == KeptNamesVersion };
    });

    /// <summary>Returns false if the difference is worth a write to disk.</summary>
    public bool IsEquivalentTo(ForwardFile other) => Position.IsEquivalentTo(other.Position) && Watched.SequenceEqual(other.Watched) && Loss == other.Loss;

    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", KeepsNames ? KeptNamesVersion : Version);
        json.WriteString("target", Target);
        json.WriteNumber("timeNs", Position.TimeNs);
        PositionJson.Write(json, Position);
        json.WriteStartArray("watched");
        foreach (FirstSample sample in Watched)
        {
            json.WriteStartObject();
            json.WriteNumber("timeNs", sample.TimeNs);
            json.WriteStartObject("labels");
            sample.Series.ToList().ForEach(label => json.WriteString(label.Name, label.Value));
            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndArray();
        if (Loss is not null)
        {
            json.WriteStartObject("loss");
            json.WriteNumber("values", Loss.Values);
            json.WriteNumber("ranges", Loss.Ranges);
            json.WriteString("from", Loss.From.UtcDateTime);
            json.WriteString("to", Loss.To.UtcDateTime);
            json.WriteString("lastReason", Loss.LastReason);
            json.WriteString("lastTime", Loss.LastTime.UtcDateTime);
            json.WriteEndObject();
        }
    });

    private static FirstSample ReadSample(JsonElement json) => new(
        LabelSet.Of([.. json.GetProperty("labels").EnumerateObject().Select(label => (label.Name, label.Value.ToString()))]),
        json.GetProperty("timeNs").GetInt64());

    private static ForwardingLoss ReadLoss(JsonElement json) => new(
        json.GetProperty("values").GetInt64(), json.GetProperty("ranges").GetInt64(), json.GetProperty("from").GetDateTimeOffset(),
        json.GetProperty("to").GetDateTimeOffset(), json.GetProperty("lastReason").ToString(), json.GetProperty("lastTime").GetDateTimeOffset());
}
