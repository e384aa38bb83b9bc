using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;

namespace Tsdb.Server.Tests.Endpoints.Documentation;

/// <summary>A parsed OpenAPI document.</summary>
internal sealed class ApiDocument(JsonNode root)
{
    public JsonNode Root => root;

    public IEnumerable<(string Method, string Path, JsonNode Operation)> Operations =>
        from path in root["paths"]!.AsObject()
        from method in path.Value!.AsObject()
        select (method.Key.ToUpperInvariant(), path.Key, method.Value!);

    public static async Task<ApiDocument> OfAsync(HttpClient client) => new(JsonNode.Parse(await client.GetStringAsync("/openapi/v1.json"))!);

    /// <summary>Resolves a <c>$ref</c>. Returns any other node unchanged.</summary>
    public JsonNode Resolve(JsonNode node) => node is JsonObject && (string?)node["$ref"] is { } reference
        ? reference.Split('/').Skip(1).Aggregate(root, (parent, name) => parent[name] ?? throw new KeyNotFoundException(reference))
        : node;

    /// <summary>Returns an operation's parameters. Form fields have the location "form".</summary>
    public IEnumerable<(string Name, string In, string? Description, string? Example)> ParametersOf(JsonNode operation) =>
    [
        .. from entry in operation["parameters"]?.AsArray() ?? []
           let parameter = Resolve(entry)
           select ((string)parameter["name"]!, (string)parameter["in"]!, (string?)parameter["description"], ExampleOf(parameter["schema"]!)),
        .. from member in operation["requestBody"]?["content"]?["application/x-www-form-urlencoded"]?["schema"]?["properties"]?.AsObject() ?? []
           select (member.Key, "form", (string?)member.Value["description"], ExampleOf(member.Value)),
    ];

    /// <summary>Returns the schema violations in a JSON value. Stricter than the published schema: an undocumented property is a violation.</summary>
    public IEnumerable<string> Violations(JsonNode schema, string json)
    {
        JsonNode whole = schema.DeepClone();
        var used = new JsonObject();
        Close(whole, used);
        whole["$defs"] = used;
        EvaluationResults results = JsonSchema.FromText(whole.ToJsonString(), new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() })
            .Evaluate(JsonElement.Parse(json), new EvaluationOptions { OutputFormat = OutputFormat.List, RequireFormatValidation = true });
        return results.IsValid ? [] : (results.Details ?? []).SelectMany(part => part.Errors ?? [], (part, error) => $"{part.InstanceLocation} {error.Value}")
            .DefaultIfEmpty("invalid");
    }

    private static string? ExampleOf(JsonNode schema) => (string?)(schema["items"] is null ? schema["examples"]?[0] : schema["examples"]?[0]?[0]);

    // Disallows additional properties, and collects the referenced schemas.
    private void Close(JsonNode? node, JsonObject used)
    {
        foreach (JsonNode? child in (node as JsonObject)?.Select(member => member.Value) ?? node as JsonArray ?? [])
        {
            Close(child, used);
        }

        if (node is JsonObject && node["properties"] is not null)
        {
            node["additionalProperties"] = false;
        }

        if (node is JsonObject && ((string?)node["$ref"])?.Split('/')[^1] is { } name)
        {
            if (used.TryAdd(name, Resolve(node).DeepClone()))
            {
                Close(used[name], used);
            }

            node["$ref"] = $"#/$defs/{name}";
        }
    }
}
