using System.Text.Json.Nodes;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>Runs many <see cref="RandomHistory"/> sequences on one server, so that they share its restarts.</summary>
internal static class HistoryRunner
{
    public const int MaxSequences = 500;
    public const int StepsPerRound = 7;

    public static IEnumerable<int> Seeds { get; } = Enumerable.Range(0, MaxSequences).Where(seed => seed % TestSize.Of(quick: 63, full: 1) == 0);

    /// <summary>Runs three rounds, with a compaction after the first, and a crash after the second.</summary>
    public static async Task RunRoundsAsync(string directory, int batchRows, Func<ServerProcess, Task> round)
    {
        await using (ServerProcess first = await StartAsync())
        {
            await round(first);
            (await first.Client.PostAsync("/api/v1/admin/tsdb/compact", null)).EnsureSuccessStatusCode();
            await round(first);
            await first.KillAsync();
        }

        await using ServerProcess second = await StartAsync();
        await round(second);

        Task<ServerProcess> StartAsync() =>
            ServerProcess.StartAsync(directory, "--storage-enforce-retention-policies", "true", "--query-batch-rows", $"{batchRows}");
    }

    public static async Task<InfluxResponse> SendAsync(HttpClient client, string database, HistoryStep step)
    {
        if (step.WritePolicy is null)
        {
            return await InfluxResponse.OfAsync(client, database, step.Text, "s");
        }

        using var line = new StringContent(step.Text);
        using HttpResponseMessage response = await client.PostAsync($"/write?precision=s&db={database}&rp={step.WritePolicy}", line);
        return new InfluxResponse((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public static string Describe(RandomHistory history) =>
        string.Concat(history.Steps.Select(step => $"\n    {(step.WritePolicy is { } policy ? $"rp={policy}: " : "")}{step.Text}"));

    extension(InfluxResponse response)
    {
        public bool IsError => response.Status >= 300 || response.Text.Contains("\"error\"", StringComparison.Ordinal);

        public bool HasErrorOrMessage => response.IsError || response.Text.Contains("\"messages\"", StringComparison.Ordinal);

        /// <summary>The values of a query. The suffix that tells a tag from a field of its name is left out.</summary>
        public IEnumerable<(string Tags, long Time, string Column, string Value)> Cells =>
            from series in JsonNode.Parse(response.Text)!["results"]![0]!["series"]?.AsArray() ?? []
            from row in series["values"]!.AsArray()
            from cell in series["columns"]!.AsArray().Zip(row.AsArray()).Skip(1)
            where cell.Second is not null
            select (series["tags"]?.ToJsonString() ?? "", (long)row[0]!, $"{cell.First}".Split('_')[0], cell.Second.ToJsonString());
    }
}
