using System.Text;
using Tsdb.Model.Matching.Expressions;

namespace Tsdb.Model.Matching;

/// <summary>A fully anchored regular expression for label values, with RE2 syntax and semantics and linear matching time. Immutable and thread-safe.</summary>
/// <remarks>
/// As in Prometheus, the dot matches newlines. Lookaround, backreferences, <c>\C</c> and Unicode scripts are rejected. Finite value lists and literals with
/// wildcards around them are matched without an automaton, so a list may have any length.
/// </remarks>
public sealed class RegexPattern
{
    private readonly ValueMatcher _matcher;
    private readonly byte[][]? _values;
    private readonly byte[] _prefix;

    private RegexPattern(string text, RegexNode node)
    {
        Text = text;
        var literals = new RegexLiterals(text);
        _values = literals.SetOf(node);
        _prefix = _values is [var first, ..] ? first[..first.AsSpan().CommonPrefixLength(_values[^1])] : RegexLiterals.PrefixOf(node);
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
            _matcher = ListMatcher.TryCreate(node, literals) ?? (ValueMatcher)new RegexAutomaton(RegexProgram.Compile(node));
        }
    }

    /// <summary>The expression as written.</summary>
    public string Text { get; }

    /// <summary>All matching values as UTF-8, sorted bytewise and distinct; null if there are more than about 1024 and the text does not list them.</summary>
    public IReadOnlyList<byte[]>? Values => _values;

    /// <summary>The literal prefix of all matching values, as UTF-8; empty if unknown.</summary>
    public ReadOnlySpan<byte> Prefix => _prefix;

    /// <summary>True if the pattern is known to match every value, including the empty string.</summary>
    public bool MatchesEverything { get; }

    /// <summary>The expression as UTF-8, which its matchers share.</summary>
    internal byte[] TextUtf8 => field ??= Encoding.UTF8.GetBytes(Text);

    /// <summary>Compiles an expression.</summary>
    /// <exception cref="ArgumentException">The expression is invalid; the message gives the reason and position.</exception>
    public static RegexPattern Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new RegexPattern(text, RegexAnchors.Strip(RegexParser.Parse(text)));
    }

    /// <summary>Returns true if the entire UTF-8 value matches. Allocates only when the automaton builds states.</summary>
    public bool IsMatch(ReadOnlySpan<byte> value) => _matcher.IsMatch(value);

    /// <summary>Like <see cref="IsMatch"/>, but can be canceled while the automaton builds states.</summary>
    internal bool IsMatchCancelable(ReadOnlySpan<byte> value, CancellationToken cancellationToken) => _matcher.IsMatch(value, cancellationToken);

    /// <summary>Returns the pattern that matches exactly the given values.</summary>
    internal static RegexPattern OneOf(IEnumerable<string> values)
    {
        var text = new StringBuilder();
        foreach (string value in values)
        {
            foreach (char c in value)
            {
                text.Append('\\', @"\.+*?()|[]{}^$".Contains(c, StringComparison.Ordinal) ? 1 : 0).Append(c);
            }

            text.Append('|');
        }

        // Unpaired surrogates are replaced, as in any label value.
        return Parse(text.Length == 0 ? @"[^\s\S]" : Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text.ToString(0, text.Length - 1))));
    }
}
