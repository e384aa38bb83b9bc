namespace Tsdb.Testing.Files;

/// <summary>Reads the examples in docs/formats. They are golden data: writers must produce these bytes, and readers must always accept them.</summary>
public static class FormatDocument
{
    private static readonly string Folder = Path.Combine(RepositoryPaths.Root, "docs", "formats");

    /// <summary>The text of the index and of all pages.</summary>
    public static string Text { get; } =
        string.Concat(Directory.GetFiles(Folder).Order(StringComparer.Ordinal).Prepend($"{Folder}.md").Select(File.ReadAllText)).ReplaceLineEndings("\n");

    /// <summary>Returns the content of the code block that starts with the given line.</summary>
    public static string Fenced(string firstLine)
    {
        int start = Text.IndexOf(firstLine, StringComparison.Ordinal) + firstLine.Length;
        return Text[start..Text.IndexOf("```", start, StringComparison.Ordinal)];
    }

    /// <summary>Returns the bytes of an example that consists of hexadecimal digits.</summary>
    public static byte[] Bytes(string firstLine) => Convert.FromHexString(string.Concat(Fenced($"```{firstLine}\n").Where(char.IsAsciiHexDigit)));
}
