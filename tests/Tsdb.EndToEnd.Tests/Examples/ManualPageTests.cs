using System.Text.RegularExpressions;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>Types the console blocks of each marked page into one terminal, and compares the output with the page. See docs/CONTRIBUTING.md.</summary>
[Platform("Linux")]
public sealed class ManualPageTests
{
    private const string Marker = "<!-- A test runs the console blocks of this page. -->";

    private static readonly string[] Peers = ["influx", "jq", "mosquitto", "mosquitto_pub", "promtool", "weed"];
    private static readonly PrintedCommand EmptyServer = new("server/Tsdb.Server --data-dir data &", "");
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private static IEnumerable<string> Pages =>
        from path in Directory.GetFiles(Path.Combine(RepositoryPaths.Root, "docs"), "*.md", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        where File.ReadLines(path).Contains(Marker)
        select Path.GetRelativePath(RepositoryPaths.Root, path);

    [Test]
    public void Pages_WithTheMarker_AreFound() => Assert.That(Pages, Has.Member("docs/using/writing.md"));

    [TestCase("a\n…\nc", 0, "a\nb\nb\nc\n", true)]
    [TestCase("Sent.", 0, "Importing: 0%\nSent.", true)]
    [TestCase("a 1", 0, "a 12", false)]
    [TestCase("", 0, "a", false)]
    [TestCase("", 1, "", false)]
    [TestCase("error", 1, "error", true)]
    public void Fits_OnlyThePrintedOutput(string printed, int exitCode, string actual, bool fits) =>
        Assert.That(new PrintedCommand("command", printed).Fits(exitCode, actual), Is.EqualTo(fits));

    [TestCaseSource(nameof(Pages))]
    public async Task Commands_OfAPage_PrintWhatItShows(string page)
    {
        PrintedCommand[] commands = [.. PrintedCommand.Of(page)];
        Assert.That(commands, Is.Not.Empty);
        string[] peers = Array.FindAll(Peers, peer => commands.Any(command => Regex.IsMatch(command.Text, $@"(^|[ (]){peer} ")));
        await using ReaderTerminal terminal = await ReaderTerminal.OpenAsync(peers);
        bool startsOwnServer = commands.FirstOrDefault(command => command.StartsServer || command.UsesServer)?.StartsServer ?? true;
        foreach (PrintedCommand command in startsOwnServer ? commands : commands.Prepend(EmptyServer))
        {
            await (command.StartsServer ? StartAsync(terminal, command) : TypeAsync(terminal, command));
        }
    }

    private static async Task StartAsync(ReaderTerminal terminal, PrintedCommand command)
    {
        await terminal.RunAsync(command.Text);
        await Eventually.HoldsAsync(
            async () => (await terminal.RunAsync($"curl -fs -o /dev/null {command.ServerUrl}/-/ready")).ExitCode == 0, MaxWait, () => terminal.Screen);
    }

    private static async Task TypeAsync(ReaderTerminal terminal, PrintedCommand command)
    {
        (int exitCode, string output) = await terminal.RunAsync(command.Text);
        if (command.Waits && !command.Fits(exitCode, output))
        {
            await Eventually.HoldsAsync(RepeatAsync, MaxWait, Describe);
        }

        Assert.That(command.Fits(exitCode, output), Is.True, Describe);

        async Task<bool> RepeatAsync()
        {
            (exitCode, output) = await terminal.RunAsync(command.Text);
            return command.Fits(exitCode, output);
        }

        string Describe() => $"$ {command.Text}\nexits with {exitCode}, and prints:\n{output}\nThe page shows:\n{command.Output}";
    }
}
