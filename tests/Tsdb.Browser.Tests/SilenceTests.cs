using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

public sealed class SilenceTests : WebPageTest
{
    private const string Comment = "<img src=x> new disk";
    private const string Runbook = "https://wiki.example/disk?a=1&b=2";
    private const string Secret = "0123456789abcdef0123456789abcdef";

    private const string Rules = $$"""
        groups:
          - name: disks
            rules:
              - { alert: DiskFull, expr: vector(1), labels: { host: a, team: old }, annotations: { runbook_url: "{{Runbook}}" } }
              - { alert: DiskFull, expr: vector(1), labels: { host: b }, annotations: { runbook_url: "javascript:alert(1)" } }
        """;

    // Silences match the labels that the webhooks get, which are not those that the page lists.
    private const string Configuration = """
        global: { evaluation_interval: 1s, external_labels: { site: berlin } }
        rule_files: [rules.yml]
        alerting: { alert_relabel_configs: [{ source_labels: [team], regex: old, target_label: team, replacement: new }] }
        """;

    private const string SilenceOfAll = $$"""
        {"matchers":[{"name":"alertname","value":"Disk.*","isRegex":true}],"endsAt":"2999-01-01T00:00:00Z","createdBy":"ada","comment":"{{Comment}}"}
        """;

    private ILocator Firing => Page.GetByRole(AriaRole.Table, new() { Name = "Firing alerts" }).Locator("tbody tr");

    private ILocator Silences => Page.GetByRole(AriaRole.Region, new() { Name = "Silences", Exact = true });

    [Test]
    public async Task Alert_SilencedOnThePage_StillFires_UntilTheSilenceIsEnded()
    {
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver();
        await using ServerProcess server = await StartAsync(directory, "--webhook-url", receiver.Url);
        await OpenAsync($"{server.Client.BaseAddress}alerts", new() { ViewportSize = new() { Width = 1366, Height = 800 } });
        await Expect(Firing).ToHaveCountAsync(2);
        await Expect(Page.Locator(".annotation a")).ToHaveAttributeAsync("href", Runbook);
        await Expect(Firing.Last).ToContainTextAsync("javascript:alert(1)");

        await Firing.First.GetByRole(AriaRole.Button).ClickAsync();
        await Expect(Dialog).ToContainTextAsync("team=\"new\"");
        await Field("Comment").FillAsync(Comment);
        await Field("Duration").FillAsync("3");
        await Field("Duration").PressAsync("Enter");
        await Expect(Dialog).ToContainTextAsync("Enter a duration");
        await Field("Duration").FillAsync("3h");
        await CheckAppearanceAsync("silence-dialog");
        await Field("Duration").PressAsync("Enter");
        await Expect(Firing.First).ToContainTextAsync(new Regex($"Silenced until .* UTC by .*: {Comment}.*firing silenced"));
        await Expect(Firing.Last).Not.ToContainTextAsync("silenced");
        await CheckAppearanceAsync("silenced");
        JsonNode stored = JsonNode.Parse(await server.Client.GetStringAsync("/api/v2/silences"))!.AsArray().Single()!;
        Assert.That((DateTimeOffset)stored["endsAt"]! - (DateTimeOffset)stored["startsAt"]!, Is.InRange(TimeSpan.FromHours(2.5), TimeSpan.FromHours(3)));

        await OpenAsync(Page.Url, Phone);
        await Expect(Silences).ToContainTextAsync(Comment);
        await CheckAppearanceAsync("silenced-phone");
        await Button("End").ClickAsync();
        await Button("End silence").ClickAsync();
        await Expect(Button("Silence")).ToHaveCountAsync(2);
        await Expect(Silences).ToHaveCountAsync(0);

        await Button("Silence").Last.ClickAsync();
        await Field("All alerts with this name").CheckAsync();
        await CheckAppearanceAsync("silence-dialog-phone");
        await Dialog.Locator("[type=submit]").ClickAsync();
        await Expect(Page.Locator(".state-silenced")).ToHaveCountAsync(2);
        await ClosePageAsync();
    }

    [Test]
    public async Task Reader_SeesSilences_ButNoButtons()
    {
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver();
        await using ServerProcess server = await StartAsync(
            directory, "--webhook-url", receiver.Url, "--anonymous", "read", "--static-tokens", $"ada:read,rules,admin:secret={Secret}");
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", Secret);
        await PostSilenceAsync(server, SilenceOfAll.Replace("[{", """[{"name":"host","value":"a"},{""", StringComparison.Ordinal));

        await OpenAsync($"{server.Client.BaseAddress}alerts");

        await Expect(Firing).ToHaveCountAsync(2);
        await Expect(Firing.First).ToContainTextAsync($"Silenced until 2999-01-01 00:00:00 UTC by ada: {Comment}");
        await Expect(Silences).ToContainTextAsync("alertname=~\"Disk.*\"");
        await Expect(Page.Locator("main button")).ToHaveCountAsync(0);
        await ClosePageAsync();
    }

    [Test]
    public async Task OnlyAnAlertmanager_NoAlertIsShownAsSilenced_AndNoSilenceIsOffered()
    {
        using var directory = new TemporaryDirectory();
        using var alertmanager = new WebhookReceiver();
        await using ServerProcess server = await StartAsync(directory, "--alertmanager-url", $"http://{new Uri(alertmanager.Url).Authority}");
        await PostSilenceAsync(server, SilenceOfAll);

        await OpenAsync($"{server.Client.BaseAddress}alerts");

        await Expect(Firing).ToHaveCountAsync(2);
        await Expect(Silences).ToContainTextAsync("They mute nothing");
        await ExpectTextAsync("To silence an alert, use the Alertmanager.");
        await Expect(Page.Locator(".state-silenced")).ToHaveCountAsync(0);
        await Expect(Button("Silence")).ToHaveCountAsync(0);
        await ClosePageAsync();
    }

    private static async Task<ServerProcess> StartAsync(TemporaryDirectory directory, params string[] flags)
    {
        await File.WriteAllTextAsync(directory["rules.yml"], Rules);
        await File.WriteAllTextAsync(directory["prometheus.yml"], Configuration);
        return await ServerProcess.StartAsync(directory["data"], ["--prometheus-config", directory["prometheus.yml"], .. flags]);
    }

    private static async Task PostSilenceAsync(ServerProcess server, string json)
    {
        using var content = new StringContent(json, null, "application/json");
        (await server.Client.PostAsync("/api/v2/silences", content)).EnsureSuccessStatusCode();
    }
}
