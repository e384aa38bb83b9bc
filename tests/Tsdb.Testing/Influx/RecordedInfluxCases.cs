using System.Text.Json;
using Tsdb.Testing.Files;

namespace Tsdb.Testing.Influx;

/// <summary>Sends the InfluxQL requests of the conformance data to a server, and compares the responses with those recorded from InfluxDB.</summary>
public sealed class RecordedInfluxCases
{
    private readonly string _directory = Path.Combine(RepositoryPaths.Recorded, "influxql");
    private readonly (string Id, JsonElement[] Steps)[] _cases;

    /// <summary>Reads the cases.</summary>
    public RecordedInfluxCases()
    {
        _cases =
        [
            .. from line in File.ReadLines(Path.Combine(_directory, "cases.jsonl"))
               let entry = JsonElement.Parse(line)
               select (entry.GetProperty("id").GetString()!, entry.GetProperty("steps").EnumerateArray().ToArray()),
        ];
    }

    /// <summary>Creates and fills the databases.</summary>
    public async Task LoadAsync(HttpClient client)
    {
        foreach (string file in Directory.GetFiles(Path.Combine(_directory, "data")))
        {
            string name = Path.GetFileNameWithoutExtension(file);
            using var lines = new ByteArrayContent(await File.ReadAllBytesAsync(file));
            using HttpResponseMessage created = await client.PostAsync($"/query?q=CREATE DATABASE {name}", null);
            using HttpResponseMessage written = await client.PostAsync($"/write?db={name}&precision=ns", lines);
            created.EnsureSuccessStatusCode();
            written.EnsureSuccessStatusCode();
        }
    }

    /// <summary>Runs every case once, in rounds: the first steps of all cases, then the second steps, and so on.</summary>
    /// <param name="beginRound">Prepares the server for a round, and returns the client for it.</param>
    /// <returns>The differences; empty if there are none.</returns>
    public async Task<string> RunAsync(Func<Task<HttpClient>> beginRound)
    {
        var differences = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (int round = 0; round < _cases.Max(entry => entry.Steps.Length); round++)
        {
            HttpClient client = await beginRound();
            foreach ((string id, JsonElement[] steps) in _cases.Where(entry => round < entry.Steps.Length && !differences.ContainsKey(entry.Id)))
            {
                if (await DifferenceAsync(client, steps[round]) is { } difference)
                {
                    differences.Add(id, $"{id}, step {round + 1}: {difference}");
                }
            }
        }

        return differences.Count == 0 ? "" : $"{differences.Count} of {_cases.Length} cases differ:\n{string.Join('\n', differences.Values)}";
    }

    private static string QueryOf(JsonElement step, bool withText) => string.Join(
        '&',
        from parameter in step.GetProperty("params").EnumerateObject()
        where withText || parameter.Name != "q"
        select $"{parameter.Name}={Uri.EscapeDataString(parameter.Value.GetString()!)}");

    private static HttpRequestMessage RequestOf(JsonElement step)
    {
        HttpRequestMessage request = step.TryGetProperty("write", out JsonElement lines)
            ? new(HttpMethod.Post, $"/write?{QueryOf(step, withText: true)}") { Content = new StringContent(lines.GetString()!) }
            : step.TryGetProperty("method", out JsonElement method) && method.GetString() == "POST"
            ? new(HttpMethod.Post, $"/query?{QueryOf(step, withText: false)}")
            {
                Content = new FormUrlEncodedContent([new("q", step.GetProperty("params").GetProperty("q").GetString())]),
            }
            : new(HttpMethod.Get, $"/query?{QueryOf(step, withText: true)}");
        request.Headers.Add("Accept", step.TryGetProperty("accept", out JsonElement accept) ? [accept.GetString()] : []);
        return request;
    }

    private static async Task<string?> DifferenceAsync(HttpClient client, JsonElement step)
    {
        using HttpRequestMessage request = RequestOf(step);
        using HttpResponseMessage response = await client.SendAsync(request);
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        (string format, JsonElement expected) = step.EnumerateObject().Where(member => member.Name is "json" or "chunks" or "csv" or "msgpack")
            .Select(member => (member.Name, member.Value)).FirstOrDefault();
        string text = format == "msgpack" ? string.Join('\n', MessagePackJson.Documents(body)) : System.Text.Encoding.UTF8.GetString(body);
        var comparison = new InfluxComparison(floatsAreMarked: format == "msgpack");
        bool matches = (int)response.StatusCode == step.GetProperty("status").GetInt32() && format switch
        {
            null => true,
            "csv" => InfluxComparison.CsvMatches(expected.GetString()!, text),
            "chunks" => comparison.Matches([.. expected.EnumerateArray()], [.. text.TrimEnd().Split('\n').Select(line => JsonElement.Parse(line))]),
            _ => comparison.Matches([expected], [JsonElement.Parse(text)]),
        };
        return matches
            ? null
            : $"{step.GetProperty("params")}\n  expected {step.GetProperty("status")} {Start($"{expected}")}\n  got {(int)response.StatusCode} {Start(text)}";

        static string Start(string text) => text[..Math.Min(text.Length, 600)].TrimEnd();
    }
}
