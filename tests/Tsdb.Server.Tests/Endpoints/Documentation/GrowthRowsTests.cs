using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Documentation;

/// <summary>The growth benchmark has a row for everything that users can call, or says why there is none.</summary>
public sealed partial class GrowthRowsTests
{
    // The words of each row, and of each entry that has a reason instead.
    private static readonly string[][] Named =
    [
        .. from line in Read("bench/Tsdb.Growth/rows.txt").Replace("\n    ", "", StringComparison.Ordinal).Split('\n')
           let unsized = Unsized().Match(line)
           from entry in unsized.Success ? unsized.Groups[1].Value.Split("; ") : [line]
           select entry.Split(' ').SkipWhile(word => word == "each").ToArray(),
    ];

    [Test]
    public async Task EveryRoute_IsNamed()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Rules:Api", "true"));
        ApiDocument document = await ApiDocument.OfAsync(server.Client);

        IEnumerable<string> missing =
            from route in document.Operations
            let path = new Regex($@"^{Parameter().Replace(route.Path.Replace("{labels}", ".+", StringComparison.Ordinal), "[^/?]+")}(\?|$)")
            where !Named.Any(words => words[0].Split(',').Contains(route.Method) && path.IsMatch(words[1]))
            select $"{route.Method} {route.Path}";

        Assert.That(document.Operations.Select(route => route.Path), Does.Contain("/write"));
        Assert.That(missing, Is.Empty);
    }

    [Test]
    public void EveryVerb_IsNamed()
    {
        // CommandReferenceTests keeps the page equal to the tool's help.
        string[] verbs = [.. Usage().Matches(Read("docs/commands.md")).Select(usage => usage.Groups[1].Value)];

        Assert.That(verbs, Does.Contain("tsdb backup").And.Contain("tsdb cluster move").And.Not.Contain("tsdb cluster"));
        Assert.That(verbs.Except(Named.SelectMany(words => new[] { words.Take(2), words.Take(3) }).Select(words => string.Join(' ', words))), Is.Empty);
    }

    [TestCase("library")]
    [TestCase("client")]
    public void EveryCall_IsNamed(string caller)
    {
        IEnumerable<string> calls = typeof(ITsdb).GetMethods().Select(method => method.Name).Where(name => name != nameof(ITsdb.SyncAsync)); // ends each write

        Assert.That(calls.Except(Named.Where(words => words[0] == caller).Select(words => words[1])), Is.Empty);
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(RepositoryPaths.Root, path)).ReplaceLineEndings("\n");

    [GeneratedRegex(@"^unsized (.+) -- \w")]
    private static partial Regex Unsized();

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"^Usage: (tsdb( [a-z-]+)+) (?!<command>)[<\[]", RegexOptions.Multiline)]
    private static partial Regex Usage();
}
