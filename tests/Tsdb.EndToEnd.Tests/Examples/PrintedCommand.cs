using System.Text.RegularExpressions;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>A command in a console block of the manual, and the output that is printed below it.</summary>
/// <param name="Text">The command, with its continued lines and here-document.</param>
/// <param name="Output">The output, in which <c>…</c> stands for any text.</param>
internal sealed partial record PrintedCommand(string Text, string Output)
{
    public bool StartsServer => ServerStart().IsMatch(Text);

    public bool UsesServer => ClientCall().IsMatch(Text);

    /// <summary>The address of the server that it starts.</summary>
    public string ServerUrl => Listen().Match(Text) is { Success: true } flag ? flag.Groups[1].Value : "http://127.0.0.1:9201";

    /// <summary>True if its comment begins with "after", as in "# after a few seconds": the output then depends on background work.</summary>
    public bool Waits => Text.Contains("# after ", StringComparison.Ordinal);

    public static IEnumerable<PrintedCommand> Of(string page) =>
        from block in PrintedCommands.Blocks(page, "console")
        from command in Command().Matches(block)
        select new PrintedCommand(command.Groups["text"].Value, command.Groups["output"].Value);

    /// <summary>Returns true if it prints what the manual shows. One that shows nothing must also succeed.</summary>
    public bool Fits(int exitCode, string actual)
    {
        string pattern = string.Join(".*", Normalize(Output).Split('…').Select(part => Regex.Escape(part)));
        bool isAsPrinted = Regex.IsMatch(Normalize(ProgressLine().Replace(actual, "")), $@"\A{pattern}\z", RegexOptions.Singleline);
        return isAsPrinted && (exitCode == 0 || Normalize(Output) != "");
    }

    private static string Normalize(string text) => string.Join('\n', text.ReplaceLineEndings("\n").Split('\n').Select(line => line.TrimEnd())).Trim();

    [GeneratedRegex(@"^\$ (?<text>(.*\\\n)*(.*<<-? ?'?EOF'?.*\n(.*\n)*?EOF|.*))\n(?<output>((?!\$ ).*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Command();

    [GeneratedRegex(@"^(\w+=\S+ )*server/Tsdb\.Server .*&( +#.*)?$", RegexOptions.Singleline)]
    private static partial Regex ServerStart();

    [GeneratedRegex(@"\b(curl|tsdb|influx|promtool) ")]
    private static partial Regex ClientCall();

    // Outside a terminal, tsdb prints these instead of a bar. Their number depends on the speed of the machine.
    [GeneratedRegex(@"^[A-Z][a-z]+ing[^:\n]*: \d+%\n", RegexOptions.Multiline)]
    private static partial Regex ProgressLine();

    [GeneratedRegex(@"--listen (http://[\w.:]+)")]
    private static partial Regex Listen();
}
