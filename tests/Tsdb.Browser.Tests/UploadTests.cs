using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Browser.Tests;

/// <summary>The upload page, on a server of its own with a heap of 256 MiB and a path prefix.</summary>
public sealed class UploadTests : WebPageTest
{
    private TemporaryDirectory _directory;
    private ServerProcess _server;
    private string _address;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        ServerEnvironment? smallHeap = OperatingSystem.IsWindows() ? null : new(["env", "DOTNET_GCHeapHardLimit=10000000"], _directory["socket"]);
        _server = await ServerProcess.StartAsync(smallHeap, _directory["data"], "--http-path-prefix", "/tsdb");
        _address = new Uri(await _server.ListeningAsync(), "/tsdb/").AbsoluteUri;
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task AmbiguousFile_AnsweredAndEdited_StoresTheRowsAndListsTheRejectedOne()
    {
        ExpectConsoleErrors("status of 400");
        BrowserNewPageOptions phone = Phone;
        phone.TimezoneId = "Europe/Berlin";
        await OpenAsync($"{_address}?page=connect", phone);
        await Link("Upload a file").ClickAsync();
        await ChooseAsync("Book.ods", "PK\u0003\u0004");
        await Expect(Notice).ToContainTextAsync("as .xlsx");
        await ChooseAsync("room.lp", "room t=1");
        await ExpectTextAsync("tsdb import room.lp");

        await ChooseAsync("Meter.csv", """
            Date;Room;Zähler;Note
            03/04/2024 10:00;Küche;1,250;a
            03/04/2024 11:00;Küche;1,500;b
            03/04/2024 25:00;<b>Bad</b>;1,750;c
            """);
        foreach (string answer in new[] { "windows-1252", "Day first", "Comma (1.234,5)", "Europe/Berlin" })
        {
            await ExpectTextAsync("Answer the questions");
            await Expect(Button("Import")).ToBeDisabledAsync();
            await Button(answer).ClickAsync();
        }

        await Field("Import Note as").SelectOptionAsync("ignore");
        await Field("Name of Zähler").FillAsync("room");
        await ExpectTextAsync("would overwrite each other");
        await Expect(Button("Import")).ToBeDisabledAsync();
        await Field("Name of Zähler").FillAsync("kWh");
        await ExpectTextAsync("1 row would be rejected");
        await Button("Import").ClickAsync();
        await ExpectTextAsync("Stored 2 rows");
        await Expect(Rows.Locator("td")).ToContainTextAsync(["4", "25:00", "<b>Bad</b>"]);
        await CheckAppearanceAsync("upload-rejected");

        Assert.That(await QueryAsync("SELECT * FROM meter"), Does.Contain("""
            ["time","kWh","room"],"values":[["2024-04-03T08:00:00Z",1.25,"Küche"],["2024-04-03T09:00:00Z",1.5,"Küche"]]
            """));
        await Button("Show rows").ClickAsync();
        await Expect(Rows).ToHaveCountAsync(2);
    }

    [Test]
    public async Task WrongRoleAndZone_NoticedAndReplaced_StoresEachRowOnce([Values("desktop", "phone")] string size)
    {
        ExpectConsoleErrors("status of 409");
        BrowserNewPageOptions options = size == "phone" ? Phone : new();
        options.TimezoneId = "Europe/Berlin";
        await OpenAsync($"{_address}?page=upload", options);
        await ChooseAsync($"{size}.csv", "time,door,person,v\n2024-04-03 10:00,open,ann,1\n2024-04-03 11:00,shut,ann,2\n2024-04-03 12:00,open,ann,3\n");
        await Notice.GetByRole(AriaRole.Button, new() { Name = "UTC" }).ClickAsync();
        await Field("Import door as").SelectOptionAsync("tag");
        await Button("Import").ClickAsync();
        await ExpectTextAsync("Stored 3 rows from 2024-04-03 12:00");

        await Button("Back to preview").ClickAsync();
        await Field("Import door as").SelectOptionAsync("string");
        await Page.GetByText("File format").ClickAsync();
        await Field("Time zone").FillAsync("Europe/Berlin");
        await Field("Time zone").PressAsync("Tab");
        await ExpectTextAsync("3 rows from 2024-04-03 10:00");
        await Button("Import").ClickAsync();
        await ExpectTextAsync("Nothing is stored yet");
        await CheckAppearanceAsync($"upload-overlap-{size}");
        await Button("Replace 3 rows").ClickAsync();
        await ExpectTextAsync("Stored 3 rows from 2024-04-03 10:00");

        Assert.That(await QueryAsync($"SELECT door::field, v FROM {size}"), Does.Contain("""
            "values":[["2024-04-03T08:00:00Z","open",1],["2024-04-03T09:00:00Z","shut",2],["2024-04-03T10:00:00Z","open",3]]
            """));
    }

    [Test]
    public async Task Replacement_OfRowsThatGrewOrInterrupted_DeletesNoMoreThanCountedAndSaysWhatIsLeft()
    {
        const string file = "time,v\n2024-04-03 10:00,1\n2024-04-03 10:00,2\n2024-04-03 12:00,3\n";
        ExpectConsoleErrors("status of 409", "ERR_FAILED");
        await OpenAsync($"{_address}?page=upload", new() { TimezoneId = "Asia/Tokyo" });
        await ChooseAsync("tank.csv", file);
        await Button("Asia/Tokyo").ClickAsync();
        await Page.Locator("summary").ClickAsync();
        await Page.GetByLabel("Rows with equal tags and time").SelectOptionAsync("overwrite");
        await Button("Import").ClickAsync();
        await ExpectTextAsync("Stored 2 rows");
        await ExpectRowsAsync(2);

        await ChooseAsync("tank.csv", file);
        await Expect(Page.Locator("summary")).ToHaveTextAsync("File format Asia/Tokyo");
        await Button("Keep all").ClickAsync();
        await Button("Import").ClickAsync();
        await Expect(Button("Replace 2 rows")).ToBeVisibleAsync();
        (await _server.Client.PostAsync("/tsdb/write?db=home&precision=s", new StringContent("tank v=9 1712109600"))).EnsureSuccessStatusCode();
        await Button("Replace 2 rows").ClickAsync();
        await ExpectTextAsync("nothing was replaced");
        await ExpectRowsAsync(3);

        // The server stops when it has deleted the rows, and written one of the file's.
        await Page.RouteAsync("**/import/table?*replace=true*", InterruptAsync, new() { Times = 1 });
        await Button("Replace 3 rows").ClickAsync();
        await ExpectTextAsync("It first deletes the 3 rows");
        await ExpectTextAsync("tank now holds 1 row at");
        await CheckAppearanceAsync("upload-interrupted");
        await Button("Import again").ClickAsync();
        await Button("Replace 1 row").ClickAsync();
        await ExpectTextAsync("Stored 3 rows");
        await ExpectRowsAsync(3);

        async Task ExpectRowsAsync(int rows) => Assert.That(await QueryAsync("SELECT count(v) FROM tank"), Does.Contain($",{rows}]"));

        async Task InterruptAsync(IRoute route)
        {
            using var deletion = new FormUrlEncodedContent([new("q", "DELETE FROM tank WHERE time > '2024-04-03T01:30:00Z'")]);
            await _server.Client.PostAsync("/tsdb/query?db=home", deletion);
            await route.AbortAsync();
        }
    }

    [Test]
    public async Task EqualKeys_OfAFileAndAPost_AreDecidedOnThePage()
    {
        ExpectConsoleErrors("status of 409");
        await PostAsync(1);
        await PostAsync(2);
        await OpenAsync($"{_address}?page=upload");
        await ChooseAsync("well.csv", "time,v\n2024-04-03T10:00:00Z,3\n");
        await Button("Import").ClickAsync();
        await Expect(Button("Overwrite 1 value")).ToBeVisibleAsync();
        await CheckAppearanceAsync("upload-equal-keys");
        await Button("Keep both").ClickAsync();
        await ExpectTextAsync("Stored 1 row");

        await OpenAsync($"{_address}?db=home");
        await Button("Databases").ClickAsync();
        await Button("well").ClickAsync();
        await ExpectTextAsync("Refused 1 post");
        await Button("Choose the rule of well").ClickAsync();
        await Dialog.GetByRole(AriaRole.Combobox).SelectOptionAsync("keep");
        await CheckAppearanceAsync("table-rule");
        await Button("Save").ClickAsync();
        await ExpectTextAsync("Equal tags and time: keep");

        await PostAsync(2);
        Assert.That(await QueryAsync("SELECT sum(v) FROM well"), Does.Contain(",6]"));

        Task PostAsync(int value) =>
            _server.Client.PostAsync("/tsdb/api/v1/import/table?db=home&measurement=well", new StringContent($"time,v\n2024-04-03T10:00:00Z,{value}\n"));
    }

    [Test]
    public async Task Workbook_BrowsedExportedAndDeleted_ShowsWhatIsThere()
    {
        IEnumerable<string> rows =
            from day in Enumerable.Range(0, 10)
            from city in (string[])["007", "Rome"]
            select Workbooks.Time(new DateTime(2020, 1, 1).AddDays(day)) + Workbooks.Text(city) + Workbooks.Number(day);
        byte[] book = Workbooks.Of(rows.Prepend(Workbooks.Text("Time (UTC)") + Workbooks.Text("City") + Workbooks.Text("Rain")));
        await OpenAsync($"{_address}?page=upload", new() { TimezoneId = "America/Chicago" });
        await Field("Choose a file").SetInputFilesAsync(new FilePayload { Name = "weather.xlsx", MimeType = "application/zip", Buffer = book });
        await Button("Import").ClickAsync();
        await ExpectTextAsync("Stored 20 rows from 2020-01-01 to 2020-01-10");

        await Button("Show rows").ClickAsync();
        await Expect(Rows).ToHaveCountAsync(20);
        Assert.That(await ExportAsync("CSV"), Does.StartWith("time,city,rain\r\n").And.Contain("2020-01-10T00:00:00Z,007,9\r\n"));
        Assert.That(await ExportAsync("For a spreadsheet"), Does.Contain(",\"=\"\"007\"\"\",9"));

        await OpenAsync($"{_address}?db=home");
        await Button("Databases").ClickAsync();
        await Button("weather").ClickAsync();
        await Expect(Page.GetByText("20 rows from 2020-01-01 to 2020-01-10")).ToBeVisibleAsync();
        await Button("rain float").ClickAsync();
        await Expect(Plot).ToHaveAccessibleNameAsync(new Regex("^Graph of 2 series"));

        await Button("Delete from weather").ClickAsync();
        await Field("Time range to delete").FillAsync("2020-01-01 00:00 to 2020-01-03 12:00");
        await Expect(Dialog).ToContainTextAsync("This deletes 6 rows");
        await CheckAppearanceAsync("table-delete");
        await Button("Delete 6 rows").ClickAsync();
        await Expect(Page.GetByText("14 rows from 2020-01-04 to 2020-01-10")).ToBeVisibleAsync();
        await Button("Delete from weather").ClickAsync();
        await Page.RouteAsync("**/query", DelayMeasurementsAsync);
        await Button("Delete 14 rows").ClickAsync();
        await Expect(Button("weather")).ToHaveCountAsync(0);

        // While the list still shows the dropped table, a request for it would fail, and so fail the test.
        static async Task DelayMeasurementsAsync(IRoute route)
        {
            await Task.Delay(route.Request.PostData!.Contains("SHOW+MEASUREMENTS", StringComparison.Ordinal) ? 1000 : 0);
            await route.ContinueAsync();
        }

        async Task<string> ExportAsync(string format)
        {
            await Button("Export").ClickAsync();
            return await File.ReadAllTextAsync(await (await Page.RunAndWaitForDownloadAsync(() => Button(format).ClickAsync())).PathAsync());
        }
    }

    [Test]
    public async Task LargeFile_CanceledAndImportedAgain_ShowsProgressAndStoresEachRowOnce()
    {
        ExpectConsoleErrors("/api/v3/query_sql"); // counts a table that does not exist
        int rows = TestSize.Of(quick: 50_000, full: 10_000_000); // 5 MB, which is more than a preview, or 1 GB
        string place = new('x', 70);
        IEnumerable<string> lines = Enumerable.Range(0, rows).Select(i => $"{DateTime.UnixEpoch.AddYears(54).AddSeconds(i / 10):s}Z,s{i % 10},{place},{i}.5");
        await File.WriteAllLinesAsync(_directory["large.csv"], lines.Prepend("time,sensor,place,level"));
        await OpenAsync($"{_address}?page=upload");
        await Field("Choose a file").SetInputFilesAsync(_directory["large.csv"]);
        await Expect(Button("Import")).ToBeEnabledAsync();

        ICDPSession network = await Page.Context.NewCDPSessionAsync(Page);
        await network.SendAsync("Network.enable");
        await LimitUploadAsync(bytesPerSecond: 50_000);
        await Button("Import").ClickAsync();
        await Link("Connect").ClickAsync();
        await Link("Upload a file").ClickAsync();
        await WaitUntilAsync("(share => share > 0 && share < 1)(document.querySelector('progress')?.position)");
        await CheckAppearanceAsync("upload-progress");
        await Button("Cancel").ClickAsync();
        await ExpectTextAsync("Import canceled");
        await ExpectTextAsync("The table large now holds 0 rows.");

        await LimitUploadAsync(bytesPerSecond: -1);
        await Button("Back to preview").ClickAsync();
        await Button("Import").ClickAsync();
        await Expect(Page.Locator("progress")).ToHaveCountAsync(0, new() { Timeout = (float)TimeSpan.FromMinutes(15).TotalMilliseconds });
        await ExpectTextAsync($"Stored {rows:N0} rows");
        Assert.That(await QueryAsync("SELECT count(level) FROM large"), Does.Contain($",{rows}]"));

        Task LimitUploadAsync(int bytesPerSecond) => network.SendAsync(
            "Network.emulateNetworkConditions",
            new() { ["offline"] = false, ["latency"] = 0, ["downloadThroughput"] = -1, ["uploadThroughput"] = bytesPerSecond });
    }

    private Task ChooseAsync(string name, string text) =>
        Field("Choose a file").SetInputFilesAsync(new FilePayload { Name = name, MimeType = "text/csv", Buffer = System.Text.Encoding.Latin1.GetBytes(text) });

    private Task<string> QueryAsync(string statement) => _server.Client.GetStringAsync($"/tsdb/query?db=home&q={statement}");
}
