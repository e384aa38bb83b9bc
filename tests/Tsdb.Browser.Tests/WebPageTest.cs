using System.Collections.Concurrent;
using Deque.AxeCore.Commons;
using Microsoft.Playwright.NUnit;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>A test of the web page. It fails, whatever else it asserts, at an error in the console and at a request to another host.</summary>
public abstract class WebPageTest : BrowserTest
{
    protected const string HalfHour = "&range=30m&end=2026-11-24T10:55:00Z";
    protected const string Processors = "?query=rate(node_cpu_seconds_total[1m])" + HalfHour;
    protected const string RangeQueries = "**/api/v1/query_range";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<string> _complaints = [];
    private string[] _provoked = [];

    /// <summary>The page that was opened last.</summary>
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

    public override Task<BrowserTypeLaunchOptions?> LaunchOptionsAsync() =>
        Task.FromResult<BrowserTypeLaunchOptions?>(new() { ExecutablePath = SampleServer.Chromium, Args = ["--disable-gpu", "--disable-quic"] });

    [TearDown]
    public async Task CheckConsoleAsync()
    {
        await LeaveAsync();
        string[] unexpected = [.. _complaints.Where(complaint => !_provoked.Any(complaint.Contains))];
        _complaints.Clear();
        _provoked = [];
        Assert.That(unexpected, Is.Empty);
    }

    /// <summary>Names the failed requests that this test is about. The browser itself notes each in the console.</summary>
    protected void Provokes(params string[] failures) => _provoked = failures;

    /// <summary>Opens an address, by default of the shared server, in a new browser with nothing in its cache.</summary>
    protected async Task OpenAsync(string address, BrowserNewPageOptions? options = null, Func<IPage, Task>? prepare = null)
    {
        await LeaveAsync();
        var uri = new Uri(SampleServer.Process.Client.BaseAddress!, address);
        options ??= new();
        options.ViewportSize ??= new() { Width = 1280, Height = 900 };
        options.TimezoneId ??= "UTC";
        options.Locale = "en-US";
        options.Permissions = ["clipboard-read", "clipboard-write"];
        Page = await Browser.NewPageAsync(options);
        Page.SetDefaultTimeout((float)Patience.TotalMilliseconds);
        SetDefaultExpectTimeout((float)Patience.TotalMilliseconds);
        Page.PageError += (_, error) => _complaints.Enqueue(error);
        Page.Console += (_, message) => ComplainIf(message.Type == "error", $"{message.Text} at {message.Location}");
        Page.Request += (_, request) => ComplainIf(new Uri(request.Url).Authority != uri.Authority, $"A request to {request.Url}");
        await Page.AddInitScriptAsync(scriptPath: SampleServer.PathOf("watch.js"));
        await (prepare?.Invoke(Page) ?? Task.CompletedTask);
        await Page.GotoAsync(uri.AbsoluteUri);
    }

    /// <summary>Closes the page, as a test does before it stops a server of its own.</summary>
    protected Task LeaveAsync() => Page is { IsClosed: false } ? Page.CloseAsync() : Task.CompletedTask;

    /// <summary>Goes to another address as Back and Forward do, which spares loading the page anew.</summary>
    protected Task GoAsync(string address) =>
        Page.EvaluateAsync("address => { history.pushState(null, '', address); dispatchEvent(new PopStateEvent('popstate')); }", address);

    protected ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    protected ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    protected ILocator Field(string label) => Page.GetByLabel(label, new() { Exact = true });

    protected Task SeeAsync(string text) => Expect(Page.Locator("main")).ToContainTextAsync(text);

    /// <summary>Replaces what stands in the last query field.</summary>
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

    /// <summary>Moves the mouse to a place of the plot, in shares of its size from the top left.</summary>
    protected async Task PointAsync(float x, float y = 0.5f)
    {
        LocatorBoundingBoxResult box = (await Plot.BoundingBoxAsync())!;
        await Page.Mouse.MoveAsync(box.X + (x * box.Width), box.Y + (y * box.Height));
    }

    protected async Task DragAsync(float from, float to)
    {
        await PointAsync(from);
        await Page.Mouse.DownAsync();
        await PointAsync(to);
        await Page.Mouse.UpAsync();
    }

    protected async Task<string> CopyLinkAsync()
    {
        await Button("Copy link").ClickAsync();
        await UntilAsync("navigator.clipboard.readText().then(text => text.startsWith(location.href.split('&')[0]))");
        return await Page.EvaluateAsync<string>("navigator.clipboard.readText()");
    }

    /// <summary>Waits until an expression holds in the page; watch.js offers what is on the canvas.</summary>
    protected Task UntilAsync(string expression) => Eventually.HoldsAsync(() => Page.EvaluateAsync<bool>(expression), Patience, () => $"Never: {expression}");

    /// <summary>Requires that axe finds nothing, of any weight, and that the page does not scroll sideways.</summary>
    protected async Task CheckLookAsync(string name)
    {
        if (Environment.GetEnvironmentVariable("TSDB_SCREENSHOTS") is { } folder)
        {
            await Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}.png") });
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

    private void ComplainIf(bool isWrong, string complaint)
    {
        if (isWrong)
        {
            _complaints.Enqueue(complaint);
        }
    }
}
