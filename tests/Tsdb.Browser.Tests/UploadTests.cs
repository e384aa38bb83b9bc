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
        await ChooseAsync("Book.xlsx", "PK\u0003\u0004");
        await Expect(Notice).ToContainTextAsync("save the sheet as CSV");
        await ChooseAsync("room.parquet", "PAR1\u0015");
        await ExpectTextAsync("tsdb import room.parquet --db home");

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
    public async Task LargeFile_CanceledAndImportedAgain_ShowsProgressAndStoresEachRowOnce()
    {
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
