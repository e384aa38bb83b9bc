using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Several users and tenants in one browser, on a server with a path prefix. Every name and value of the first tenant contains its name.</summary>
public sealed class AccountTests : WebPageTest
{
    private const string First = "acme";
    private const string Second = "globex-industries-international";
    private const string Table = "time,site,v\n2024-04-03T10:00:00Z,acme_site,1\n2024-04-03T12:00:00Z,acme_site,2\n";

    private TemporaryDirectory _directory;
    private ServerProcess _server;
    private string _address;
    private string _admin;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory["data"], "--http-path-prefix", "/tsdb");
        _address = new Uri(await _server.ListeningAsync(), "/tsdb/").AbsoluteUri;
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [SetUp]
    public async Task CreateFirstTokenOnceAsync()
    {
        ExpectConsoleErrors("status of 401", "status of 409");
        if (_admin is not null)
        {
            return;
        }

        await SendAsync("POST write?db=home", "outside v=1");
        await OpenAsync($"{_address}?page=server&tab=tokens");
        await Button("New token").ClickAsync();
        await Field("Name").FillAsync("the-administrator-of-everything");
        await Field("Bootstrap secret").FillAsync((await File.ReadAllTextAsync(_directory["data/BOOTSTRAP_SECRET"])).Trim());
        await Button("Create token").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("now need one: a client at");
        _admin = await Dialog.Locator("pre").InnerTextAsync();
        _server.Client.DefaultRequestHeaders.Authorization = new("Bearer", _admin);
        await Expect(Dialog).Not.ToContainTextAsync("Mozilla");
        await Page.Keyboard.PressAsync("Escape");
        await Expect(Dialog).ToContainTextAsync("Have you copied the secret?");
        await SendAsync($"POST api/v1/admin/tenants?name={First}");
        await SendAsync($"POST api/v1/admin/tenants?name={Second}");
        await SendAsync($"POST write?db=acme_db&tenant={First}", "acme_orders value=1");
    }

    [Test]
    public async Task NextUser_AfterSignOutOrRevocation_FindsNothingOfTheFormer([Values] bool isRevoked)
    {
        string former = await CreateTokenAsync($"acme_ann_{isRevoked}", First);
        string next = await CreateTokenAsync($"bob_{isRevoked}", Second);
        await OpenAsync($"{_address}?query=acme_orders&tenant={First}");
        List<string> questions = [];
        Page.Dialog += async (_, dialog) =>
        {
            questions.Add(dialog.Type);
            await dialog.AcceptAsync();
        };
        await Field("Stay signed in on this device").SetCheckedAsync(isRevoked);
        await SignInAsync(former);
        await Expect(Status).ToContainTextAsync("1 series");
        await RunAsync("acme_orders * 2");

        // Back will cross a page load too.
        await Page.GotoAsync($"{_address}?query=SHOW MEASUREMENTS&db=acme_db&tenant={First}");
        await ExpectTextAsync("acme_orders");
        await ChooseFileAsync();
        await ExpectTextAsync("acme_site");
        await Page.RouteAsync("**/import/table?*", _ => { }); // the upload does not end
        await Button("Import").ClickAsync();
        await Expect(Button("Cancel")).ToBeVisibleAsync();
        Assert.That(await ReadAllAsync(), Does.Contain("acme_orders * 2"), "the history is stored");

        if (isRevoked)
        {
            await SendAsync($"DELETE api/v1/admin/tokens?name=acme_ann_{isRevoked}");
            await Page.EvaluateAsync("document.dispatchEvent(new Event('visibilitychange'))");
        }
        else
        {
            await Button("Sign out").ClickAsync();
        }

        await Expect(Field("Access token")).ToBeVisibleAsync();
        Assert.That(await ReadAllAsync(), Does.Not.Contain(First));
        await SignInAsync(next);
        await ExpectNothingOfTheFirstAsync();
        await Link("Connect").ClickAsync();
        await Link("Upload a file").ClickAsync();
        await ExpectTextAsync("Choose a file, or drop it here");
        for (int entries = await Page.EvaluateAsync<int>("navigation.currentEntry.index"); entries > 0; entries--)
        {
            await Page.GoBackAsync();
            await ExpectNothingOfTheFirstAsync();
        }

        Assert.That(questions, Is.EqualTo(isRevoked ? [] : (string[])["confirm"]));

        async Task ExpectNothingOfTheFirstAsync()
        {
            await Expect(Page.Locator(".identity")).ToContainTextAsync("bob");
            Assert.That(await ReadAllAsync(), Does.Not.Contain(First));
        }
    }

    [Test]
    public async Task NextUser_WhoseCookieReplacedTheFormers_FindsNothingOfTheFormer()
    {
        // The page knows the user of a cookie only by the name in this response.
        JsonNode access = JsonNode.Parse(await SampleServer.Process.Client.GetStringAsync("/api/v1/status/access"))!;
        access["data"]!["name"] = "ann";
        await OpenAsync("?query=up", prepare: page => page.RouteAsync(
            "**/status/access", route => route.FulfillAsync(new() { ContentType = "application/json", Body = access.ToJsonString() })));
        await Expect(Page.Locator(".identity")).ToContainTextAsync("ann");
        await RunAsync("acme_orders");
        await Link("Cardinality").ClickAsync();

        access["data"]!["name"] = "bob";
        await Page.ReloadAsync(new() { WaitUntil = WaitUntilState.Commit });

        await Expect(Page.Locator(".identity")).ToContainTextAsync("bob");
        Assert.That(await ReadAllAsync(), Does.Not.Contain(First));
        await Page.GoBackAsync();
        await Expect(Page.Locator(".identity")).ToContainTextAsync("bob");
        Assert.That(await ReadAllAsync(), Does.Not.Contain(First));
    }

    [Test]
    public async Task OtherTenant_SelectedBeforeAReplacement_KeepsItsRowsAndHasItsOwnHistory()
    {
        await SendAsync($"POST api/v1/import/table?db=home&measurement=levels&tenant={First}", Table);
        await OpenAsync($"{_address}?tenant={First}");
        await SignInAsync(_admin);
        await RunAsync("acme_orders * 3");
        await ChooseFileAsync();
        await Button("Import").ClickAsync();
        await Expect(Button("Replace 2 rows")).ToBeVisibleAsync();

        await Field("Tenant").SelectOptionAsync(Second);
        await ExpectTextAsync("Choose a file, or drop it here");
        await Expect(Field("Tenant")).ToHaveValueAsync(Second);
        Assert.That(Page.Url + await Page.Locator("main").InnerHTMLAsync(), Does.Not.Contain(First));
        await Link("Query").ClickAsync();
        await RunAsync("vector(7)");
        await Button("History").ClickAsync();
        await Expect(Page.Locator(":popover-open")).ToContainTextAsync("vector(7)");
        await Expect(Page.Locator(":popover-open")).Not.ToContainTextAsync(First);
        await Page.Keyboard.PressAsync("Escape");

        foreach (int width in (int[])[1150, 1280, 1500])
        {
            await Page.SetViewportSizeAsync(width, 800);
            await Expect(Link("Server")).ToBeInViewportAsync(new() { Ratio = 1 });
            await CheckAppearanceAsync($"header-{width}");
        }
    }

    [Test]
    public async Task Token_MistypedOrTheLastOfAnAdminWhoMayRead_IsRefused()
    {
        await SendAsync("POST api/v1/admin/tokens?name=script&allow=admin");
        await OpenAsync($"{_address}?page=server&tab=tokens");
        await SignInAsync(_admin);
        await Button("New token").ClickAsync();
        await Field("Name").FillAsync("typed");
        await Field("read").UncheckAsync();
        await ExpectRefusalAsync("Select at least one permission.");
        await Field("read").CheckAsync();
        await Dialog.Locator("[name=expires]").FillAsync("90");
        await ExpectRefusalAsync("with a unit");
        await Dialog.Locator("[name=expires]").FillAsync("90 days");
        await Dialog.Locator("[name=tenant]").FillAsync("acme, amce");
        await ExpectRefusalAsync("\"amce\" does not exist");
        await Dialog.Locator("[name=tenant]").FillAsync(First);
        await Button("Create token").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Token secret.");
        await Button("Close").ClickAsync();

        JsonNode token = JsonNode.Parse(await SendAsync("GET api/v1/admin/tokens"))!["data"]!.AsArray().Single(one => (string)one!["name"]! == "typed")!;
        Assert.That((DateTimeOffset)token["expires"]! - (DateTimeOffset)token["created"]!, Is.EqualTo(TimeSpan.FromDays(90)));
        Assert.That(await SendAsync("GET api/v1/admin/tenants"), Does.Not.Contain("amce"));

        await Rows.Filter(new() { HasText = "the-administrator" }).GetByText("Revoke").ClickAsync();
        await ExpectRefusalAsync("last non-expiring admin token that may read");

        async Task ExpectRefusalAsync(string text)
        {
            await Dialog.Locator("[type=submit]").ClickAsync();
            await Expect(Dialog.Locator(".notice")).ToContainTextAsync(text);
        }
    }

    [Test]
    public async Task ScopedToken_IsCreatedInTheForm_AndItsViewerGetsOnlyWhatWorks()
    {
        await SendAsync("POST write?db=plant", "pump,site=a value=1\npump,site=b value=2");
        await OpenAsync($"{_address}?page=server&tab=tokens");
        await SignInAsync(_admin);
        await Button("New token").ClickAsync();
        await Field("Name").FillAsync("viewer-a");
        await Field("ingest").CheckAsync();
        await Dialog.Locator("[name=databases]").FillAsync("plant, lab");
        await Dialog.Locator("[name=labels]").FillAsync("site=a");
        await CheckAppearanceAsync("token-form");
        await Button("Create token").ClickAsync();
        string secret = await Dialog.Locator("pre").InnerTextAsync();
        await Button("Close").ClickAsync();
        await Expect(Rows.Filter(new() { HasText = "viewer-a" })).ToContainTextAsync("read, ingestdefaultdb=lab, db=plant, site=a");
        await Expect(Rows.Filter(new() { HasText = "the-administrator" }).Locator("td").Nth(6)).ToContainTextAsync(":");
        await CheckAppearanceAsync("token-list");
        await Button("Sign out").ClickAsync();

        // A response with status 403 would fail the test, as an error in the console.
        await SignInAsync(secret);
        await Expect(Page.Locator("header nav a")).ToHaveTextAsync(["Query", "Cardinality", "Connect"]);
        await RunAsync("pump");
        await Expect(Plot).ToBeVisibleAsync();
        await Expect(Button("Create alert")).ToHaveCountAsync(0);
        await Expect(Notice).ToHaveCountAsync(0);
        await CheckAppearanceAsync("scoped-query");
        await Link("Cardinality").ClickAsync();
        await ExpectTextAsync("Series count by metric name");
        await Link("Connect").ClickAsync();
        await Link("Upload a file").ClickAsync();
        await Expect(Field("Choose a file")).ToBeAttachedAsync();
        await Page.GotoAsync($"{_address}?page=rules");
        await Expect(Notice).ToContainTextAsync("Yours is limited to db=lab, db=plant, site=a.");
    }

    private Task<string> ReadAllAsync() => Page.EvaluateAsync<string>(
        "[document.documentElement.outerHTML, location.href, JSON.stringify([history.state, { ...localStorage }, { ...sessionStorage }])].join('\\n')");

    private async Task ChooseFileAsync()
    {
        await Link("Connect").ClickAsync();
        await Link("Upload a file").ClickAsync();
        byte[] bytes = System.Text.Encoding.UTF8.GetBytes(Table);
        await Field("Choose a file").SetInputFilesAsync(new FilePayload { Name = "levels.csv", MimeType = "text/csv", Buffer = bytes });
    }

    [Test]
    public async Task Snippets_WithAScopedToken_NameItsDatabase()
    {
        string secret = await CreateTokenAsync("plant", $"{Second}&db=plant");
        await OpenAsync($"{_address}?page=connect&tenant={Second}");
        await SignInAsync(secret);
        foreach (string client in (string[])["Telegraf", "Prometheus", "vmagent", ".NET client", "OpenTelemetry in .NET", "curl"])
        {
            await Link(client).ClickAsync();
            await Expect(Link(client)).ToHaveAttributeAsync("aria-current", new System.Text.RegularExpressions.Regex("."));
            await ExpectTextAsync("plant");
        }

        string address = (await Page.Locator("pre").First.InnerTextAsync()).Split('\'')[1];
        using var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = new StringContent("weather,city=Berlin temperature=21.5") };
        request.Headers.Authorization = new("Bearer", secret);
        request.Headers.Add("X-Scope-OrgID", Second);
        (await _server.Client.SendAsync(request)).EnsureSuccessStatusCode();
        await ExpectTextAsync("Receiving samples");

        await Link("Upload a file").ClickAsync();
        await Page.Locator("input[type=file]").SetInputFilesAsync(
            new FilePayload { Name = "a.csv", MimeType = "text/csv", Buffer = "time,v\n2024-04-03T10:00:00Z,1\n"u8.ToArray() });
        await Expect(Field("Database")).ToHaveValueAsync("plant");
    }

    [Test]
    public async Task SignOut_OfATab_LeavesTheUserWhoStaysSignedIn()
    {
        await OpenAsync($"{_address}?tenant={First}");
        await SignInAsync(await CreateTokenAsync("acme_tab", First));

        // As a sign-in in another tab does.
        string staying = await CreateTokenAsync("acme_staying", First);
        await Page.EvaluateAsync("secret => localStorage.setItem(Object.keys(sessionStorage).find(key => key.includes('token')), secret)", staying);
        await Button("Sign out").ClickAsync();
        await Expect(Page.Locator("header")).ToContainTextAsync("acme_staying");
    }

    private async Task SignInAsync(string secret)
    {
        await Field("Access token").FillAsync(secret);
        await Button("Sign in").ClickAsync();
        await Expect(Button("Sign out")).ToBeVisibleAsync();
    }

    private async Task<string> CreateTokenAsync(string name, string tenant) =>
        (string)JsonNode.Parse(await SendAsync($"POST api/v1/admin/tokens?name={name}&allow=read,write&tenant={tenant}"))!["data"]!["secret"]!;

    private async Task<string> SendAsync(string methodAndPath, string? body = null)
    {
        string[] parts = methodAndPath.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), _address + parts[1]) { Content = body is null ? null : new StringContent(body) };
        using HttpResponseMessage response = await _server.Client.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That(response.IsSuccessStatusCode, Is.True, text);
        return text;
    }
}
