namespace Tsdb.Model.Schema;

/// <summary>Marks the messages of a statement that suggest why it has no rows. Unlike its warnings, they do not mean that data is missing.</summary>
internal static class QueryHint
{
    public const string Prefix = "hint: ";

    public static bool Is(string message) => message.StartsWith(Prefix, StringComparison.Ordinal);
}
