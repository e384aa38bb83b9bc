namespace Tsdb.Browser.Tests;

public sealed class AppearanceTests : WebPageTest
{
    private static readonly (string Name, string Address, string Text)[] Pages =
    [
        ("welcome", "?", "latest sample"),
        ("chart", CpuQuery, "iowait"),
        ("units", "?query=sum(node_load1)&query=node_memory_MemAvailable_bytes" + HalfHour, "A: sum(node_load1)"),
        ("table", CpuQuery + "&view=table&steps=1", "2026-11-24 10:30:00"),
        ("explain", CpuQuery + "&view=explain", "The cost of an operator"),
        ("labels", "?page=cardinality&match=node_cpu_seconds_total", "8 values"),
        ("cardinality", "?page=cardinality", "Series count by metric name"),
        ("activity", "?page=activity", "Mean of the last"),
        ("connect", "?page=connect&tab=dotnet", "Waiting for the first sample"),
        ("server", "?page=server", "compacted, level"),
        ("settings", "?page=server&tab=settings", "Maximum exemplars kept."),
        ("tokens", "?page=server&tab=tokens", "No tokens. Authentication is disabled."),
        ("tenants", "?page=server&tab=tenants", "default"),
        ("cluster", "?page=server&tab=cluster", "Standalone server"),
    ];

    [TestCase("light", "rgb(246, 247, 249)")]
    [TestCase("dark", "rgb(16, 20, 26)")]
    [TestCase("phone", "rgb(246, 247, 249)")]
    public async Task AllPages_InEachThemeAndOnPhone_FitViewportAndAreAccessible(string variant, string background)
    {
        await OpenAsync("/", variant == "phone" ? Phone : new() { ColorScheme = variant == "dark" ? ColorScheme.Dark : ColorScheme.Light });
        await Expect(Page.Locator("body")).ToHaveCSSAsync("background-color", background);
        await Expect(Page.Locator(".cm-content")).ToHaveCountAsync(1);
        foreach ((string name, string url, string text) in Pages)
        {
            await NavigateAsync(url);
            await ExpectTextAsync(text);
            await CheckAppearanceAsync($"{variant}-{name}");
        }
    }

    [Test]
    public async Task Theme_SwitchedWithoutLocalStorage_RepaintsGraph()
    {
        const string noStorage = "Object.defineProperty(window, 'localStorage', { get() { throw new Error('forbidden'); } })";
        await OpenAsync(CpuQuery, prepare: page => page.AddInitScriptAsync(noStorage));
        await Expect(Plot).ToBeVisibleAsync();
        await Button("Dark theme").ClickAsync();
        await Expect(Page.Locator("body")).ToHaveCSSAsync("background-color", "rgb(16, 20, 26)");
        await WaitUntilAsync("isPainted('--series-0')");
    }
}
