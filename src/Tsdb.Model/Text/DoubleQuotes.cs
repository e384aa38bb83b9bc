namespace Tsdb.Model.Text;

/// <summary>The quoting of CSV cells and SQL identifiers. Each format decides for itself which text needs it.</summary>
internal static class DoubleQuotes
{
    /// <summary>Encloses a text in double quotes, and doubles those in it.</summary>
    public static string Around(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
