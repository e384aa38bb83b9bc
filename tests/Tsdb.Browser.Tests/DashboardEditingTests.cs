using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Tsdb.Browser.Tests;

public sealed class DashboardEditingTests : DashboardServerTest
{
    // A line leaves the plot below it empty.
    private const string FillsThePlot = """
        (() => {
          const canvas = document.querySelector('.panels canvas');
          const row = canvas?.getContext('2d').getImageData(0, canvas.height * 0.7, canvas.width, 1).data ?? [];
          return row.filter((alpha, i) => i % 4 === 3 && alpha === 255).length > canvas?.width / 3;
        })()
        """;

    protected override IEnumerable<string> Lines => Enumerable.Range(1, 7 * 24).Select(hour => Line($"meter energy={10 + (hour % 5)}", hour * 3600));

    private ILocator Titles => Page.Locator(".panels .panel h3");

    [Test]
    public async Task Edits_CanBeUndone_AlsoAfterASlowSave_AndAreNotDiscardedUnasked()
    {
        await PutAsync("undo", [Stat("vector(1)", title: "A"), Stat("vector(2)", title: "B")]);
        await OpenAsync(UrlOf("undo"));
        await Button("Edit").ClickAsync();
        await ActAsync("A", "Remove");
        await Expect(Titles).ToHaveTextAsync(["B"]);
        await Button("Undo").ClickAsync();
        await Expect(Titles).ToHaveTextAsync(["A", "B"]);
        await ActAsync("B", "Remove");
        await Button("Discard").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("will be lost");
        await Button("Close").ClickAsync();

        var released = new TaskCompletionSource();
        await Page.RouteAsync("**/api/v1/dashboards/undo?version=*", async route =>
        {
            await released.Task;
            await route.ContinueAsync();
        });
        await Button("Save").ClickAsync();
        await Expect(Page.Locator(".panels[inert]")).ToHaveCountAsync(1);
        await Expect(Button("Add panel")).ToBeDisabledAsync();
        released.SetResult();
        await Button("Edit").ClickAsync();
        Assert.That(await TitlesAsync("undo"), Is.EqualTo("A"));
        await Button("Undo").ClickAsync();
        await SaveAsync();
        Assert.That(await TitlesAsync("undo"), Is.EqualTo("A B"));
    }

    [Test]
    public async Task Edit_AfterAnotherUserHasSaved_StartsFromTheirVersion_AndACopyTakesTheDraft()
    {
        await PutAsync("shared", [Stat("vector(1)", title: "A")]);
        await OpenAsync(UrlOf("shared"));
        await Expect(Titles).ToHaveTextAsync(["A"]);
        await ReplaceAsync("B");
        await Button("Refresh").ClickAsync();
        await Expect(Titles).ToHaveTextAsync(["B"]);
        await ReplaceAsync("C");
        await Button("Edit").ClickAsync();
        await ActAsync("C", "Duplicate");
        await SaveAsync();
        Assert.That(await TitlesAsync("shared"), Is.EqualTo("C C"));

        await ReplaceAsync("D");
        await Button("Edit").ClickAsync();
        await ActAsync("D", "Duplicate");
        await Button("Dashboard actions").ClickAsync();
        await Button("Save a copy").ClickAsync();
        await Button("Save copy").ClickAsync();
        await Expect(Page.Locator(".dashboard-head > h2")).ToContainTextAsync("(copy)");
        await Page.GoBackAsync();
        await Expect(Titles).ToHaveTextAsync(["D"]);
        await Expect(Button("Edit")).ToBeVisibleAsync();

        async Task ReplaceAsync(string title) => await PutAsync("shared", [Stat("vector(1)", title: title)], version: (await ReadAsync("shared"))["version"]);
    }

    [Test]
    public async Task PanelEditor_FitsTheWindow_AsksOnEscape_AndDrawsBars([Values("laptop", "phone")] string size)
    {
        await PutAsync(size, []);
        await OpenAsync(UrlOf(size, "7d"), size == "phone" ? Phone : Laptop);
        await Button("Edit").ClickAsync();
        await Button("Add panel").ClickAsync();
        await Field("Title").FillAsync("Daily energy");
        await WriteAsync("SELECT sum(energy) FROM meter WHERE $timeFilter GROUP BY time(1d)");
        await Field("Draw as").SelectOptionAsync("bars");
        await Expect(Dialog.Locator(".plot")).ToBeVisibleAsync();
        await Expect(Button("Apply")).ToBeInViewportAsync(new() { Ratio = 1 });
        if (size == "laptop")
        {
            await Expect(Dialog.Locator(".preview")).ToBeInViewportAsync(new() { Ratio = 1 });
            await Expect(Editor).ToBeInViewportAsync(new() { Ratio = 1 });
        }

        await CheckAppearanceAsync($"panel-editor-{size}");
        await Dialog.GetByText("More options").ClickAsync();
        await Dialog.GetByText("Thresholds, mappings and overrides").ClickAsync();
        await Button("Add override").ClickAsync();
        await Expect(Button("Apply")).ToBeInViewportAsync(new() { Ratio = 1 });

        await Field("Title").PressAsync("Escape");
        await Expect(Button("Keep editing")).ToBeVisibleAsync();
        await CheckAppearanceAsync($"panel-editor-unfolded-{size}");
        await Page.Keyboard.PressAsync("Escape");
        await Button("Keep editing").ClickAsync();
        await Button("Apply").ClickAsync();
        await SaveAsync();
        await WaitUntilAsync(FillsThePlot);
        JsonNode stored = (await ReadAsync(size))["dashboard"]!;
        Assert.That($"{stored["formatVersion"]} {stored["panels"]![0]!["title"]} {stored["panels"]![0]!["bars"]}", Is.EqualTo("4 Daily energy true"));
    }

    [Test]
    public async Task Back_WithAChangedDialog_AsksAndKeepsTheWork()
    {
        await PutAsync("back", []);
        await OpenAsync($"{Client.BaseAddress}?page=dashboards");
        await Link("back").ClickAsync();
        await Button("Edit").ClickAsync();
        await Button("Add panel").ClickAsync();
        await Field("Title").FillAsync("Unsaved");
        foreach (string answer in (string[])["Keep editing", "Discard changes"])
        {
            await Page.EvaluateAsync("history.back()");
            await Expect(Button(answer)).ToBeVisibleAsync();
            await Expect(Field("Title")).ToHaveValueAsync("Unsaved");
            await Expect(Page).ToHaveURLAsync(new Regex("tab=back"));
            await Button(answer).ClickAsync();
            await Expect(Button(answer)).ToHaveCountAsync(0);
        }

        await Page.GoBackAsync();
        await Button("Import").ClickAsync();
        await Dialog.Locator("textarea").FillAsync("{}");
        await Page.EvaluateAsync("history.forward()");
        await Button("Keep editing").ClickAsync();
        await Dialog.Locator("textarea").PressAsync("Escape");
        await Button("Keep editing").ClickAsync();
        await Expect(Dialog.Locator("textarea")).ToHaveValueAsync("{}");
    }

    private async Task ActAsync(string panel, string action)
    {
        await Button($"Actions for {panel}").ClickAsync();
        await Button(action).ClickAsync();
    }

    private async Task SaveAsync()
    {
        await Button("Save").ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
    }

    private async Task<string> TitlesAsync(string id) =>
        string.Join(' ', (await ReadAsync(id))["dashboard"]!["panels"]!.AsArray().Select(panel => panel!["title"]));
}
