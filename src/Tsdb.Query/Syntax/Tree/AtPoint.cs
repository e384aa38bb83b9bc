namespace Tsdb.Query.Syntax.Tree;

/// <summary>The time that an <c>@</c> modifier pins a selector to.</summary>
internal enum AtPoint : byte
{
    /// <summary>A literal timestamp.</summary>
    Timestamp,

    /// <summary><c>start()</c>: the start time of the query, which is its first step.</summary>
    Start,

    /// <summary><c>end()</c>: the requested end time of the query. The last step may be earlier.</summary>
    End,
}
