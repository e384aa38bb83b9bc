namespace Tsdb.Model.Schema;

/// <summary>How line protocol spells names and strings, and which names it cannot express.</summary>
/// <remarks>Names have no escape for a line feed or a backslash, so a final backslash would escape the separator after it.</remarks>
internal static class LineSyntax
{
    public static bool IsTagValue(string text) => !text.EndsWith('\\') && !text.Contains('\n', StringComparison.Ordinal);

    public static bool IsTagKey(string text) => IsKey(text.Replace('\r', ' '));

    /// <summary>Returns true for a name that can be both a tag key and a field key.</summary>
    public static bool IsKey(string text) =>
        text is [.., not '\\'] && !text.AsSpan().ContainsAnyInRange('\0', '\u001F') && !text.Contains('\u007F', StringComparison.Ordinal);

    public static bool IsMeasurement(string text) => IsKey(text) && text[0] is not ('#' or '\uFEFF');

    /// <summary>Returns true if the comment of a dump can name this database or retention policy.</summary>
    public static bool IsContextName(string text) => !text.AsSpan().ContainsAny('\r', '\n') && text.AsSpan().Trim(" \t").Length == text.Length;

    public static string EscapeMeasurement(string text) => Escape(text, ", ");

    /// <summary>Escapes a tag key, a tag value or a field key.</summary>
    public static string EscapeName(string text) => Escape(text, ",= ");

    /// <summary>Returns a string as a field value.</summary>
    public static string Quote(string text) => $"\"{Escape(text, "\\\"")}\"";

    private static string Escape(string text, string special)
    {
        foreach (char c in special)
        {
            text = text.Contains(c, StringComparison.Ordinal) ? text.Replace($"{c}", $"\\{c}", StringComparison.Ordinal) : text;
        }

        return text;
    }
}
