namespace Tsdb.Model.Schema;

/// <summary>The value of a placeholder in InfluxQL, such as <c>$room</c>.</summary>
internal abstract record BoundValue;

internal sealed record BoundScalar(FieldValue Value) : BoundValue
{
    /// <summary>Returns the name of the parameter that has a single-precision number as 0.4.0 stored it: 21.100000381469727 for 21.1.</summary>
    /// <remarks>It is a parameter of its own, so that older servers ignore it.</remarks>
    public static string WidenedName(string name) => $"{name}:widened";

    /// <summary>Returns the name of the parameter whose presence says that a text, or each of a list, is a time. Older servers ignore it too.</summary>
    public static string TimeMarkerName(string name) => $"{name}:time";
}

/// <summary>A duration as a query spells it, such as <c>5m</c>, with an optional minus sign.</summary>
internal sealed record BoundDuration(string Text) : BoundValue
{
    public static BoundDuration Of(long nanoseconds) => new(FormattableString.Invariant($"{nanoseconds}ns"));
}

/// <summary>A regular expression in RE2 syntax, without slashes.</summary>
internal sealed record BoundRegex(string Pattern) : BoundValue;

/// <summary>The operand of <c>IN</c>.</summary>
internal sealed record BoundList(IReadOnlyList<FieldValue> Items) : BoundValue;
