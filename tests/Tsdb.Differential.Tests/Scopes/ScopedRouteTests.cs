using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Snappier;
using Tsdb.Testing.RemoteRead;

namespace Tsdb.Differential.Tests.Scopes;

/// <summary>Calls every documented route and every Flight call with a scoped token, which must neither read nor change anything outside of its scope.</summary>
[NonParallelizable]
public sealed partial class ScopedRouteTests
{
    private const string Hidden = SiteServers.Hidden;
    private const string Database = SiteServers.Database;
    private const string Everything = ScopeQueries.Everything;

    [Test]
    public async Task EveryRoute_ReadsAndChangesNothingForeign([Values] bool isSharded)
    {
        (HttpClient admin, HttpClient scoped) = (SiteServers.Admin(isSharded), SiteServers.Writer(isSharded));
        string before = await ForeignStateAsync(admin);
        JsonObject paths = JsonNode.Parse(await admin.GetStringAsync("/openapi/v1.json"))!["paths"]!.AsObject();
        var served = new SortedSet<string>(StringComparer.Ordinal);
        foreach ((string path, string method, JsonNode operation) in paths.SelectMany(
            path => path.Value!.AsObject(), (path, method) => (path.Key, method.Key.ToUpperInvariant(), method.Value!)))
        {
            foreach (string database in (string[])["", $"db={Database}", $"db={Hidden}"])
            {
                (HttpStatusCode status, string text) = await CallAsync(scoped, method, path, operation, database);
                string unasked = database.Contains(Hidden, StringComparison.Ordinal) ? Echo().Replace(text, "") : text;
                Assert.That(unasked, Does.Not.Contain(Hidden), $"{method} {path}?{database}");
                Assert.That((int)status, Is.LessThan(500), $"{method} {path}?{database}: {text}");
                served.UnionWith(status == HttpStatusCode.OK || status == HttpStatusCode.NoContent || status == HttpStatusCode.Created ? [path] : []);
            }
        }

        Assert.That(await ForeignStateAsync(admin), Is.EqualTo(before));
        Assert.That(served, Is.EqualTo("""
            /-/healthy /-/ready /api/v1/chart /api/v1/chart/options /api/v1/chart/text
            /api/v1/explain /api/v1/export /api/v1/export/csv /api/v1/format_query /api/v1/import /api/v1/import/csv
            /api/v1/import/prometheus /api/v1/import/table /api/v1/import/table/check /api/v1/import/table/preview /api/v1/label/{name}/values /api/v1/labels
            /api/v1/metadata /api/v1/notifications /api/v1/otlp/v1/metrics /api/v1/parse_query /api/v1/query /api/v1/query_exemplars /api/v1/query_range
            /api/v1/read /api/v1/series /api/v1/status/access /api/v1/status/buildinfo /api/v1/status/tsdb /api/v1/stream /api/v1/stream/poll /api/v2/buckets
            /api/v2/orgs /api/v2/orgs/{orgID} /api/v2/write /api/v3/query_influxql /api/v3/query_sql /api/v3/write_lp /federate /health
            /opentelemetry/v1/metrics /ping /query /ready /v1/metrics /write
            """.ReplaceLineEndings(" ").Split(' ')), "the routes that have served the token");
    }

    [Test]
    public async Task Chart_InAnyLanguage_HasOnlyTheOwnSite(
        [Values] bool isSharded,
        [Values("promql&query={site!=\"\"}", "influxql&query=SELECT * FROM cpu GROUP BY *", "sql&query=SELECT * FROM cpu")] string query,
        [Values("lines", "figures&reduce=aged")] string form) => Assert.That(
        await SiteServers.Writer(isSharded).GetStringAsync($"/api/v1/chart?db={Database}&start=1715680800&end=4000000000&form={form}&language={query}"),
        Does.Contain("[\"site\",\"c\"]").And.Not.Contain(Hidden));

    [Test]
    public async Task EveryFlightCall_ReadsNothingForeign([Values] bool isSharded)
    {
        const string Query = "SELECT * FROM cpu ORDER BY time DESC";
        byte[] prepared = Packed("ActionCreatePreparedStatementRequest", Fields(Query));
        byte[][] commands =
        [
            Packed("CommandStatementQuery", Fields(Query)), Packed("CommandGetDbSchemas", []), Packed("CommandGetCatalogs", []),
            Packed("CommandGetTables", [5 << 3, 1]), Packed("CommandGetTableTypes", []),
        ];
        (string Method, byte[] Message, bool HasNames)[] calls =
        [
            ("DoGet", Fields($$"""{"sql_query":"{{Query}}"}"""), true),
            ("DoGet", Fields($$"""{"database":"{{Database}}","sql_query":"SELECT * FROM /cpu|table/","query_type":"influxql"}"""), true),
            ("DoAction", Fields("CreatePreparedStatement", prepared), true),
            .. commands.SelectMany((command, i) => ((string, byte[], bool)[])
            [
                ("GetFlightInfo", Fields(null, command), i == 0),
                ("GetSchema", Fields(null, command), i == 0),
                ("DoGet", Fields($$"""{"flight_sql_command":"{{System.Buffers.Text.Base64Url.EncodeToString(command)}}"}"""), i is 0 or 3),
            ]),
        ];
        foreach ((string method, byte[] message, bool hasNames) in calls)
        {
            string call = $"{method} {Encoding.UTF8.GetString(message)}";
            Assert.That(await FlightAsync(SiteServers.Scoped(isSharded), method, message), Does.EndWith("status 0").And.Not.Contain(Hidden), call);
            string unlimited = await FlightAsync(SiteServers.Admin(isSharded), method, message);
            Assert.That(unlimited.Contains(Hidden, StringComparison.Ordinal), Is.EqualTo(hasNames), call);
        }
    }

    private static async Task<string> ForeignStateAsync(HttpClient admin)
    {
        string[] paths =
        [
            "/api/v1/export?match[]={site!=\"c\"}&match[]={db=\"hidden\"}&typed=only", "/api/v1/export?match[]={site!=\"c\"}&match[]={db=\"hidden\"}",
            "/api/v1/metadata", "/api/v1/dashboards", "/api/v2/silences", $"/api/v1/import/table/mapping?db={Database}&measurement=cpu",
            $"/query?q=SHOW DATABASES; SHOW CONTINUOUS QUERIES; SHOW RETENTION POLICIES ON {Database}; SHOW FIELD KEYS ON {Hidden}",
        ];
        return string.Join('\n', (await Task.WhenAll(paths.Select(admin.GetStringAsync))).Select(SiteServers.Sorted));
    }

    // Passes each parameter that the route documents and that selects data, and the example of its body.
    private static async Task<(HttpStatusCode Status, string Text)> CallAsync(
        HttpClient client, string method, string path, JsonNode operation, string database)
    {
        string all = Uri.EscapeDataString(path switch
        {
            "/query" => $"SHOW QUERIES; SHOW CONTINUOUS QUERIES; {ScopeQueries.Listings}",
            "/api/v3/query_sql" => "SELECT * FROM cpu",
            _ => "SHOW SERIES",
        });
        string[] values =
        [
            Everything, "query=last_over_time({__name__=~\".%2B\"}[100y])", "start=1715680800", "end=4000000000", "measurement=cpu", $"q={all}", database,
            path.Contains("stream", StringComparison.Ordinal) ? "step=1" : "step=100000000", path.EndsWith("csv", StringComparison.Ordinal) ? "typed=true" : "",
            path.EndsWith("options", StringComparison.Ordinal) ? "label=site" : "",
        ];
        string described = operation.ToJsonString();
        string query = string.Join('&', values.Where(value => value == database || described.Contains($"\"{value.Split('=')[0]}\"", StringComparison.Ordinal)));
        string target = RouteParameter().Replace(path, part => part.Value == "{name}" ? "__name__" : "v1");
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{target}?{query}") { Content = BodyOf(path, operation) };
        using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        if (response.Content.Headers.ContentType?.MediaType != "text/event-stream")
        {
            return (response.StatusCode, $"{response.Headers}{await reader.ReadToEndAsync()}");
        }

        string? line;
        do
        {
            line = await reader.ReadLineAsync();
        }
        while (line?.StartsWith("data:", StringComparison.Ordinal) == false);

        return (response.StatusCode, line!);
    }

    private static ByteArrayContent? BodyOf(string path, JsonNode operation)
    {
        if (path == "/api/v1/read")
        {
            var all = new LabelMatcher { Type = LabelMatcher.Types.Type.Re, Name = "__name__", Value = ".+" };
            var query = new Testing.RemoteRead.Query { EndTimestampMs = 1L << 42, Matchers = { all } };
            var request = new ReadRequest { Queries = { query }, AcceptedResponseTypes = { ReadRequest.Types.ResponseType.StreamedXorChunks } };
            return new ByteArrayContent(Snappy.CompressToArray(request.ToByteArray()));
        }

        return operation["requestBody"]?["content"]?.AsObject().FirstOrDefault(type => type.Value?["example"] is not null) is { Value: { } body } content
            ? new StringContent($"{body["example"]}", Encoding.UTF8, content.Key)
            : null;
    }

    private static byte[] Packed(string type, byte[] message) => Fields($"type.googleapis.com/arrow.flight.protocol.sql.{type}", message);

    // Strings and bytes as the fields of a protobuf message, numbered from 1. A null is absent.
    private static byte[] Fields(params object?[] fields)
    {
        using var bytes = new MemoryStream();
        using var output = new CodedOutputStream(bytes);
        foreach ((int index, object? value) in fields.Index().Where(field => field.Item is not null))
        {
            output.WriteTag(index + 1, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(value is byte[] nested ? ByteString.CopyFrom(nested) : ByteString.CopyFromUtf8($"{value}"));
        }

        output.Flush();
        return bytes.ToArray();
    }

    private static async Task<string> FlightAsync(HttpClient client, string method, byte[] message)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/arrow.flight.protocol.FlightService/{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "database", Database } },
            Content = new ByteArrayContent([0, 0, 0, (byte)(message.Length >> 8), (byte)message.Length, .. message])
            {
                Headers = { ContentType = new("application/grpc") },
            },
        };
        using HttpResponseMessage response = await client.SendAsync(request);
        string status = response.Headers.Concat(response.TrailingHeaders).Single(header => header.Key == "grpc-status").Value.Single();
        return $"{await response.Content.ReadAsStringAsync()}{response.Headers}{response.TrailingHeaders}status {status}";
    }

    // A response may repeat the database that its request has named.
    [GeneratedRegex($"(database|found:) {Hidden}|\"{Hidden}\\\\?\"")]
    private static partial Regex Echo();

    [GeneratedRegex("{[^}]+}")]
    private static partial Regex RouteParameter();
}
