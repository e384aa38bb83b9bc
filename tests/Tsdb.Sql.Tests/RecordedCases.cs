using System.Text.Json;
using Tsdb.Testing.Files;

namespace Tsdb.Sql.Tests;

/// <summary>The queries that define the dialect, and their data.</summary>
internal static class RecordedCases
{
    public static string Lines { get; } = File.ReadAllText(PathOf("data.lp"));

    public static JsonElement[] All { get; } =
        [.. File.ReadLines(PathOf("cases.jsonl")).Concat(File.ReadLines(PathOf("variants.jsonl"))).Select(line => JsonElement.Parse(line))];

    public static string QueryOf(JsonElement recorded) => recorded.GetProperty("q").GetString()!;

    private static string PathOf(string name) => Path.Combine(RepositoryPaths.Recorded, "sql", name);
}
