namespace Tsdb.Model.Matching.Expressions;

/// <summary>Zero-width conditions between two characters. Flags, because several may be true at one position.</summary>
[Flags]
internal enum RegexCondition : byte
{
    /// <summary>No condition.</summary>
    None = 0,

    /// <summary>Start of the value: <c>\A</c>, <c>^</c>.</summary>
    BeginText = 1,

    /// <summary>End of the value: <c>\z</c>, <c>$</c>.</summary>
    EndText = 2,

    /// <summary>Start of a line: <c>(?m)^</c>.</summary>
    BeginLine = 4,

    /// <summary>End of a line: <c>(?m)$</c>.</summary>
    EndLine = 8,

    /// <summary>Word boundary: <c>\b</c>.</summary>
    WordBoundary = 16,

    /// <summary>Not a word boundary: <c>\B</c>.</summary>
    NoWordBoundary = 32,
}
