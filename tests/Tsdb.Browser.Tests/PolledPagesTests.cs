using System.Net;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.S3;

namespace Tsdb.Browser.Tests;

/// <summary>Pages that show the server's state tell when that is out of date, and why.</summary>
public sealed class PolledPagesTests : WebPageTest
{
    private const string Secret = "0123456789abcdef0123456789abcdef";

    private ILocator Outdated => Notice.Filter(new() { HasText = "Out of date" }).First;

    [Test]
    public async Task Pages_DiscoveryAndReloadFail_ShowTheCauseUntilItIsFixed()
    {
        using var directory = new TemporaryDirectory();
        using var discovery = new RawHttpServer(request => request.RespondAsync(HttpStatusCode.InternalServerError, []));
        const string Rules = "groups: [{name: g, rules: [{alert: Former, expr: up == 2}]}]";
        await File.WriteAllTextAsync(directory["rules.yml"], Rules);
        await File.WriteAllTextAsync(directory["targets.json"], "[{");
        await File.WriteAllTextAsync(directory["prometheus.yml"], $$"""
            rule_files: [rules.yml]
            scrape_configs:
              - { job_name: web, http_sd_configs: [{ url: "{{discovery.Address}}?token=hunter2" }] }
              - { job_name: files, file_sd_configs: [{ files: [targets.json] }] }
              - job_name: blank
                static_configs: [{ targets: ["127.0.0.1:1"] }]
                relabel_configs: [{ target_label: __address__, replacement: "" }]
            """);
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], "--prometheus-config", directory["prometheus.yml"]);
        await File.WriteAllTextAsync(directory["rules.yml"], Rules.Replace("== 2", "==", StringComparison.Ordinal));
        Assert.That((await server.Client.PostAsync("/-/reload", null)).StatusCode, Is.EqualTo(HttpStatusCode.InternalServerError));

        await OpenAsync($"{server.Client.BaseAddress}targets", new() { ViewportSize = new() { Width = 1366, Height = 800 } });
        await Expect(Job("web")).ToContainTextAsync("HTTP status 500");
        await Expect(Job("files")).ToContainTextAsync(directory["targets.json"]);
        await Expect(Job("blank")).ToContainTextAsync("the target has no address");
        Assert.That(await server.Client.GetStringAsync("/api/v1/targets"), Does.Not.Contain("hunter2"));
        await CheckAppearanceAsync("failed-discovery");
        ILocator reload = Notice.Filter(new() { HasTextRegex = new Regex("was not reloaded.*rules.yml") });
        foreach (string page in (string[])["Rules", "Alerts"])
        {
            await Link(page).ClickAsync();
            await ExpectTextAsync("Former");
            await Expect(reload).ToHaveCountAsync(1);
        }

        await File.WriteAllTextAsync(directory["rules.yml"], Rules);
        await File.WriteAllTextAsync(directory["targets.json"], "[]");
        (await server.Client.PostAsync("/-/reload", null)).EnsureSuccessStatusCode();
        await Link("Targets").ClickAsync();
        await Expect(Job("files")).ToHaveTextAsync("files0 of 0 up");
        await Expect(reload).ToHaveCountAsync(0);
        await ClosePageAsync();

        ILocator Job(string name) => Page.GetByRole(AriaRole.Region, new() { Name = name, Exact = true });
    }

    [Test]
    public async Task Warning_ReloadErrorQuotesASecret_HidesItFromReaders()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["prometheus.yml"], "scrape_configs: []");
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--prometheus-config", directory["prometheus.yml"], "--anonymous", "read",
            "--static-tokens", $"root:read,admin:secret={Secret}");
        await File.WriteAllTextAsync(directory["prometheus.yml"], "scrape_configs: [{ job_name: a, basic_auth: { password: *hunter2 } }]");
        using var reload = new HttpRequestMessage(HttpMethod.Post, "/-/reload") { Headers = { Authorization = new("Bearer", Secret) } };
        Assert.That(await (await server.Client.SendAsync(reload)).Content.ReadAsStringAsync(), Does.Contain("hunter2"));

        foreach (string path in (string[])["/api/v1/rules", "/api/v1/targets"])
        {
            Assert.That(await server.Client.GetStringAsync(path), Does.Contain("was not reloaded").And.Not.Contain("hunter2"));
        }
    }

    [TestCase("?page=alerts", "No alerts")]
    [TestCase("?page=rules", "No rules")]
    [TestCase("?page=targets", "No targets")]
    [TestCase("?page=server", "Uptime")]
    public async Task Page_RequestsFail_IsGrayedOutUntilTheyRecover(string address, string text)
    {
        await OpenAsync(address);
        ExpectConsoleErrors("ERR_FAILED");
        await ExpectTextAsync(text);
        await Page.RouteAsync("**/api/v1/**", route => route.AbortAsync());
        await Expect(Outdated).ToContainTextAsync("Server unreachable. This is the state of");
        await Expect(Page.Locator("main > *").Filter(new() { HasText = text })).ToHaveCSSAsync("filter", "grayscale(1)");
        await CheckAppearanceAsync($"outdated-{address[6..]}");
        await Page.UnrouteAllAsync();
        await Expect(Outdated).ToHaveCountAsync(0);
    }

    [Test]
    public async Task Activity_ServerIsKilled_ShowsNothingAsCurrent()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory.Path, "--query-timeout", "1h");
        using var lines = new StringContent("m v=1 0");
        (await server.Client.PostAsync("/write?db=plant", lines)).EnsureSuccessStatusCode();

        // The response is never read, so the query stays active.
        const string Query = "SELECT mean(v) FROM m WHERE time >= 0 AND time < 900000s GROUP BY time(1s)";
        using HttpResponseMessage unread = await server.Client.GetAsync(
            $"/query?db=plant&q={Uri.EscapeDataString(Query)}", HttpCompletionOption.ResponseHeadersRead);
        await OpenAsync($"{server.Client.BaseAddress}?page=activity", new() { ViewportSize = new() { Width = 1366, Height = 800 } });
        ExpectConsoleErrors("net::ERR_");
        await Expect(Link(Query)).ToHaveAttributeAsync("href", new Regex("[?&]db=plant"));
        await Expect(Button("Cancel")).ToHaveCountAsync(1);
        await ExpectTextAsync("Mean of the last");

        await server.KillAsync();
        await Expect(Outdated).ToContainTextAsync("Server unreachable");
        await Expect(Rows).ToContainTextAsync(["unknown"]);
        await Expect(Button("Cancel")).ToHaveCountAsync(0);
        await Expect(Page.Locator(".tile strong")).ToHaveTextAsync(["–", "–", "–", "–"]);
        await CheckAppearanceAsync("outdated-activity");
        await ClosePageAsync();
    }
}
