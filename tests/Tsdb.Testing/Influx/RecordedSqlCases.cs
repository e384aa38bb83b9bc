using System.Net;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;

namespace Tsdb.Testing.Influx;

/// <summary>Compares the JSON of <c>/api/v3/query_sql</c> with the answers that define the dialect.</summary>
public static class RecordedSqlCases
{
    // DataFusion's ranks are unsigned. Ours are signed, as in PostgreSQL and DuckDB, so that the difference of two may be negative.
    private static readonly string[] WithSignedRanks = ["windows-13", "windows-15", "variants-28"];

    public static IEnumerable<JsonNode> All => File.ReadLines(PathOf("cases.jsonl")).Select(line => JsonNode.Parse(line)!);

    /// <summary>Returns the types that a case must have: the recorded ones, except where the dialect differs on purpose.</summary>
    public static string[] ExpectedTypes(string id, IEnumerable<string> recorded) =>
        [.. recorded.Select(type => type == "uint64" && WithSignedRanks.Contains(id) ? "int64" : type)];

    public static async Task LoadAsync(HttpClient client)
    {
        using var lines = new StringContent(await File.ReadAllTextAsync(PathOf("data.lp")));
        using HttpResponseMessage response = await client.PostAsync("/api/v3/write_lp?db=sql&precision=nanosecond", lines);
        response.EnsureSuccessStatusCode();
    }

    public static async Task<HttpResponseMessage> SendAsync(HttpClient client, JsonNode recorded, string format)
    {
        var request = new JsonObject { ["db"] = "sql", ["format"] = format, ["q"] = $"{recorded["q"]}", ["params"] = recorded["params"]?.DeepClone() };
        using var body = new StringContent(request.ToJsonString());
        return await client.PostAsync("/api/v3/query_sql", body);
    }

    /// <summary>Sends all cases, and describes the wrong answers.</summary>
    public static async Task<string> RunAsync(HttpClient client)
    {
        List<string> differences = [];
        foreach (JsonNode recorded in All)
        {
            using HttpResponseMessage response = await SendAsync(client, recorded, "json");
            string text = await response.Content.ReadAsStringAsync();
            bool isRight = (response.StatusCode, recorded["error"]) switch
            {
                (HttpStatusCode.OK, null) => HasRows(recorded, [.. JsonNode.Parse(text)!.AsArray().Cast<JsonObject>()]),
                (HttpStatusCode.BadRequest, null) => recorded["optional"] is not null,
                (HttpStatusCode.BadRequest, var word) => $"{JsonNode.Parse(text)!["error"]}".Contains($"{word}", StringComparison.OrdinalIgnoreCase),
                _ => false,
            };
            if (!isRight)
            {
                differences.Add($"{recorded["id"]}: {recorded["q"]}\n    {response.StatusCode} {text}");
            }
        }

        return string.Join('\n', differences);
    }

    private static string PathOf(string name) => Path.Combine(RepositoryPaths.Recorded, "sql", name);

    private static bool HasRows(JsonNode recorded, List<JsonObject> rows)
    {
        JsonArray names = recorded["columns"]!.AsArray();
        foreach (JsonArray expected in recorded["rows"]!.AsArray().Cast<JsonArray>())
        {
            // A row has no member for a null, and a null name stands for any.
            (JsonNode? Name, JsonNode? Value)[] cells = [.. names.Zip(expected).Where(cell => cell.Second is not null)];
            int found = rows.FindIndex(row => row.Count == cells.Length && row.Zip(cells).All(
                pair => ((string?)pair.Second.Name ?? pair.First.Key) == pair.First.Key && IsSame(pair.Second.Value!, pair.First.Value!)));
            if (found < 0 || (found > 0 && (bool)recorded["ordered"]!))
            {
                return false;
            }

            rows.RemoveAt(found);
        }

        return rows.Count == 0;
    }

    // The tolerance allows another order of summation.
    private static bool IsSame(JsonNode expected, JsonNode got) => (IsFloat(expected), IsFloat(got)) switch
    {
        (true, true) => Math.Abs((double)expected - (double)got) <= Math.Max(1e-9, 1e-13 * Math.Abs((double)expected)),
        (false, false) => JsonNode.DeepEquals(expected, got),
        _ => false,
    };

    private static bool IsFloat(JsonNode node) =>
        node is JsonValue value && value.TryGetValue(out double _) && !value.TryGetValue(out long _) && !value.TryGetValue(out ulong _);
}
