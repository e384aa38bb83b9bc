namespace Tsdb.Testing.Files;

/// <summary>Reads the examples in docs/formats.md. They are golden data: writers must produce these bytes, and readers must always accept them.</summary>
public static class FormatDocument
{
    /// <summary>Returns the content of the code block that starts with the given line.</summary>
    public static string Fenced(string firstLine)
    {
        string document = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "docs", "formats.md")).ReplaceLineEndings("\n");
        int start = document.IndexOf(firstLine, StringComparison.Ordinal) + firstLine.Length;
        return document[start..document.IndexOf("```", start, StringComparison.Ordinal)];
    }

    /// <summary>Returns the bytes of an example that consists of hexadecimal digits.</summary>
    public static byte[] Bytes(string firstLine) => Convert.FromHexString(string.Concat(Fenced($"```{firstLine}\n").Where(char.IsAsciiHexDigit)));
}
