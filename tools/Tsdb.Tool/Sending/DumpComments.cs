using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Tool.Sending;

/// <summary>The lines of an <c>influx_inspect export</c> dump that name the database and the retention policy of its points.</summary>
internal static class DumpComments
{
    private static ReadOnlySpan<byte> DumpHeader => "# INFLUXDB EXPORT"u8;

    /// <summary>Returns true for the start of a dump, whose timestamps are nanoseconds.</summary>
    public static bool HasDumpHeader(ReadOnlySpan<byte> text) => text.StartsWith(DumpHeader);

    /// <summary>Returns false if whole lines certainly include no context comment.</summary>
    public static bool MayHaveContext(ReadOnlySpan<byte> text) => text.IndexOf("# CONTEXT-"u8) >= 0;

    /// <summary>Returns true for a comment that names a database or a policy.</summary>
    public static bool IsContext(ReadOnlySpan<byte> line) =>
        (ContextComment.TryRead(line, ContextComment.Database) ?? ContextComment.TryRead(line, ContextComment.Policy)) is not null;

    /// <summary>Returns the comment line that selects a policy.</summary>
    public static byte[] PolicyComment(string policy) => [.. ContextComment.Policy, .. System.Text.Encoding.UTF8.GetBytes(policy), (byte)'\n'];
}
