namespace Tsdb.Model.Matching.Expressions;

/// <summary>The flags that <c>(?flags)</c> sets.</summary>
[Flags]
internal enum RegexFlags
{
    /// <summary>No flags.</summary>
    None = 0,

    /// <summary><c>i</c>: case-insensitive matching.</summary>
    FoldCase = 1,

    /// <summary><c>m</c>: <c>^</c> and <c>$</c> match at line boundaries.</summary>
    MultiLine = 2,

    /// <summary><c>s</c>: the dot matches newlines. On by default, as in Prometheus.</summary>
    DotMatchesNewline = 4,

    /// <summary><c>U</c>: repetitions are lazy, and greedy with a <c>?</c>.</summary>
    Ungreedy = 8,
}
