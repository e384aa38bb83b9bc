using System.Text;

namespace Tsdb.Model.Text;

/// <summary>Writes regular expressions.</summary>
internal static class RegexText
{
    /// <summary>Escapes a string so that it matches literally.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder(text.Length);
        foreach (char c in text)
        {
            if (@"\.+*?()|[]{}^$".Contains(c, StringComparison.Ordinal))
            {
                quoted.Append('\\');
            }

            quoted.Append(c);
        }

        return quoted.ToString();
    }
}
