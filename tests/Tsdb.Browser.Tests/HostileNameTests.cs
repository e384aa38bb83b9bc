using System.Text.Json;

namespace Tsdb.Browser.Tests;

public sealed class HostileNameTests : WebPageTest
{
    private const string Name = "zz<img src=x onerror=alert(1)>\"'\\ \u05e9\u05dc\u05d5\u05dd \u202eevil";
    private const string Label = "<i>\"/..";
    private const string Value = "</td><script>alert(2)</script>\"values\":[[ \u202e\u0645\u0631\u062d\u0628\u0627";

    [Test]
    public async Task Names_WithHtmlQuotesAndRightToLeftText_StayTextEverywhere()
    {
        IEnumerable<string> lines = new[] { Value, "other" }.Select(value => JsonSerializer.Serialize(new
        {
            metric = new Dictionary<string, string> { ["__name__"] = Name, [Label] = value, ["constructor"] = Value },
            values = new[] { 123 },
            timestamps = new[] { 1795516740000 },
        }));
        (await SampleServer.Process.Client.PostAsync("/api/v1/import", new StringContent(string.Join('\n', lines)))).EnsureSuccessStatusCode();

        await OpenAsync("?" + HalfHour);
        await Editor.PressSequentiallyAsync("zz");
        await IsTextAsync(Suggestions, Name);
        await Page.Locator(".names").GetByText(Name).ClickAsync();
        await IsTextAsync(Page.Locator(".common"), Name);
        await IsTextAsync(Page.Locator("thead"), Label);
        await IsTextAsync(Rows.First, Value);
        await PointAsync(0.5f);
        await IsTextAsync(Tooltip, Value);
        await CheckLookAsync("hostile");

        await Link("Table").ClickAsync();
        await Button("All steps").ClickAsync();
        await Page.Locator(".samples tbody").GetByText(Value).First.ClickAsync();
        await Page.Locator(".menu").GetByText("Filter for").ClickAsync();
        await Expect(Status).ToContainTextAsync("1 series");
        await Link("Explain").ClickAsync();
        await IsTextAsync(Page.Locator(".explain"), "<script>");
        await Button("History").ClickAsync();
        await IsTextAsync(Page.Locator(".history"), "<img src=x");
        await Link("Explore labels").ClickAsync();
        await IsTextAsync(Page.Locator(".cards"), Value);
        await Link("Storage").First.ClickAsync();
        await IsTextAsync(Field("Series count by metric name"), Name);

        await GoAsync($"?query={Uri.EscapeDataString($"{{`{Name}`, `{Label}`=\"othr\"}}")}");
        await IsTextAsync(Page.Locator(".empty"), "Did you mean other");
        Assert.That(await Page.EvaluateAsync<bool>("() => { try { document.body.innerHTML = '<b>'; } catch { return true; } }"), "innerHTML must be blocked");
        Provokes("TrustedHTML");
    }

    private async Task IsTextAsync(ILocator place, string text)
    {
        await Expect(place).ToContainTextAsync(text);
        await Expect(Page.Locator("main :is(img[src], script, i)")).ToHaveCountAsync(0);
    }
}
