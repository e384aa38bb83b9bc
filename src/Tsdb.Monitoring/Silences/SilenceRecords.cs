using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Storage.State;
using static System.Text.Encoding;

namespace Tsdb.Monitoring.Silences;

/// <summary>Encodes a silence as a state record: docs/formats/state-records.md#silences.</summary>
internal static class SilenceRecords
{
    public const int FormatVersion = 1;

    public static StateRecord RemovalOf(TenantId tenant, string id) => new(StateKind.Silence, tenant, UTF8.GetBytes(id), Value: null);

    public static string IdOf(StateRecord record) => UTF8.GetString(record.Key);

    public static StateRecord Encode(TenantId tenant, Silence silence)
    {
        var json = new JsonObject
        {
            ["version"] = FormatVersion,
            ["matchers"] = new JsonArray([.. silence.Matchers.Select(JsonOf)]),
            ["startsAt"] = silence.StartsAt.ToUnixTimeMilliseconds(),
            ["endsAt"] = silence.EndsAt.ToUnixTimeMilliseconds(),
            ["updatedAt"] = silence.UpdatedAt.ToUnixTimeMilliseconds(),
            ["createdBy"] = silence.CreatedBy,
            ["comment"] = silence.Comment,
            ["annotations"] = new JsonObject(silence.Annotations.Select(text => KeyValuePair.Create(text.Key, (JsonNode?)text.Value))),
        };
        return RemovalOf(tenant, silence.Id) with { Value = UTF8.GetBytes(json.ToJsonString()) };
    }

    /// <exception cref="FormatException">The record has another version.</exception>
    public static Silence Decode(StateRecord record)
    {
        var json = JsonElement.Parse(record.Value);
        if (json.GetProperty("version").GetInt32() is not FormatVersion and int version)
        {
            throw new FormatException($"it has version {version}, and this release reads version {FormatVersion}");
        }

        LabelMatcher[] matchers = [.. json.GetProperty("matchers").EnumerateArray().Select(MatcherOf)];
        return new Silence(IdOf(record), matchers, TimeOf("startsAt"), TimeOf("endsAt"))
        {
            UpdatedAt = TimeOf("updatedAt"),
            CreatedBy = $"{json.GetProperty("createdBy")}",
            Comment = $"{json.GetProperty("comment")}",
            Annotations = json.GetProperty("annotations").EnumerateObject().ToDictionary(text => text.Name, text => $"{text.Value}"),
        };

        DateTimeOffset TimeOf(string name) => DateTimeOffset.FromUnixTimeMilliseconds(json.GetProperty(name).GetInt64());
    }

    private static JsonObject JsonOf(LabelMatcher matcher) => new()
    {
        ["name"] = matcher.Name,
        ["value"] = matcher.Value,
        ["isRegex"] = AlertMatchers.IsRegex(matcher),
        ["isEqual"] = AlertMatchers.IsEqual(matcher),
    };

    private static LabelMatcher MatcherOf(JsonElement json) => AlertMatchers.Create(
        $"{json.GetProperty("name")}", $"{json.GetProperty("value")}", json.GetProperty("isRegex").GetBoolean(), json.GetProperty("isEqual").GetBoolean());
}
