namespace Tsdb.Tool.Sending;

/// <summary>The comments in an <c>influx_inspect export</c> dump that name the database of its points.</summary>
internal static class DumpComments
{
    private static ReadOnlySpan<byte> DumpHeader => "# INFLUXDB EXPORT"u8;

    private static ReadOnlySpan<byte> Database => "# CONTEXT-DATABASE:"u8;

    /// <summary>Returns true for the start of a dump, whose timestamps are nanoseconds.</summary>
    public static bool HasDumpHeader(ReadOnlySpan<byte> text) => text.StartsWith(DumpHeader);

    /// <summary>Finds the next comment that names a database, at the beginning of a line; -1 when there is none.</summary>
    /// <param name="text">Whole lines.</param>
    /// <param name="start">Where to begin.</param>
    public static int FindDatabase(ReadOnlySpan<byte> text, int start)
    {
        while (start < text.Length && text[start..].IndexOf(Database) is >= 0 and int length)
        {
            start += length;
            if (start == 0 || text[start - 1] == '\n')
            {
                return start;
            }

            start++;
        }

        return -1;
    }

    /// <summary>The database that a text names in its first line; null when it names none there.</summary>
    public static string? ReadDatabase(ReadOnlySpan<byte> text)
    {
        if (!text.StartsWith(Database))
        {
            return null;
        }

        ReadOnlySpan<byte> rest = text[Database.Length..];
        int end = rest.IndexOf((byte)'\n');
        return System.Text.Encoding.UTF8.GetString(end < 0 ? rest : rest[..end]).Trim();
    }
}
