using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Tsdb.Server.Endpoints.Documentation;

/// <summary>Adds the schemas and examples from this directory's JSON files to the OpenAPI document. Single use.</summary>
internal sealed partial class ApiDetails
{
    private const string JsonType = "application/json";

    private readonly JsonObject _schemas = Read("schemas.json", Files.Default.JsonObject);
    private readonly Dictionary<string, string> _examples = Read("examples.json", Files.Default.DictionaryStringString);
    private readonly Dictionary<string, OperationNotes> _operations = Read("operations.json", Files.Default.DictionaryStringOperationNotes);

    /// <summary>Completes a document.</summary>
    public void AddTo(JsonNode document)
    {
        // For a derived schema, schemas.json has only the example and, for a list or map, the description.
        foreach ((string name, JsonNode? derived) in document["components"]!["schemas"]!.AsObject())
        {
            JsonNode schema = _schemas[name] ?? throw new InvalidOperationException($"schemas.json has no example for {name}.");
            foreach ((string keyword, JsonNode? value) in derived!.AsObject())
            {
                schema[keyword] = value!.DeepClone();
            }
        }

        // The exporter's route accepts any method, and the generator omits such routes.
        document["paths"]!["/metrics"] = JsonNode.Parse("""{"get": {"tags": ["Operations"], "summary": "Returns the server's metrics", "responses": {}}}""");
        foreach ((string path, JsonNode? methods) in document["paths"]!.AsObject())
        {
            foreach ((string method, JsonNode? operation) in methods!.AsObject())
            {
                OperationNotes notes = _operations.GetValueOrDefault($"{method.ToUpperInvariant()} {path}") ?? _operations.GetValueOrDefault(path) ?? new();
                string[] words = path.Replace("/-/", "/probe/", StringComparison.Ordinal).Split(['/', '{', '}', '@'], StringSplitOptions.RemoveEmptyEntries);
                operation!["operationId"] = string.Join('_', [method, .. words]);
                DescribeRequest(operation, notes);
                DescribeResponses(operation["responses"]!.AsObject(), notes);
            }
        }

        document["components"] = Read("components.json", Files.Default.JsonObject);
        document["components"]!["schemas"] = _schemas;
        document["security"] = JsonNode.Parse("""[{}, {"Bearer": []}, {"Basic": []}, {"Token": []}]""");
    }

    private static T Read<T>(string file, JsonTypeInfo<T> type)
    {
        using Stream json = typeof(ApiDetails).Assembly.GetManifestResourceStream(typeof(ApiDetails), file)!;
        return JsonSerializer.Deserialize(json, type)!;
    }

    private static JsonObject Reference(string kind, string name) => new() { ["$ref"] = $"#/components/{kind}/{name}" };

    private void DescribeRequest(JsonNode operation, OperationNotes notes)
    {
        JsonArray parameters = (operation["parameters"] ??= new JsonArray()).AsArray();
        foreach (JsonNode? parameter in parameters)
        {
            AddExample((string)parameter!["name"]!, parameter["schema"]!, notes);
        }

        JsonNode? content = operation["requestBody"]?["content"];
        JsonObject? form = content?[OpenApiSetup.FormType]?["schema"]?["properties"]?.AsObject();
        foreach ((string name, JsonNode? schema) in form ?? [])
        {
            AddExample(name, schema!, notes);
        }

        if (notes.Body is { } body)
        {
            content![JsonType] = new JsonObject { ["schema"] = Reference("schemas", body), ["example"] = ExampleOf(body) };
        }

        foreach (string name in notes.Parameters ?? [])
        {
            parameters.Add((JsonNode)Reference("parameters", name));
        }
    }

    private void AddExample(string name, JsonNode schema, OperationNotes notes)
    {
        if ((notes.Examples?.GetValueOrDefault(name) ?? _examples.GetValueOrDefault(name)) is { } example)
        {
            schema["examples"] = new JsonArray(schema["items"] is null ? JsonValue.Create(example) : new JsonArray(example));
        }
    }

    private void DescribeResponses(JsonObject responses, OperationNotes notes)
    {
        foreach (string status in responses.Select(response => response.Key).Where(status => status[0] is '4' or '5').Append("default").ToArray())
        {
            responses[status] = Reference("responses", notes.Errors);
        }

        if (notes.Data is { } data)
        {
            responses["200"] = Envelope(data);
        }
        else if (notes.Responses?.ContainsKey("200") == false)
        {
            responses.Remove("200"); // added by the generator as a default
        }

        foreach ((string status, string response) in notes.Responses ?? [])
        {
            responses[status] = Reference("responses", response);
        }
    }

    private JsonObject Envelope(string data)
    {
        JsonNode schema = JsonNode.Parse("""
            {
              "type": "object",
              "required": ["status", "data"],
              "properties": {
                "status": {"type": "string", "enum": ["success"]},
                "warnings": {"type": "array", "items": {"type": "string"}},
                "infos": {"type": "array", "items": {"type": "string"}}
              }
            }
            """)!;
        schema["properties"]!["data"] = Reference("schemas", data);
        var example = new JsonObject { ["status"] = "success", ["data"] = ExampleOf(data) };
        return new JsonObject
        {
            ["description"] = (string?)_schemas[data]!["description"],
            ["content"] = new JsonObject { [JsonType] = new JsonObject { ["schema"] = schema, ["example"] = example } },
        };
    }

    private JsonNode ExampleOf(string schema) => _schemas[schema]!["examples"]![0]!.DeepClone();

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(JsonObject))]
    [JsonSerializable(typeof(Dictionary<string, OperationNotes>))]
    private sealed partial class Files : JsonSerializerContext;
}
