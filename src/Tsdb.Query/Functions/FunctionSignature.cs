using System.Collections.Immutable;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Analysis;

/// <summary>The argument and result kinds of a function.</summary>
/// <param name="Name">The function's name.</param>
/// <param name="Arguments">The argument kinds; the last one also applies to any further arguments.</param>
/// <param name="MinArguments">The minimum argument count.</param>
/// <param name="MaxArguments">The maximum argument count, or <see cref="Unlimited"/>.</param>
/// <param name="Returns">The kind of its result.</param>
internal sealed record FunctionSignature(
    string Name, ImmutableArray<ValueKind> Arguments, int MinArguments, int MaxArguments, ValueKind Returns)
{
    /// <summary>Stands for "no limit" in <see cref="MaxArguments"/>.</summary>
    public const int Unlimited = int.MaxValue;

    /// <summary>True when Prometheus calls the function experimental.</summary>
    public bool IsExperimental { get; init; }

    /// <summary>The kind the argument at <paramref name="index"/> must have.</summary>
    public ValueKind ArgumentKind(int index) => Arguments[Math.Min(index, Arguments.Length - 1)];
}
