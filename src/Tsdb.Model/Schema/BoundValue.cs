namespace Tsdb.Model.Schema;

/// <summary>The value of a placeholder in InfluxQL, such as <c>$room</c>.</summary>
internal abstract record BoundValue;

internal sealed record BoundScalar(FieldValue Value) : BoundValue;

/// <summary>A duration as a query spells it, such as <c>5m</c>, with an optional minus sign.</summary>
internal sealed record BoundDuration(string Text) : BoundValue
{
    public static BoundDuration Of(long nanoseconds) => new(FormattableString.Invariant($"{nanoseconds}ns"));
}

/// <summary>A regular expression in RE2 syntax, without slashes.</summary>
internal sealed record BoundRegex(string Pattern) : BoundValue;

/// <summary>The operand of <c>IN</c>.</summary>
internal sealed record BoundList(IReadOnlyList<FieldValue> Items) : BoundValue;
