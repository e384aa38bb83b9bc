using System.Text;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Recognizes the DDL statements at the start of an InfluxDB 1 dump, which are ignored.</summary>
internal static class DefinitionStatement
{
    /// <summary>Returns true if a line starts with <c>CREATE DATABASE</c> or <c>CREATE RETENTION POLICY</c>.</summary>
    public static bool IsAt(ReadOnlySpan<byte> text, int at) =>
        HasPrefix(text[at..], "CREATE DATABASE "u8) || HasPrefix(text[at..], "CREATE RETENTION POLICY "u8);

    private static bool HasPrefix(ReadOnlySpan<byte> line, ReadOnlySpan<byte> words) =>
        line.Length >= words.Length && Ascii.EqualsIgnoreCase(line[..words.Length], words);
}
