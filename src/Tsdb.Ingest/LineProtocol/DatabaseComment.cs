using System.Text;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Parses the comment in an InfluxDB 1 export that names the database of the following lines.</summary>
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
