using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>What the list of databases shows after a table is deleted there, on a server of its own.</summary>
public sealed class TableDeletionTests : WebPageTest
{
    private TemporaryDirectory _directory;
    private ServerProcess _server;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory.Path);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Table_ThatAWriterRecreates_ShowsItsNewRowsAndFields()
    {
        await DeleteAsync("meter");

        await Expect(Page.GetByText("1 row on 2020-01-03")).ToBeVisibleAsync();
        await Expect(Button("later float")).ToBeVisibleAsync();
        await Expect(Button("earlier float")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task Count_ThatFailsAfterADeletion_IsReplacedByTheError()
    {
        ExpectConsoleErrors("status of 503");

        await DeleteAsync("pump", () => Page.RouteAsync("**/query_sql", route => route.FulfillAsync(new() { Status = 503, Body = "Too busy." })));

        await Expect(Page.GetByText("Too busy.")).ToBeVisibleAsync();
        await Expect(Page.GetByText("2 rows from")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task Row_ThatIsWrittenAfterTheRecount_Stays()
    {
        await StoreAsync("live v=1 1577836800\nlive v=2 1577923200");
        await OpenAsync(new Uri(_server.Client.BaseAddress!, "?db=home").AbsoluteUri);
        await Button("Databases").ClickAsync();
        await Button("Columns of live").ClickAsync();
        await Button("Delete from live").ClickAsync();
        await Page.RouteAsync("**/query", async route =>
        {
            if (route.Request.PostData!.Contains("q=DELETE", StringComparison.Ordinal) || route.Request.PostData.Contains("q=DROP", StringComparison.Ordinal))
            {
                await StoreAsync("live v=3 1578009600");
            }

            await route.ContinueAsync();
        });

        await Button("Delete 2 rows").ClickAsync();

        await Expect(Dialog).ToHaveCountAsync(0);
        Assert.That(await _server.Client.GetStringAsync("/api/v3/query_sql?db=home&q=SELECT v FROM live"), Is.EqualTo("""[{"v":3.0}]"""));
    }

    private async Task StoreAsync(string lines) =>
        (await _server.Client.PostAsync("/write?db=home&precision=s", new StringContent(lines))).EnsureSuccessStatusCode();

    /// <summary>Deletes a table of two rows, which gets a row with another field before the page reloads its list.</summary>
    private async Task DeleteAsync(string table, Func<Task>? afterDeleting = null)
    {
        await StoreAsync($"{table} earlier=1 1577836800\n{table} earlier=2 1577923200");
        await OpenAsync(new Uri(_server.Client.BaseAddress!, "?db=home").AbsoluteUri);
        await Button("Databases").ClickAsync();
        await Button($"Columns of {table}").ClickAsync();
        await Expect(Button("earlier float")).ToBeVisibleAsync();
        await Button($"Delete from {table}").ClickAsync();
        await Expect(Page.GetByText("2 rows from")).ToHaveCountAsync(2); // in the list and in the dialog
        await Page.RouteAsync("**/query", RecreateAsync);
        await Button("Delete 2 rows").ClickAsync();

        async Task RecreateAsync(IRoute route)
        {
            if (route.Request.PostData!.Contains("SHOW+MEASUREMENTS", StringComparison.Ordinal))
            {
                await StoreAsync($"{table} later=3 1578009600");
                await (afterDeleting?.Invoke() ?? Task.CompletedTask);
            }

            await route.ContinueAsync();
        }
    }
}
