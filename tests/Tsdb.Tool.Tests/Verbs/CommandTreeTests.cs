using System.CommandLine;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class CommandTreeTests
{
    private const string Address = "http://127.0.0.1:1/";

    private static readonly string[] FileVerbs =
        ["inspect", "verify", "repair", "backups", "restore", "certificate", "rules check", "rules test", "scrape", "token reset"];

    private static IEnumerable<string> Verbs => CommandTree.Create().Subcommands.SelectMany(PathsOf);

    [TestCase("-")]
    [TestCase("all.jsonl.zst")]
    public void Export_UnsupportedFileName_IsRejected(string name) =>
        Assert.That(CommandTree.Create().Parse(["export", name]).Errors.Single().Message, Does.StartWith("Cannot export to"));

    [TestCaseSource(nameof(Verbs))]
    public void Parse_ServerOption_IsUsedOrRejectedWithTheReason(string verb)
    {
        ParseResult parsed = CommandTree.Create().Parse($"{verb} --server {Address}{(verb == "cluster move" ? " --to b" : "")}");

        if (FileVerbs.Contains(verb) || FileVerbs.Contains(verb.Split(' ')[0]))
        {
            Assert.That(parsed.Errors.Select(error => error.Message), Has.One.StartsWith($"tsdb {verb} works on files and does not contact a server"));
        }
        else
        {
            Assert.That(ServerOf(parsed), Is.EqualTo(new Uri(Address)));
            Assert.That(parsed.Errors.Select(error => error.Message), Has.None.Contains("--to").And.None.Contains("--server"));
        }
    }

    [Test]
    public void Parse_ToOption_SetsServer([Values("generate", "import -", "import-influxdb url", "import-prometheus data")] string verb)
    {
        ParseResult parsed = CommandTree.Create().Parse($"{verb} --to {Address}");

        Assert.That(parsed.Errors, Is.Empty);
        Assert.That(ServerOf(parsed), Is.EqualTo(new Uri(Address)));
    }

    [TestCaseSource(nameof(Verbs))]
    public void Help_AnyVerb_ListsEachOptionOnOneLine(string verb)
    {
        using var output = new StringWriter();
        ParseResult parsed = CommandTree.Create().Parse($"{verb} --help");

        Assert.That(parsed.Invoke(new InvocationConfiguration { Output = output }), Is.Zero);

        string[] lines = output.ToString().Split('\n');
        Assert.That(lines, Has.One.StartsWith($"Usage: tsdb {verb} "));
        foreach (Option option in parsed.CommandResult.Command.Options.Where(candidate => !candidate.Hidden))
        {
            Assert.That(lines, Has.One.Match($"^  {option.Name}[ ,].* {System.Text.RegularExpressions.Regex.Escape(option.Description!)}"));
        }
    }

    private static Uri? ServerOf(ParseResult parsed) => parsed.GetValue(
        parsed.CommandResult.Command.Options.OfType<Option<Uri?>>().Single(option => option.Name == "--server" || option.Aliases.Contains("--server")));

    private static IEnumerable<string> PathsOf(Command command) =>
        command.Subcommands.Count == 0 ? [command.Name] : command.Subcommands.SelectMany(PathsOf).Select(path => $"{command.Name} {path}");
}
