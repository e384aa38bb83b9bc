using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Reads commands from the manual, so that tests run exactly what users copy.</summary>
internal static partial class ManualCommand
{
    /// <summary>Reads the arguments of a command in an <c>sh</c> block.</summary>
    /// <param name="page">The name of a file in <c>docs</c>.</param>
    /// <param name="prefix">The start of the command; must be unique on the page.</param>
    /// <param name="replacements">Addresses and paths in the manual, with their replacements for the test.</param>
    public static IEnumerable<string> Read(string page, string prefix, params (string InManual, string Here)[] replacements)
    {
        string line = File.ReadLines(Path.Combine(RepositoryPaths.Root, "docs", page))
            .Single(line => line.StartsWith($"{prefix} ", StringComparison.Ordinal));
        foreach ((string inManual, string replacement) in replacements)
        {
            Assert.That(line, Does.Contain(inManual));
            line = line.Replace(inManual, replacement, StringComparison.Ordinal);
        }

        IEnumerable<Match> arguments = Words().Matches(line).Skip(1); // after the program
        return arguments.Select(word => word.Groups["quoted"].Success ? word.Groups["quoted"].Value : word.Value);
    }

    [GeneratedRegex(@"'(?<quoted>[^']*)'|\S+")]
    private static partial Regex Words();
}
