using System.Text.Json;

namespace Tsdb.Browser.Tests;

public sealed class HostileNameTests : WebPageTest
{
    private const string Name = "zz<img src=x onerror=alert(1)>\"'\\ \u05e9\u05dc\u05d5\u05dd \u202eevil";
    private const string Label = "<i>\"/..";
    private const string Value = "</td><script>alert(2)</script>\"values\":[[ \u202e\u0645\u0631\u062d\u0628\u0627";

    [Test]
    public async Task Names_WithHtmlQuotesAndRightToLeftText_AreRenderedAsText()
    {
        IEnumerable<string> lines = new[] { Value, "other" }.Select(value => JsonSerializer.Serialize(new
        {
            metric = new Dictionary<string, string> { ["__name__"] = Name, [Label] = value, ["constructor"] = Value },
            values = new[] { 123 },
            timestamps = new[] { 1795516740000 },
        }));
        (await SampleServer.Process.Client.PostAsync("/api/v1/import", new StringContent(string.Join('\n', lines)))).EnsureSuccessStatusCode();

        await OpenAsync("?" + HalfHour);
        await Button("Metrics").ClickAsync();
        await Editor.PressSequentiallyAsync("zz");
        await ExpectPlainTextAsync(Suggestions, Name);
        await Page.Locator(".names").GetByText(Name).ClickAsync();
        await ExpectPlainTextAsync(Page.Locator(".common"), Name);
        await ExpectPlainTextAsync(Page.Locator("thead"), Label);
        await ExpectPlainTextAsync(Rows.First, Value);
        await Plot.PressAsync("Home");
        await ExpectPlainTextAsync(Tooltip, Value);
        await CheckAppearanceAsync("hostile");

        await Link("Table").ClickAsync();
        await Button("All steps").ClickAsync();
        await Page.Locator(".samples tbody").GetByText(Value).First.ClickAsync();
        await Page.Locator(".menu").GetByText("Filter for").ClickAsync();
        await Expect(Status).ToContainTextAsync("1 series");
        await Link("Explain").ClickAsync();
        await ExpectPlainTextAsync(Page.Locator(".explain"), "<script>");
        await Button("History").ClickAsync();
        await ExpectPlainTextAsync(Page.Locator(".history"), "<img src=x");
        await Link("Explore labels").ClickAsync();
        await ExpectPlainTextAsync(Page.Locator(".cards"), Value);
        await Link("Cardinality").First.ClickAsync();
        await ExpectPlainTextAsync(Field("Series count by metric name"), Name);

        await NavigateAsync($"?query={Uri.EscapeDataString($"{{`{Name}`, `{Label}`=\"othr\"}}")}");
        await ExpectPlainTextAsync(Page.Locator(".empty"), "Did you mean other");
        Assert.That(await Page.EvaluateAsync<bool>("() => { try { document.body.innerHTML = '<b>'; } catch { return true; } }"), "innerHTML must be blocked");
        ExpectConsoleErrors("TrustedHTML");
    }

    private async Task ExpectPlainTextAsync(ILocator locator, string text)
    {
        await Expect(locator).ToContainTextAsync(text);
        await Expect(Page.Locator("main :is(img[src], script, i)")).ToHaveCountAsync(0);
    }
}
