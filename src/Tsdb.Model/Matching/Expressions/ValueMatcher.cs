namespace Tsdb.Model.Matching.Expressions;

/// <summary>Matches whole values using the cheapest strategy for an expression. Safe for concurrent use.</summary>
internal abstract class ValueMatcher
{
    /// <summary>Returns true if a UTF-8 value matches.</summary>
    public abstract bool IsMatch(ReadOnlySpan<byte> value);

    /// <summary>For a value that may be so long that matching must be cancelable.</summary>
    public virtual bool IsMatch(ReadOnlySpan<byte> value, CancellationToken cancellationToken) => IsMatch(value);
}
