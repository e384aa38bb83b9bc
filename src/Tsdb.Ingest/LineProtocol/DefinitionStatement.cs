using System.Text;
using System.Text.RegularExpressions;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Recognizes the DDL statements at the start of an InfluxDB 1 dump. Only names and the default policy are used.</summary>
internal static partial class DefinitionStatement
{
    private const string Name = """("(?>[^"\\]|\\.)+"|[^\s";]+)""";

    /// <summary>Returns true if a line starts with <c>CREATE DATABASE</c> or <c>CREATE RETENTION POLICY</c>.</summary>
    public static bool IsAt(ReadOnlySpan<byte> text, int at) =>
        HasPrefix(text[at..], "CREATE DATABASE "u8) || HasPrefix(text[at..], "CREATE RETENTION POLICY "u8);

    /// <summary>Returns the names in <c>CREATE DATABASE name [WITH … NAME policy]</c>; null for any other line.</summary>
    public static (string Database, string? Policy)? TryRead(ReadOnlySpan<byte> line) =>
        IsAt(line.TrimStart(" \t"u8), 0) && CreateDatabase().Match(Encoding.UTF8.GetString(line)) is { Success: true, Groups: var names }
            ? (Unquote(names[1].Value), names[2].Success ? Unquote(names[2].Value) : null)
            : null;

    /// <summary>Returns the names in <c>CREATE RETENTION POLICY policy ON name … DEFAULT</c>; null for any other line.</summary>
    public static (string Database, string Policy)? TryReadDefault(ReadOnlySpan<byte> line) =>
        IsAt(line.TrimStart(" \t"u8), 0) && CreateDefault().Match(Encoding.UTF8.GetString(line)) is { Success: true, Groups: var names }
            ? (Unquote(names[2].Value), Unquote(names[1].Value))
            : null;

    private static string Unquote(string name) =>
        name[0] == '"' ? Escape().Replace(name[1..^1], escape => escape.Value == @"\n" ? "\n" : escape.Value[1..]) : name;

    private static bool HasPrefix(ReadOnlySpan<byte> line, ReadOnlySpan<byte> words) =>
        line.Length >= words.Length && Ascii.EqualsIgnoreCase(line[..words.Length], words);

    // At most 7 words precede NAME: DURATION d REPLICATION n SHARD DURATION d.
    [GeneratedRegex($@"\A\s*CREATE\s+DATABASE\s+{Name}(?:\s+WITH\s+(?:\S+\s+){{0,7}}?NAME\s+{Name})?", RegexOptions.IgnoreCase)]
    private static partial Regex CreateDatabase();

    [GeneratedRegex($@"\A\s*CREATE\s+RETENTION\s+POLICY\s+{Name}\s+ON\s+{Name}\s+(?:\S+\s+){{0,7}}DEFAULT\b", RegexOptions.IgnoreCase)]
    private static partial Regex CreateDefault();

    [GeneratedRegex(@"\\.")]
    private static partial Regex Escape();
}
