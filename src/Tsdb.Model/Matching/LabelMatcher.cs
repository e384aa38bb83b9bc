using System.Text;

namespace Tsdb.Model.Matching;

/// <summary>One condition on one label of a series. Immutable and safe to share between threads.</summary>
/// <remarks>A series without the label is matched as if its value were empty, so <c>{env=""}</c> and <c>{env!="prod"}</c> match it.</remarks>
public sealed class LabelMatcher
{
    private readonly byte[] _valueUtf8;

    /// <summary>Creates a matcher.</summary>
    /// <param name="type">How to compare.</param>
    /// <param name="name">The label name. An invalid name, such as the empty string, is treated as a missing label.</param>
    /// <param name="value">The value or the regular expression (RE2 syntax, matched against the whole value).</param>
    /// <exception cref="ArgumentException">The regular expression is invalid; the message gives the position.</exception>
    public LabelMatcher(MatchType type, string name, string value)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(value);
        Type = type;
        Name = name;
        Value = value;
        NameUtf8 = Encoding.UTF8.GetBytes(name);
        _valueUtf8 = Encoding.UTF8.GetBytes(value);
        Pattern = type is MatchType.Matches or MatchType.NotMatches ? RegexPattern.Parse(value) : null;
    }

    /// <summary>Creates a matcher of type <see cref="MatchType.Matches"/> or <see cref="MatchType.NotMatches"/> without compiling its pattern again.</summary>
    internal LabelMatcher(MatchType type, string name, RegexPattern pattern)
    {
        (Type, Value, _valueUtf8, Pattern) = (type, pattern.Text, pattern.TextUtf8, pattern);
        Name = name;
        NameUtf8 = Encoding.UTF8.GetBytes(name);
    }

    private LabelMatcher(LabelMatcher other, string name)
    {
        (Type, Value, _valueUtf8, Pattern) = (other.Type, other.Value, other._valueUtf8, other.Pattern);
        Name = name;
        NameUtf8 = Encoding.UTF8.GetBytes(name);
    }

    /// <summary>How the value is compared.</summary>
    public MatchType Type { get; }

    /// <summary>The label's name.</summary>
    public string Name { get; }

    /// <summary>The value or the regular expression, as written.</summary>
    public string Value { get; }

    /// <summary>The label's name as UTF-8.</summary>
    internal ReadOnlyMemory<byte> NameUtf8 { get; }

    /// <summary>The value as UTF-8.</summary>
    internal ReadOnlyMemory<byte> ValueUtf8 => _valueUtf8;

    /// <summary>The compiled regular expression of <see cref="MatchType.Matches"/> and <see cref="MatchType.NotMatches"/>; null otherwise.</summary>
    internal RegexPattern? Pattern { get; }

    /// <summary>True when a series that lacks the label matches.</summary>
    internal bool MatchesEmpty => Matches([]);

    /// <summary>Returns a matcher of exactly the given values, however many. Without values it matches nothing.</summary>
    internal static LabelMatcher OneOf(string name, IEnumerable<string> values) => values.ToArray() switch
    {
        [var only] => new LabelMatcher(MatchType.Equal, name, only),
        var all => new LabelMatcher(MatchType.Matches, name, RegexPattern.OneOf(all)),
    };

    /// <summary>The negation of <see cref="OneOf"/>, for at least one value.</summary>
    internal static LabelMatcher NoneOf(string name, IEnumerable<string> values) => new(MatchType.NotMatches, name, RegexPattern.OneOf([.. values]));

    /// <summary>Returns true if a label value matches. Pass an empty span for a missing label.</summary>
    internal bool Matches(ReadOnlySpan<byte> value) => Type switch
    {
        MatchType.Equal => value.SequenceEqual(_valueUtf8),
        MatchType.NotEqual => !value.SequenceEqual(_valueUtf8),
        MatchType.Matches => Pattern!.IsMatch(value),
        _ => !Pattern!.IsMatch(value),
    };

    /// <summary>The same condition on another label; a regular expression is not compiled again.</summary>
    internal LabelMatcher WithName(string name) => new(this, name);

    /// <summary>Formats the matcher in PromQL syntax.</summary>
    public override string ToString()
    {
        string symbol = Type switch { MatchType.Equal => "=", MatchType.NotEqual => "!=", MatchType.Matches => "=~", _ => "!~" };
        string escaped = Value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"{Name}{symbol}\"{escaped.Replace("\n", "\\n", StringComparison.Ordinal)}\"";
    }
}
