using System.Text;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>The comments in an InfluxDB 1 dump that name the database and the retention policy of the following lines.</summary>
internal static class ContextComment
{
    public static ReadOnlySpan<byte> Database => "# CONTEXT-DATABASE:"u8;

    public static ReadOnlySpan<byte> Policy => "# CONTEXT-RETENTION-POLICY:"u8;

    /// <summary>Precedes a JSON line with samples that line protocol cannot express. They belong to the current database and policy.</summary>
    public static ReadOnlySpan<byte> Samples => "# TSDB-SAMPLES:"u8;

    /// <summary>Returns the name in a comment, or null if the line is not such a comment or the name is empty.</summary>
    /// <param name="line">One line.</param>
    /// <param name="prefix"><see cref="Database"/> or <see cref="Policy"/>.</param>
    public static string? TryRead(ReadOnlySpan<byte> line, ReadOnlySpan<byte> prefix)
    {
        ReadOnlySpan<byte> text = line.Trim(" \t\r\n"u8);
        ReadOnlySpan<byte> name = text.StartsWith(prefix) ? text[prefix.Length..].TrimStart((byte)' ') : [];
        return name.IsEmpty ? null : Encoding.UTF8.GetString(name);
    }
}
