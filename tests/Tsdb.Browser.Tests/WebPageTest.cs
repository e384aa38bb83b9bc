using System.Collections.Concurrent;
using Deque.AxeCore.Commons;
using Microsoft.Playwright.NUnit;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>Base class for web UI tests. Every test also fails on a console error or a request to another host.</summary>
public abstract class WebPageTest : BrowserTest
{
    protected const string HalfHour = "&range=30m&end=2026-11-24T10:55:00Z";
    protected const string CpuQuery = "?query=rate(node_cpu_seconds_total[1m])" + HalfHour;
    protected const string ChartQueries = "**/api/v1/chart";

    /// <summary>The name of a website, which the browser resolves to 127.0.0.1.</summary>
    protected const string ForeignName = "news.example";

    protected static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<string> _errors = [];
    private string[] _expectedErrors = [];

    /// <summary>The most recently opened page.</summary>
    protected IPage Page { get; private set; } = null!;

    protected static BrowserNewPageOptions Phone => new() { ViewportSize = new() { Width = 390, Height = 844 }, HasTouch = true, IsMobile = true };

    protected ILocator Editor => Page.Locator(".cm-content").Last;

    protected ILocator Plot => Page.Locator(".plot");

    protected ILocator Status => Page.Locator(".status");

    protected ILocator Rows => Page.Locator("tbody tr");

    protected ILocator Notice => Page.Locator(".notice");

    protected ILocator Tooltip => Page.Locator(".tooltip");

    protected ILocator Dialog => Page.Locator("dialog");

    protected ILocator Suggestions => Page.Locator(".cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled) .cm-completionLabel");

    protected ILocator TimeRange => Field("Time range");

    public override Task<BrowserTypeLaunchOptions?> LaunchOptionsAsync() => Task.FromResult<BrowserTypeLaunchOptions?>(new()
    {
        ExecutablePath = SampleServer.Chromium,
        Args = ["--disable-gpu", "--disable-quic", $"--host-resolver-rules=MAP {ForeignName} 127.0.0.1"],
    });

    [TearDown]
    public async Task CheckConsoleAsync()
    {
        await ClosePageAsync();
        string[] unexpected = [.. _errors.Where(error => !_expectedErrors.Any(error.Contains))];
        _errors.Clear();
        _expectedErrors = [];
        Assert.That(unexpected, Is.Empty);
    }

    /// <summary>Declares the console errors that this test expects. The browser logs every failed request to the console.</summary>
    protected void ExpectConsoleErrors(params string[] failures) => _expectedErrors = failures;

    /// <summary>Opens a URL, relative to the shared server by default, in a new browser context with an empty cache.</summary>
    protected async Task OpenAsync(string address, BrowserNewPageOptions? options = null, Func<IPage, Task>? prepare = null)
    {
        await ClosePageAsync();
        var uri = new Uri(SampleServer.Process.Client.BaseAddress!, address);
        options ??= new();
        options.ViewportSize ??= new() { Width = 1280, Height = 900 };
        options.TimezoneId ??= "UTC";
        options.Locale = "en-US";
        options.Permissions = ["clipboard-read", "clipboard-write"];
        Page = await Browser.NewPageAsync(options);
        Page.SetDefaultTimeout((float)WaitTimeout.TotalMilliseconds);
        SetDefaultExpectTimeout((float)WaitTimeout.TotalMilliseconds);
        Page.PageError += (_, error) => _errors.Enqueue(error);
        Page.Console += (_, message) => RecordErrorIf(message.Type == "error", $"{message.Text} at {message.Location}");
        Page.Request += (_, request) => RecordErrorIf(new Uri(request.Url).Authority != uri.Authority, $"Request to another host: {request.Url}");
        await Page.AddInitScriptAsync(scriptPath: SampleServer.PathOf("watch.js"));
        await (prepare?.Invoke(Page) ?? Task.CompletedTask);
        await Page.GotoAsync(uri.AbsoluteUri);
    }

    /// <summary>Closes the page. Call this before stopping a server that the test started.</summary>
    protected Task ClosePageAsync() => Page is { IsClosed: false } ? Page.CloseAsync() : Task.CompletedTask;

    /// <summary>Navigates through the History API, as Back and Forward do, which avoids a page load.</summary>
    protected Task NavigateAsync(string address) =>
        Page.EvaluateAsync("address => { history.pushState(null, '', address); dispatchEvent(new PopStateEvent('popstate')); }", address);

    protected ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    protected ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    protected ILocator Field(string label) => Page.GetByLabel(label, new() { Exact = true });

    protected Task ExpectTextAsync(string text) => Expect(Page.Locator("main")).ToContainTextAsync(text);

    /// <summary>Replaces the text of the last query field.</summary>
    protected async Task WriteAsync(string query)
    {
        await Editor.PressAsync("ControlOrMeta+a");
        await Page.Keyboard.InsertTextAsync(query);
        await Expect(Editor).ToHaveTextAsync(query);
    }

    protected async Task RunAsync(string query)
    {
        await WriteAsync(query);
        await Editor.PressAsync("Enter");
    }

    /// <summary>Moves the mouse to a position in the plot, given as fractions of its size from the top left.</summary>
    protected async Task HoverAsync(float x, float y = 0.5f)
    {
        LocatorBoundingBoxResult box = (await Plot.BoundingBoxAsync())!;
        await Page.Mouse.MoveAsync(box.X + (x * box.Width), box.Y + (y * box.Height));
    }

    protected async Task DragAsync(float from, float to)
    {
        await HoverAsync(from);
        await Page.Mouse.DownAsync();
        await HoverAsync(to);
        await Page.Mouse.UpAsync();
    }

    protected async Task<string> CopyLinkAsync()
    {
        await Button("Copy link").ClickAsync();
        await WaitUntilAsync("navigator.clipboard.readText().then(text => text.startsWith(location.href.split('&')[0]))");
        return await Page.EvaluateAsync<string>("navigator.clipboard.readText()");
    }

    /// <summary>Waits until a JavaScript expression is true in the page. watch.js exposes the canvas contents.</summary>
    protected Task WaitUntilAsync(string expression) =>
        Eventually.HoldsAsync(() => Page.EvaluateAsync<bool>(expression), WaitTimeout, () => $"Timed out waiting for: {expression}");

    /// <summary>Asserts that axe reports no violations of any severity, and that the page does not scroll horizontally.</summary>
    protected async Task CheckAppearanceAsync(string name)
    {
        if (Environment.GetEnvironmentVariable("TSDB_SCREENSHOTS") is { } directory)
        {
            await Page.ScreenshotAsync(new() { Path = Path.Combine(directory, $"{name}.png") });
        }

        if (!await Page.EvaluateAsync<bool>("'axe' in window"))
        {
            await Page.EvaluateAsync(new BundledAxeScriptProvider().GetScript());
        }

        string[] findings = await Page.EvaluateAsync<string[]>("""
            axe.run({ resultTypes: ['violations'], preload: false })
                .then(found => found.violations.map(rule => `${rule.id}: ${rule.nodes[0].html} ${rule.nodes[0].failureSummary}`))
            """);
        Assert.That(findings, Is.Empty, name);
        Assert.That(await Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.LessThanOrEqualTo(Page.ViewportSize!.Width), name);
    }

    private void RecordErrorIf(bool condition, string error)
    {
        if (condition)
        {
            _errors.Enqueue(error);
        }
    }
}
