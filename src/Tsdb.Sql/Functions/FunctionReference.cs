namespace Tsdb.Sql.Functions;

/// <summary>What the manual and the errors say about a function.</summary>
/// <param name="Names">Its name, and then its aliases.</param>
/// <param name="Parameters">Its parameters. Those in brackets are optional.</param>
/// <param name="Result">The type of its result.</param>
/// <param name="Summary">What it returns.</param>
/// <param name="Example">The selected expressions of an example, which a test runs for the manual.</param>
internal sealed record FunctionText(string[] Names, string Parameters, string Result, string Summary, string Example);

/// <summary>Describes every function. The texts are in functions.txt, which is read only for an error or the manual.</summary>
internal static class FunctionReference
{
    public static IEnumerable<FunctionText> Read()
    {
        using var reader = new StreamReader(typeof(FunctionReference).Assembly.GetManifestResourceStream("functions.txt")!);
        string[] entries = reader.ReadToEnd().ReplaceLineEndings("\n").Split("\n\n");
        return [.. entries.Select(entry => entry.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)).Skip(1).Select(Parse)];
    }

    /// <summary>Returns the end of an error about the arguments of a function, which shows its signature; empty for an operator.</summary>
    public static string UsageOf(string name) => Read().FirstOrDefault(function => function.Names.Contains(name)) is { } found
        ? $"; usage: {name}({found.Parameters})"
        : "";

    private static FunctionText Parse(string[] lines)
    {
        (int open, int close) = (lines[0].IndexOf('(', StringComparison.Ordinal), lines[0].LastIndexOf(')'));
        return new FunctionText(lines[0][..open].Split(", "), lines[0][(open + 1)..close], lines[0][(close + 1)..].Trim(' ', ':'), lines[1], lines[2]);
    }
}
