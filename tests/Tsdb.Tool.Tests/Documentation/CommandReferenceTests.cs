using System.CommandLine;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Documentation;

/// <summary>docs/commands.md is generated from the output of <c>--help</c>.</summary>
public sealed class CommandReferenceTests
{
    private const string RecordCommand = $"dotnet test tests/Tsdb.Tool.Tests --filter Name={nameof(RecordReference)}";

    private static readonly string PagePath = Path.Combine(RepositoryPaths.Root, "docs", "commands.md");

    [Test]
    public void Page_Committed_MatchesTheHelp() =>
        Assert.That(File.ReadAllText(PagePath).ReplaceLineEndings("\n"), Is.EqualTo(Generate()), $"Regenerate docs/commands.md: {RecordCommand}");

    [Test]
    [Explicit("rewrites docs/commands.md")]
    public void RecordReference() => File.WriteAllText(PagePath, Generate());

    private static string Generate()
    {
        RootCommand root = CommandTree.Create();
        return $"""
            # Command reference

            <!-- This page is generated from tools/Tsdb.Tool/Verbs. Regenerate it with:
                 {RecordCommand} -->

            The help of each command of [`tsdb`](operating/installing.md#the-command-line-tool). Commands that work only on files reject `--server`.

            {string.Join(",\n", root.Subcommands.Select(command => $"[{command.Name}](#tsdb-{command.Name})"))}

            {string.Join('\n', PathsOf(root, []).Select(path => Section(root, path)))}
            """.ReplaceLineEndings("\n");
    }

    private static IEnumerable<string[]> PathsOf(Command command, string[] path) =>
        command.Subcommands.SelectMany(child => PathsOf(child, [.. path, child.Name])).Prepend(path);

    private static string Section(RootCommand root, string[] path)
    {
        using var output = new StringWriter();
        Assert.That(root.Parse([.. path, "--help"]).Invoke(new InvocationConfiguration { Output = output }), Is.Zero);
        string help = output.ToString().Split("General options:")[0].TrimEnd(); // they are the same everywhere, and localized
        return $"{(path.Length > 1 ? "###" : "##")} {string.Join(' ', path.Prepend("tsdb"))}\n\n```text\n{help}\n```\n";
    }
}
