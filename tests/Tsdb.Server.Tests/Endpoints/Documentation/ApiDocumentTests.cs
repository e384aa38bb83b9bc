using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Documentation;

/// <summary>The OpenAPI document is complete, and backward compatible with every release.</summary>
public sealed partial class ApiDocumentTests
{
    private const string Form = "paths /api/v1/query post requestBody content application/x-www-form-urlencoded schema";

    private RunningServer _server = null!;
    private ApiDocument _document = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        _document = await ApiDocument.OfAsync(_server.Client);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Document_ComparedWithThePreviousRelease_HasOnlyAdditions()
    {
        await using RunningServer withRuler = await RunningServer.StartAsync(("Rules:Api", "true"));
        ApiDocument document = await ApiDocument.OfAsync(withRuler.Client);
        string release = Directory.GetFiles(Path.Combine(RepositoryPaths.Root, "tests/Tsdb.Server.Tests/Endpoints/Documentation/Released")).Single();
        using var json = new GZipStream(File.OpenRead(release), CompressionMode.Decompress);

        string[] changes = new ApiChanges(new ApiDocument((await JsonNode.ParseAsync(json))!), document).Find();

        IEnumerable<string> breaks = changes.Where(change => !change.EndsWith(" overwrites is gone", StringComparison.Ordinal));
        Assert.That(breaks, Is.Empty, "A break needs its step under Upgrading, and an exception here.");
    }

    [TestCase("paths /write", null, true)]
    [TestCase("paths /api/v1/query post", null, true)]
    [TestCase("paths /write post responses 204", null, true)]
    [TestCase("paths /write post parameters", "[]", true)]
    [TestCase("paths /ping get parameters", """[{"name":"a","in":"query","required":true}]""", true)]
    [TestCase("components parameters LastEventId required", "true", true)]
    [TestCase(Form + " required", """["query","time"]""", true)]
    [TestCase(Form + " properties time enum", """["now"]""", true)]
    [TestCase("components schemas Time type", "\"string\"", true)]
    [TestCase("components schemas Plan properties steps", null, true)]
    [TestCase("components schemas Snapshot required", "[]", true)]
    [TestCase("paths /ping get parameters", """[{"name":"a","in":"query"}]""", false)]
    [TestCase(Form + " required", null, false)]
    [TestCase("paths /ping get summary", "\"Other words\"", false)]
    [TestCase("components schemas Plan properties cost", """{"type":"number"}""", false)]
    public void Comparison_ChangedDocument_DetectsOnlyBreakingChanges(string location, string? value, bool breaks)
    {
        JsonNode changed = _document.Root.DeepClone();
        string[] names = location.Split(' ');
        JsonObject parent = names[..^1].Aggregate(changed, (node, name) => node[name]!).AsObject();
        parent.Remove(names[^1]);
        if (value is not null)
        {
            parent[names[^1]] = JsonNode.Parse(value);
        }

        Assert.That(new ApiChanges(_document, new ApiDocument(changed)).Find(), breaks ? Is.Not.Empty : Is.Empty);
    }

    [Test]
    public void Document_ParsedByOpenApiLibrary_HasNoErrors() => Assert.That(OpenApiDocument.Parse(_document.Root.ToJsonString()).Diagnostic!.Errors, Is.Empty);

    [Test]
    public void OperationIds_AreUnique() => Assert.That(_document.Operations.Select(entry => (string?)entry.Operation["operationId"]), Is.Unique);

    [Test]
    public void Document_EveryRoute_IsDocumentedOrExcluded()
    {
        IEnumerable<string> routes =
            from endpoint in _server.Endpoints
            where endpoint.Metadata.GetMetadata<IExcludeFromDescriptionMetadata>() is null
            from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET"]
            select $"{method} {endpoint.RoutePattern.RawText!.Replace("*", "")}";
        Assert.That(
            routes.Except(_document.Operations.Select(entry => $"{entry.Method} {entry.Path}")),
            Is.EquivalentTo(new[] { "CONNECT /api/v1/stream", "GET /openapi/v1.json" }));
    }

    [Test]
    public void Parameters_ReadByCode_HaveDescriptionAndExample()
    {
        var described = _document.Operations.SelectMany(entry => _document.ParametersOf(entry.Operation)).Distinct().ToArray();
        string[] read =
        [
            .. from project in (string[])["src/Tsdb.Server", "src/Tsdb.AspNetCore"]
               from file in Directory.GetFiles(Path.Combine(RepositoryPaths.Root, project, "Endpoints"), "*.cs", SearchOption.AllDirectories)
               from match in ParameterRead().Matches(File.ReadAllText(file))
               select match.Groups[1].Value,
        ];
        Assert.That(read, Does.Contain("skip_head"));
        Assert.That(read.Except(described.Select(parameter => parameter.Name)), Is.Empty);
        Assert.That(described.Where(parameter => parameter.Description is null || parameter.Example is null), Is.Empty, "add examples to examples.json");
    }

    [Test]
    public void Schemas_Examples_AreValid()
    {
        JsonObject schemas = _document.Root["components"]!["schemas"]!.AsObject();
        Assert.That(schemas.Where(schema => _document.Violations(schema.Value!, schema.Value!["examples"]![0]!.ToJsonString()).Any()), Is.Empty);
        Assert.That(_document.Violations(schemas["Tokens"]!, """[{"name":"a","allow":"read","created":"2026-01-31T12:00:00Z","new":1}]"""), Is.Not.Empty);
    }

    [GeneratedRegex(@"(?:\.(?:Find|All|Time|Duration|RequiredDuration|Flag)\(|parameters\.Text\(|\.Query\[)""(\w+)""")]
    private static partial Regex ParameterRead();
}
