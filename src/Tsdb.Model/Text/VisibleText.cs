using System.Globalization;
using System.Text;

namespace Tsdb.Model.Text;

/// <summary>Escapes untrusted text for display. In a terminal, control characters could move the cursor, change colors or hide text.</summary>
internal static class VisibleText
{
    /// <summary>Escapes control and bidirectional formatting characters as in PromQL and Go strings: <c>\n</c>, <c>\x1b</c>, <c>\u009b</c>.</summary>
    /// <param name="text">Any text.</param>
    /// <returns>The escaped text, or the input if nothing needs escaping.</returns>
    public static string Of(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        int first = text.AsSpan().IndexOfAnyExceptInRange(' ', '~');
        while (first >= 0 && first < text.Length && !IsHidden(text[first]))
        {
            first++;
        }

        if (first < 0 || first == text.Length)
        {
            return text;
        }

        var visible = new StringBuilder(text, 0, first, text.Length + 16);
        foreach (char character in text.AsSpan(first))
        {
            if (IsHidden(character))
            {
                visible.Append(Escape(character));
            }
            else
            {
                visible.Append(character);
            }
        }

        return visible.ToString();
    }

    private static bool IsHidden(char character) => char.IsControl(character)
        // Line and paragraph separators, and bidirectional embeddings, overrides and isolates.
        || character is '\u2028' or '\u2029' or (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069');

    private static string Escape(char character) => character switch
    {
        '\n' => @"\n",
        '\r' => @"\r",
        '\t' => @"\t",
        < ' ' => string.Create(CultureInfo.InvariantCulture, $@"\x{(int)character:x2}"),
        _ => string.Create(CultureInfo.InvariantCulture, $@"\u{(int)character:x4}"),
    };
}
