using System.Text.Json.Nodes;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Reads what a server has made of the rules that a page has saved.</summary>
internal static class ServerAlerts
{
    /// <summary>Waits until the server has exactly these alerts, each as <c>NAME: SUMMARY</c>.</summary>
    public static Task ExpectAsync(ServerProcess server, params string[] expected)
    {
        string[] actual = [];
        return Eventually.HoldsAsync(
            async () =>
            {
                JsonArray alerts = JsonNode.Parse(await server.Client.GetStringAsync("/api/v1/alerts"))!["data"]!["alerts"]!.AsArray();
                actual = [.. alerts.Select(alert => $"{alert!["labels"]!["alertname"]}: {alert["annotations"]!["summary"]}")];
                return actual.Order(StringComparer.Ordinal).SequenceEqual(expected.Order(StringComparer.Ordinal));
            },
            Eventually.MaxWait,
            () => $"The server has these alerts:\n{string.Join('\n', actual)}");
    }

    /// <summary>Returns the rule groups, as <c>/api/v1/rules</c> lists them.</summary>
    public static async Task<JsonNode[]> GroupsAsync(ServerProcess server) =>
        [.. JsonNode.Parse(await server.Client.GetStringAsync("/api/v1/rules"))!["data"]!["groups"]!.AsArray().OfType<JsonNode>()];
}
