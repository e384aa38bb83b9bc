using System.Text.Json.Nodes;

namespace Tsdb.Server.Tests.Endpoints.Documentation;

/// <summary>Finds breaking changes between two OpenAPI documents: all differences except wording, examples, and backward-compatible additions.</summary>
internal sealed class ApiChanges(ApiDocument released, ApiDocument current)
{
    private static readonly string[] Wording = ["description", "summary", "example", "examples", "tags"];

    private static readonly string[] Constraints =
        ["required", "enum", "const", "pattern", "format", "minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems", "additionalProperties"];

    private readonly HashSet<(JsonNode, JsonNode, bool)> _compared = []; // schemas can be recursive

    public string[] Find() => [.. Compare(released.Root["paths"]!, current.Root["paths"], "", isRequest: false)];

    private static bool IsRequired(JsonNode? node) => node is JsonObject && node["required"]?.GetValueKind() == System.Text.Json.JsonValueKind.True;

    // Keys parameters by location and name, scalar values by value, and other array items by index.
    private static Dictionary<string, JsonNode> PartsOf(JsonNode node, ApiDocument document) => node is JsonArray items
        ? items.Select(item => document.Resolve(item!)).Index().ToDictionary(
            entry => entry.Item is JsonValue ? $"{entry.Item}" : entry.Item["in"] is { } location ? $"{location}:{entry.Item["name"]}" : $"{entry.Index}",
            entry => entry.Item)
        : node.AsObject().ToDictionary(member => member.Key, member => document.Resolve(member.Value!));

    private IEnumerable<string> Compare(JsonNode before, JsonNode? now, string location, bool isRequest)
    {
        if (now is null || before is JsonValue || before.GetValueKind() != now.GetValueKind())
        {
            return JsonNode.DeepEquals(before, now) ? [] : [$"{location} is {now?.ToJsonString() ?? "gone"}"];
        }

        if (!_compared.Add((before, now, isRequest)))
        {
            return [];
        }

        Dictionary<string, JsonNode> old = PartsOf(before, released);
        Dictionary<string, JsonNode> parts = PartsOf(now, current);
        bool hasKeywords = before is JsonObject && !location.EndsWith(" properties", StringComparison.Ordinal);
        return
        [
            .. old.Where(part => !hasKeywords || !(Wording.Contains(part.Key) || IsRelaxed(part.Key))).SelectMany(part => Compare(
                part.Value, parts.GetValueOrDefault(part.Key), $"{location} {part.Key}", isRequest || part.Key is "parameters" or "requestBody")),
            .. parts.Where(part => !old.ContainsKey(part.Key) && IsConstraint(part.Key, part.Value))
            .Select(part => $"{location} {part.Key} is a new constraint"),
        ];

        bool IsRelaxed(string name) => isRequest && name == "required" && !parts.ContainsKey(name);

        bool IsConstraint(string name, JsonNode added) => IsRequired(added)
            || (name == "parameters" && PartsOf(added, current).Values.Any(IsRequired))
            || (name == "requestBody" && added["content"]!.AsObject().Any(type => current.Resolve(type.Value!["schema"]!)["required"] is not null))
            || (isRequest && (hasKeywords ? Constraints.Contains(name) : location.EndsWith(" required", StringComparison.Ordinal)));
    }
}
