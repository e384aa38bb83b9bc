using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>Runs the rule and the templates of docs/using/notification-examples.md, with a local receiver in place of each service.</summary>
public sealed class WebhookExampleTests
{
    private static readonly string[] Sections =
        File.ReadAllText(Path.Combine(RepositoryPaths.Root, "docs", "using", "notification-examples.md")).ReplaceLineEndings("\n").Split("\n## ");

    [Test]
    public async Task Examples_FiringAndRecovery_SendWhatTheManualShows()
    {
        using var directory = new TemporaryDirectory();
        using WebhookReceiver slack = new(), discord = new(), telegram = new(), pagerDuty = new();
        WebhookReceiver[] receivers = [slack, discord, telegram, pagerDuty];
        List<string> flags = ["--rules-api", "--webhook-group-wait", "0s", "--webhook-url", $"format=slack,{slack.Url}"];
        foreach ((WebhookReceiver receiver, string section) in receivers[1..].Zip(Sections[2..]))
        {
            Match flag = Regex.Match(section, "--webhook-url (.*)template=(.*),https:");
            await File.WriteAllTextAsync(directory[flag.Groups[2].Value], BlockOf(section, "text"));
            flags.AddRange("--webhook-url", $"{flag.Groups[1]}template={directory[flag.Groups[2].Value]},{receiver.Url}");
        }

        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], [.. flags]);
        using var rules = new StringContent(BlockOf(Sections[0], "yaml"));
        (await server.Client.PostAsync("/config/v1/rules/kitchen", rules)).EnsureSuccessStatusCode();
        foreach ((int index, Match line) in Regex.Matches(Sections[0], "`(freezer,[^`]*)`").Index())
        {
            await server.WriteAsync(line.Groups[1].Value);
            await Eventually.HoldsAsync(() => Task.FromResult(receivers.All(one => one.Bodies.Count > index)), Eventually.MaxWait, () => server.Output);
        }

        JsonNode blocks = JsonNode.Parse(slack.Bodies[0])!["blocks"]!;
        Assert.That(Regex.Replace($"{blocks[0]!["text"]!["text"]}", "since .* UTC", "since 2026-01-02 12:00 UTC"), Is.EqualTo(BlockOf(Sections[1], "text")));
        Assert.That($"{blocks[1]!["text"]!["text"]}", Does.StartWith($"<{server.Client.BaseAddress}graph?"), "The link leads to the server.");
        foreach ((WebhookReceiver receiver, string section) in receivers[1..].Zip(Sections[2..]))
        {
            Assert.That(JsonNode.Parse(receiver.Bodies[0])!.ToJsonString(), Is.EqualTo(JsonNode.Parse(BlockOf(section, "json"))!.ToJsonString()));
            Assert.That(receiver.Bodies[1], Is.EqualTo(Regex.Replace(receiver.Bodies[0], "firing", "resolved").Replace("trigger", "resolve")));
        }
    }

    private static string BlockOf(string section, string language) =>
        Regex.Match(section, $"```{language}\n(.*?)\n```", RegexOptions.Singleline).Groups[1].Value;
}
