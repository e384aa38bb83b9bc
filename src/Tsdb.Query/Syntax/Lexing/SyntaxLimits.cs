namespace Tsdb.Query.Syntax;

/// <summary>The size limits of a query. They bound the parser's stack and the cost of tree walks. Immutable.</summary>
public sealed record SyntaxLimits
{
    /// <summary>The upper limit of <see cref="MaxNesting"/>. Each level uses about 4 KB of the parsing thread's stack.</summary>
    internal const int DeepestNesting = 250;

    /// <summary>
    /// The upper limit of <see cref="MaxOperators"/>. An operator chain forms a tree as deep as it is long, and the tree is walked recursively.
    /// </summary>
    internal const int MostOperators = 1000;

    /// <summary>The default limits.</summary>
    public static SyntaxLimits Default { get; } = new();

    /// <summary>The maximum query length in UTF-16 code units. At least 1. Default 2,097,152, for dashboards that list thousands of values.</summary>
    public int MaxLength { get; init; } = 2 << 20;

    /// <summary>The maximum nesting depth of all kinds of brackets. 1 to <see cref="DeepestNesting"/>. Default 100.</summary>
    public int MaxNesting { get; init; } = 100;

    /// <summary>The maximum number of operators, signs and ranges. 1 to <see cref="MostOperators"/>, which is the default.</summary>
    public int MaxOperators { get; init; } = MostOperators;

    /// <summary>The maximum number of tokens in PromQL. The length is meant for long strings; lists of labels cost more than linear time.</summary>
    internal int MaxTokens => Math.Max(64 << 10, MaxLength / 32);

    /// <summary>Checks every limit.</summary>
    /// <exception cref="ArgumentException">A limit is out of range; the message names it.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxLength, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxNesting, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxNesting, DeepestNesting);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxOperators, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxOperators, MostOperators);
    }
}
