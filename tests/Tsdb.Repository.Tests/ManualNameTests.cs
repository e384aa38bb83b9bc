using System.Text.RegularExpressions;

namespace Tsdb.Repository.Tests;

/// <summary>The commands, flags and settings that the manual names exist. Other tests generate the two reference pages from the code.</summary>
public sealed partial class ManualNameTests
{
    private static readonly string Commands = Read("docs/commands.md");
    private static readonly string Settings = Read("docs/configuration.md");

    // Upgrading also names what is gone.
    private static IEnumerable<(string Page, string Code)> Code =>
        from page in Repository.TrackedFiles
        where UserPage().IsMatch(page) && page != "docs/operating/upgrading.md"
        from code in CodeSpan().Matches(Read(page).Replace("\\\n", " ", StringComparison.Ordinal))
        from line in code.Groups["code"].Value.Split('\n')
        where !code.Groups["isConsole"].Success || Prompt().IsMatch(line)
        select (page, Prompt().Replace(line, ""));

    [Test]
    public void Commands_OfTheTool_Exist()
    {
        string[] unknown =
        [
            .. from code in Code
               from call in ToolCall().Matches(code.Code)
               where SectionOf(call) is null
               select $"{code.Page}: {call.Value}",
        ];

        Assert.That(Code.Count(code => ToolCall().IsMatch(code.Code)), Is.GreaterThan(100));
        Assert.That(unknown, Is.Empty);
    }

    [Test]
    public void Flags_OfACommand_AreItsOwn()
    {
        IEnumerable<string> ofTool =
            from code in Code
            from call in ToolCall().Matches(code.Code)
            let section = SectionOf(call)
            from flag in FlagsOf(call.Groups["rest"].Value)
            where section is not null && flag != "--help" && !FlagsOf(section).Contains(flag)
            select $"{code.Page}: {call.Value}";
        IEnumerable<string> ofServer =
            from code in Code
            from call in ServerCall().Matches(code.Code)
            from flag in FlagsOf(call.Value).Except(FlagsOf(Settings)).Except(["--version"])
            select $"{code.Page}: {flag}";

        Assert.That(ofTool.Concat(ofServer), Is.Empty);
    }

    [Test]
    public void Flags_WithoutACommand_Exist()
    {
        HashSet<string> known = [.. FlagsOf(Commands), .. FlagsOf(Settings), .. FlagsOf(Read("bench/side-by-side/run.sh"))];
        IEnumerable<string> unknown =
            from code in Code
            where code.Code.StartsWith("--", StringComparison.Ordinal)
            from flag in FlagsOf(code.Code)
            where !known.Contains(flag)
            select $"{code.Page}: {flag}";

        Assert.That(string.Join('\n', unknown), Is.Empty, "Name the flag of another program together with its command.");
    }

    [Test]
    public void Settings_Exist()
    {
        HashSet<string> keys = [.. SettingKey().Matches(Settings).Select(KeyOf)];
        HashSet<string> sections = [.. keys.Select(key => key.Split(':')[0])];
        IEnumerable<string> unknown =
            from code in Code
            from match in SettingKey().Matches(code.Code)
            let key = KeyOf(match)
            where sections.Contains(key.Split(':')[0]) && !keys.Contains(key)
            select $"{code.Page}: {key}";

        Assert.That(keys, Has.Member("Storage:Retention"));
        Assert.That(unknown, Is.Empty);
    }

    private static string Read(string page) => File.ReadAllText(Path.Combine(Repository.Root, page));

    private static string KeyOf(Match match) => $"{match.Groups["section"]}:{match.Groups["name"]}";

    private static IEnumerable<string> FlagsOf(string text) => Flag().Matches(text).Select(flag => flag.Value);

    // The second word is an argument unless the verb has commands of its own.
    private static string? SectionOf(Match call)
    {
        (string verb, Group second) = (call.Groups["verb"].Value, call.Groups["second"]);
        bool isGroup = Commands.Contains($"\n### tsdb {verb} ", StringComparison.Ordinal);
        string heading = isGroup && second.Success ? $"\n### tsdb {verb} {second}\n" : $"\n## tsdb {verb}\n";
        return Commands.Split(heading) is [_, var rest] ? rest.Split(isGroup && second.Success ? "\n##" : "\n## ")[0] : null;
    }

    [GeneratedRegex(@"^(README\.md|docs/getting-started\.md|docs/(using|operating|dotnet)/.*\.md)$")]
    private static partial Regex UserPage();

    [GeneratedRegex(@"^ *```((?<isConsole>console)|\w*)[^\n]*\n(?<code>.*?)^ *```|`(?<code>[^`\n]+)`", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeSpan();

    [GeneratedRegex(@"^ *\w*\$ ")]
    private static partial Regex Prompt();

    [GeneratedRegex(@"(?<=^|\$\(|\| |sudo |&& )tsdb (?<verb>[a-z][a-z-]*)( (?<second>[a-z][a-z-]*)(?![\w./]))?(?<rest>[^|#;)]*)")]
    private static partial Regex ToolCall();

    [GeneratedRegex(@"(?<!src/)Tsdb\.Server [^|#;]*")]
    private static partial Regex ServerCall();

    // Prometheus' own flags have a dot.
    [GeneratedRegex(@"(?<![\w-])--[a-z][a-z0-9-]*[a-z0-9](?![\w*…-]|\.\w)")]
    private static partial Regex Flag();

    [GeneratedRegex(@"(?<![\w:])(Tsdb:|TSDB__)?(?<section>[A-Z][a-z]+[A-Za-z]*)(:|__)(?<name>[A-Z][A-Za-z0-9]*)(?![A-Za-z0-9…*])")]
    private static partial Regex SettingKey();
}
