namespace Tsdb.Model.Schema;

/// <summary>Marks a message as advice. Unlike a warning, a hint does not mean that the result is incomplete, and never fails a call.</summary>
internal static class QueryHint
{
    public const string Prefix = "hint: ";

    /// <summary>Starts a hint about stored values that a table cannot show. It is no warning only because released clients throw for one.</summary>
    public const string Omitted = "left out: ";

    /// <summary>The HTTP header of formats that have no place for hints.</summary>
    public const string Header = "Tsdb-Hint";
}
