namespace Tsdb.Testing.Files;

/// <summary>docs/formats.md, whose examples are the bytes that must be written, and read for ever.</summary>
public static class FormatDocument
{
    /// <summary>What stands in the fence that begins with a line.</summary>
    public static string Fenced(string opening)
    {
        string document = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "docs", "formats.md")).ReplaceLineEndings("\n");
        int start = document.IndexOf(opening, StringComparison.Ordinal) + opening.Length;
        return document[start..document.IndexOf("```", start, StringComparison.Ordinal)];
    }

    /// <summary>The bytes of an example that is nothing but hexadecimal digits.</summary>
    public static byte[] Bytes(string opening) => Convert.FromHexString(string.Concat(Fenced($"```{opening}\n").Where(char.IsAsciiHexDigit)));
}
