using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

public sealed class OtherPagesTests : WebPageTest
{
    [Test]
    public async Task Cardinality_DrillDown_OpensLabelsThenGraph()
    {
        await OpenAsync("?page=cardinality" + HalfHour);
        await Field("Series count by metric name").GetByText("node_cpu_seconds_total").ClickAsync();
        await Field("mode").GetByText("user").ClickAsync();
        await ExpectTextAsync("2 series (all time)");
        await Button("Graph these series").ClickAsync();
        await Expect(Editor).ToHaveTextAsync("rate(node_cpu_seconds_total{mode=\"user\"}[1m])");
        await Expect(Status).ToContainTextAsync("2 series");
    }

    [Test]
    public async Task Connect_ClientWrites_IndicatorTurnsGreen()
    {
        await OpenAsync("?page=connect&tab=telegraf");
        await ExpectTextAsync($"urls = [\"http://{SampleServer.Process.Client.BaseAddress!.Authority}\"]");
        await ExpectTextAsync("Waiting for the first sample");
        (await SampleServer.Process.Client.PostAsync("/api/v2/write?bucket=telegraf", new StringContent("mem,host=a used=5"))).EnsureSuccessStatusCode();
        await Expect(Page.Locator(".indicator.on")).ToBeVisibleAsync();
        await Button("Graph mem_used").ClickAsync();
        await Expect(Status).ToContainTextAsync("1 series");
    }

    [Test]
    public async Task Activity_QueryWithStalledClient_IsListedAndCanBeCanceled()
    {
        const string query = "last_over_time(earthquake_mag[30d])";
        await OpenAsync("?page=activity");
        await ExpectTextAsync("No active queries.");
        using HttpResponseMessage unread = await SampleServer.Process.Client.GetAsync(
            $"/api/v1/query_range?query={query}&start=1518048000&end=1518051000&step=1", HttpCompletionOption.ResponseHeadersRead);
        ILocator row = Rows.Filter(new() { HasText = query });
        await Expect(row).ToContainTextAsync("answering");
        await Page.RunAndWaitForResponseAsync(() => row.GetByRole(AriaRole.Button).ClickAsync(), response => response.Status == 204);
        await Expect(row).ToContainTextAsync("canceled");
        await CheckAppearanceAsync("canceled-query");
    }

    [Test]
    public async Task Server_WithMqttAndForwarding_ShowsTheConnectionsAndTheBacklog()
    {
        if (!PeerProcess.TryFind("mosquitto", out string? mosquitto) || !PeerProcess.TryFind("mosquitto_pub", out string? publisher))
        {
            throw new IgnoreException("mosquitto and mosquitto_pub: not found. See tests/README.md for how to install them.");
        }

        using var directory = new TemporaryDirectory();
        string port = $"{PeerProcess.FreePort()}";
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--forward-url", $"http://127.0.0.1:{PeerProcess.FreePort()}", "--forward-labels", "site=a",
            "--mqtt-broker", $"mqtt://127.0.0.1:{port}",
            "--mqtt-topics", "tele/{device}/SENSOR");
        await OpenAsync(server.Client.BaseAddress!.AbsoluteUri + "?page=server");
        await Expect(Field("MQTT")).ToContainTextAsync("refused");

        using Process broker = Process.Start(new ProcessStartInfo(mosquitto, ["-p", port]) { RedirectStandardError = true })!;
        try
        {
            await Expect(Field("MQTT")).ToContainTextAsync("ConnectionUp");
            using var message = Process.Start(
                publisher, ["-h", "127.0.0.1", "-p", port, "-t", "tele/plug/SENSOR", "-m", """{"Time":"2026-01-31T12:00:00","ENERGY":{"Power":12}}"""]);
            await Expect(Field("MQTT")).ToContainTextAsync("tele,device=plug energy_power=12");
            await Expect(Field("MQTT")).ToContainTextAsync("has no time zone");
            await Expect(Field("Forwarding")).ToContainTextAsync("Forwarding fails, and is retried");
            await CheckAppearanceAsync("mqtt-and-forwarding");
            await ClosePageAsync();
        }
        finally
        {
            broker.Kill();
        }
    }

    [Test]
    public async Task TokensAndTenants_CreatedInUi_ControlAccess()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], "--storage-tier-url", directory["tier"]);
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(directory["tier/blocks/01JD8Z7C00ABCDEFGHJKMNPQRS"]).FullName, "meta.json"), "");
        (await server.Client.PostAsync("api/v1/admin/tier/sync", content: null)).EnsureSuccessStatusCode().Dispose();
        string address = server.Client.BaseAddress!.AbsoluteUri;
        await OpenAsync(address + "?page=server");
        await Expect(Field("Storage tier")).ToContainTextAsync("0 blocks");
        await Expect(Field("Storage tier")).ToContainTextAsync("tsdb tier recover unaccounted");
        await CheckAppearanceAsync("tier");
        await Link("Tenants").ClickAsync();
        await Button("New tenant").ClickAsync();
        await Field("Name").FillAsync("shop");
        await Field("Series").FillAsync("10");
        await CheckAppearanceAsync("new-tenant");
        await Button("Create tenant").ClickAsync();
        ILocator shop = Rows.Filter(new() { HasText = "shop" });
        await Expect(shop).ToContainTextAsync("0 of 10");
        (await server.Client.PostAsync("/write?tenant=shop", new StringContent("orders value=3"))).EnsureSuccessStatusCode();
        await shop.GetByText("Limits").ClickAsync();
        await Field("Series").FillAsync("4");
        await Button("Save").ClickAsync();
        await Expect(shop).ToContainTextAsync("1 of 4");
        await CheckAppearanceAsync("tenants");

        await Link("Query").ClickAsync();
        await ExpectTextAsync("No metrics yet.");
        await Field("Tenant").SelectOptionAsync("shop");
        await Expect(Page.Locator(".example")).ToContainTextAsync("orders");
        await Link("Server").ClickAsync();
        await Link("Tokens").ClickAsync();
        string adminSecret = await CreateFirstTokenAsync("boss", directory["data/BOOTSTRAP_SECRET"]);
        string tenantSecret = await CreateTokenAsync("clerk", "shop");
        await CheckAppearanceAsync("tokens");

        ExpectConsoleErrors("status of 401", "status of 403");
        await OpenAsync(address + "?query=orders");
        await SignInAsync("wrong");
        await Expect(Notice).ToContainTextAsync("The token is unknown or has been revoked.");
        await CheckAppearanceAsync("sign-in");
        await SignInAsync(tenantSecret);
        await Expect(Status).ToContainTextAsync("1 series");
        await Page.ReloadAsync();
        await Expect(Status).ToContainTextAsync("1 series");
        await NavigateAsync("?query=orders&range=1m&live=1s");
        await WaitUntilAsync("performance.getEntries().filter(entry => entry.name.endsWith('/v1/chart') && entry.responseStatus === 200).length >= 3");
        Assert.That(Page.Url, Does.Not.Contain(tenantSecret));
        (string, string)[] pages = [("Cardinality", "orders"), ("Activity", "No active queries"), ("Connect", "OrgID: shop"), ("Server", "Limit: 4")];
        foreach ((string page, string text) in pages)
        {
            await Link(page).ClickAsync();
            await ExpectTextAsync(text);
        }

        await Button("Sign out").ClickAsync();
        await Field("Stay signed in on this device").CheckAsync();
        await SignInAsync(adminSecret);
        await Link("Server").ClickAsync();
        await Link("Tokens").ClickAsync();
        await Rows.Filter(new() { HasText = "clerk" }).GetByText("Revoke").ClickAsync();
        await Dialog.Locator("[type=submit]").ClickAsync();
        await Expect(Rows).ToHaveCountAsync(1);
        await Link("Tenants").ClickAsync();
        await Button("Delete").ClickAsync();
        await Dialog.Locator("input").FillAsync("shop");
        await Button("Delete tenant").ClickAsync();
        await Expect(Rows).ToHaveCountAsync(1);

        // A lasting session outlives the tab's storage, until its token stops working.
        await Page.EvaluateAsync("sessionStorage.clear()");
        await Page.ReloadAsync();
        await Expect(Rows).ToHaveCountAsync(1);
        await Page.EvaluateAsync("localStorage.setItem('tsdb.token/', 'revoked')");
        await Page.ReloadAsync();
        await Expect(Notice).ToContainTextAsync("Signed out");
        Assert.That(await Page.EvaluateAsync<bool>("'tsdb.token/' in localStorage"), Is.False);
        await ClosePageAsync();
    }

    [Test]
    public async Task Cluster_PrimaryAndStandby_ShowsReplicationArrow()
    {
        using var directory = new TemporaryDirectory();
        string primary = $"127.0.0.1:{PeerProcess.FreePort()}";
        await using ServerProcess server = await ServerProcess.StartAsync(directory["first"], "--cluster-listen", primary);
        string token = await CreateJoinTokenAsync(server);
        await using ServerProcess standby = await ServerProcess.StartAsync(
            directory["standby"], "--cluster-listen", $"127.0.0.1:{PeerProcess.FreePort()}", "--follow", primary, "--cluster-token", token);

        await OpenAsync(server.Client.BaseAddress + "?page=server&tab=cluster");
        await Expect(Page.Locator(".cluster g")).ToContainTextAsync([primary + "primary", "replica"]);
        await Expect(Page.Locator(".cluster path")).ToHaveCountAsync(1);
        await CheckAppearanceAsync("standby");
        await ClosePageAsync();
    }

    [Test]
    public async Task Cluster_TwoShardGroups_ShowsOwnershipMovesAndQueryParts()
    {
        using var directory = new TemporaryDirectory();
        string[] addresses = [$"127.0.0.1:{PeerProcess.FreePort()}", $"127.0.0.1:{PeerProcess.FreePort()}"];
        await using ServerProcess first =
            await ServerProcess.StartAsync(directory["first"], "--cluster-init", "--cluster-initial-nodes=1", "--cluster-listen", addresses[0]);
        string token = await CreateJoinTokenAsync(first);
        await using ServerProcess second = await ServerProcess.StartAsync(
            directory["second"], "--cluster-listen", addresses[1], "--cluster-join", addresses[0], "--cluster-token", token, "--cluster-group", "b");

        await OpenAsync(second.Client.BaseAddress + "?query=sum(up)&view=explain");
        await ExpectTextAsync("shard group 1");

        // A real move stays in no phase for long enough, so one is added to the real status.
        JsonNode status = JsonNode.Parse(await second.Client.GetStringAsync("/api/v1/status/cluster"))!;
        status["data"]!["moves"] = JsonNode.Parse("""
            [{"from": "1", "to": "b", "shards": 129, "ranges": "0-127,300", "phase": "copying", "bytes": 2048, "error": "The disk is full."}]
            """);
        await Page.RouteAsync("**/status/cluster", route => route.FulfillAsync(new() { ContentType = "application/json", Body = status.ToJsonString() }));
        await NavigateAsync("?page=server&tab=cluster");
        await Expect(Rows).ToHaveTextAsync(
            [$"1{addresses[0]}1,0240-1023", $"b{addresses[1]}0none", "1bcopying1292 KiB0-127,300Retrying: The disk is full."]);
        await Expect(Page.Locator(".cluster g")).ToContainTextAsync([addresses[0] + "primary", addresses[1] + "primary"]);
        await Expect(Page.Locator("rect.arriving[x='0'][width='128'], rect.arriving[x='300'][width='1']")).ToHaveCountAsync(2);
        await CheckAppearanceAsync("sharded");
        await ClosePageAsync();
    }

    private static async Task<string> CreateJoinTokenAsync(ServerProcess server)
    {
        using HttpResponseMessage created = await server.Client.PostAsync("/api/v1/admin/cluster/token", null);
        return JsonElement.Parse(await created.Content.ReadAsStringAsync()).GetProperty("data").GetProperty("token").GetString()!;
    }

    private async Task SignInAsync(string secret)
    {
        await Field("Access token").FillAsync(secret);
        await Button("Sign in").ClickAsync();
    }

    private async Task<string> CreateFirstTokenAsync(string name, string secretFile)
    {
        await Button("New token").ClickAsync();
        await Expect(Dialog.Locator("pre")).ToHaveTextAsync(Path.GetFullPath(secretFile));
        await Field("Name").FillAsync(name);
        await Field("Bootstrap secret").FillAsync("a guess…");
        await Button("Create token").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("The bootstrap secret is wrong.");
        await CheckAppearanceAsync("first-token");
        await Field("Bootstrap secret").FillAsync((await File.ReadAllTextAsync(secretFile)).Trim());
        return await SubmitTokenAsync(name);
    }

    private async Task<string> CreateTokenAsync(string name, string tenant)
    {
        await Button("New token").ClickAsync();
        await Field("Name").FillAsync(name);
        await Dialog.Locator("[name=tenant]").FillAsync(tenant);
        return await SubmitTokenAsync(name);
    }

    private async Task<string> SubmitTokenAsync(string name)
    {
        await Button("Create token").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Token secret.");
        string secret = await Dialog.Locator("pre").InnerTextAsync();
        await Button("Close").ClickAsync();
        await Expect(Page.Locator("tbody")).ToContainTextAsync(name);
        return secret;
    }
}
