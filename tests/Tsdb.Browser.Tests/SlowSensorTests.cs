using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Freezers that report every 15 minutes, each at its own minute, and pods that report every minute. Times are minutes before noon.</summary>
public sealed class SlowSensorTests : WebPageTest
{
    private const string End = "&end=2026-11-24T12:00:00Z";

    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory.Path);
        string[] lines =
        [
            .. Lines("freezer,id=a temp=-18", 732, 252, 15),
            .. Lines("freezer,id=a temp=-17", 132, 12, 15),
            .. Lines("freezer,id=b temp=-20", 724, 4, 15),
            .. Lines("freezer,id=c temp=-5", 720, 180, 15),
            .. Lines("pod,id=old load=7", 600, 100, 1),
            .. Lines("pod,id=new load=2", 90, 0, 1),
        ];
        Assert.That(await _server.WriteAsync(string.Join('\n', lines)), Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Stats_ShowTheLastValueWithItsAge_AndAddUpNoEndedSeries([Values("6h", "30d")] string range)
    {
        const string each = "-17a12 min before the end-20b4 min before the end-5clast seen 3 h before the end";
        (string Type, string Query, string? Reduce, string Text)[] cases =
        [
            ("stat", "freezer_temp", null, each),
            ("gauge", "SELECT mean(temp) FROM freezer WHERE $timeFilter GROUP BY time(1h), id fill(previous)", null, each),
            ("stat", "SELECT temp FROM freezer WHERE $timeFilter GROUP BY id", null, each),
            ("bargauge", "freezer_temp{id='a'} * 2", "last", "-3412 min before the end"),
            ("stat", "sum(freezer_temp)", null, "-374 min before the end"),
            ("stat", "max(freezer_temp{id='c'})", null, "-5last seen 3 h before the end"),
            ("stat", "sum(pod_load)", null, "2"),
            ("stat", "pod_load > 5", null, "No data"),
            ("stat", "pod_load > 5", "last", "7last seen 1 h 40 min before the end"),
        ];
        var panels = cases.Select(one => new
        {
            type = one.Type,
            reduce = one.Reduce,
            queries = new[] { new { query = one.Query, legend = one.Query.StartsWith("SELECT", StringComparison.Ordinal) ? "$tag_id" : null } },
        });
        using var body = new StringContent(JsonSerializer.Serialize(new { formatVersion = 3, title = "Freezers", panels }));
        (await _server.Client.PutAsync($"/api/v1/dashboards/last-{range}", body)).EnsureSuccessStatusCode();

        await OpenAsync($"{_server.Client.BaseAddress}?page=dashboards&tab=last-{range}&range={range}{End}");

        await Expect(Page.Locator(".panel[aria-busy=false]")).ToHaveCountAsync(cases.Length);
        Assert.That(await Page.Locator(".panel-body").AllTextContentsAsync(), Is.EqualTo(cases.Select(one => one.Text)));
        await CheckAppearanceAsync("slow-sensors");
    }

    [TestCase("freezer_temp{id='a'}", "1m")]
    [TestCase("max(freezer_temp{id='a'})", "10m")]
    public async Task Graph_ConnectsSamplesButNotAnOutage(string query, string step)
    {
        await OpenAsync($"{_server.Client.BaseAddress}?query={query}&step={step}&range=6h{End}");

        await HoverAsync(1 - (300 / 360f));
        await Expect(Tooltip).ToContainTextAsync("-18");
        await HoverAsync(1 - (200 / 360f));
        await Expect(Tooltip.GetByText("-18")).ToHaveCountAsync(0);
        await HoverAsync(1 - (60 / 360f));
        await Expect(Tooltip).ToContainTextAsync("-17");

        await NavigateAsync($"?query={query}&view=table&range=6h{End}");
        Assert.That(await Page.Locator(".samples tbody tr").TextContentAsync(), Does.Contain("11:48").And.EndWith("-17"));
    }

    private static IEnumerable<string> Lines(string line, int first, int last, int every) => Enumerable.Range(0, ((first - last) / every) + 1)
        .Select(i => $"{line} {Noon.AddMinutes((i * every) - first).ToUnixTimeSeconds()}000000000");
}
