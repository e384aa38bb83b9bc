using Tsdb.Model.Matching.Expressions;

namespace Tsdb.Model.Matching;

/// <summary>A fully anchored regular expression for label values, with RE2 syntax and semantics and linear matching time. Immutable and thread-safe.</summary>
/// <remarks>
/// As in Prometheus, the dot matches newlines. Lookaround, backreferences, <c>\C</c> and Unicode scripts are rejected. Finite value lists and literals with
/// wildcards around them are matched without an automaton.
/// </remarks>
public sealed class RegexPattern
{
    private readonly ValueMatcher _matcher;
    private readonly byte[][]? _values;
    private readonly byte[] _prefix;

    private RegexPattern(string text, RegexNode node)
    {
        Text = text;
        _values = RegexLiterals.SetOf(node);
        _prefix = RegexLiterals.PrefixOf(node);
        if (_values is not null)
        {
            _matcher = new SetMatcher(_values);
        }
        else if (AffixMatcher.TryCreate(node) is { } affix)
        {
            _matcher = affix;
            MatchesEverything = affix.MatchesEverything;
        }
        else
        {
            _matcher = new RegexAutomaton(RegexProgram.Compile(node));
        }
    }

    /// <summary>The expression as written.</summary>
    public string Text { get; }

    /// <summary>All matching values as UTF-8, sorted bytewise and distinct; null if there are more than 1024.</summary>
    public IReadOnlyList<byte[]>? Values => _values;

    /// <summary>The literal prefix of all matching values, as UTF-8; empty if unknown.</summary>
    public ReadOnlySpan<byte> Prefix => _prefix;

    /// <summary>True if the pattern is known to match every value, including the empty string.</summary>
    public bool MatchesEverything { get; }

    /// <summary>Compiles an expression.</summary>
    /// <exception cref="ArgumentException">The expression is invalid; the message gives the reason and position.</exception>
    public static RegexPattern Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new RegexPattern(text, RegexAnchors.Strip(RegexParser.Parse(text)));
    }

    /// <summary>Returns true if the entire UTF-8 value matches. Allocates only when the automaton builds states.</summary>
    public bool IsMatch(ReadOnlySpan<byte> value) => _matcher.IsMatch(value);
}
