using System.Text;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>The comment with which an export of InfluxDB 1 names the database of the lines that follow.</summary>
internal static class DatabaseComment
{
    private static ReadOnlySpan<byte> Prefix => "# CONTEXT-DATABASE:"u8;

    /// <summary>Returns the database name, or null if the line is not such a comment or the name is empty.</summary>
    public static string? TryRead(ReadOnlySpan<byte> line)
    {
        ReadOnlySpan<byte> text = line.Trim(" \t\r\n"u8);
        ReadOnlySpan<byte> name = text.StartsWith(Prefix) ? text[Prefix.Length..].TrimStart((byte)' ') : [];
        return name.IsEmpty ? null : Encoding.UTF8.GetString(name);
    }
}
