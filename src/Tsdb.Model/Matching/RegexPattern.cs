using System.Buffers;
using System.Text;
using Tsdb.Model.Matching.Expressions;

namespace Tsdb.Model.Matching;

/// <summary>A fully anchored regular expression for label values, with RE2 syntax and semantics and linear matching time. Immutable and thread-safe.</summary>
/// <remarks>
/// As in Prometheus, the dot matches newlines. Lookaround, backreferences, <c>\C</c> and Unicode scripts are rejected. Finite value lists and literals with
/// wildcards around them are matched without an automaton, so a list may have any length.
/// </remarks>
internal sealed class RegexPattern
{
    private static readonly SearchValues<char> Special = SearchValues.Create(@"\.+*?()|[]{}^$");

    private readonly ValueMatcher _matcher;
    private readonly byte[][]? _values;
    private readonly byte[] _prefix;

    private RegexPattern(string text, RegexNode node)
    {
        Text = text;
        var literals = new RegexLiterals(text);
        _values = literals.SetOf(node);
        _prefix = _values is [_, ..] ? PrefixOf(_values) : RegexLiterals.PrefixOf(node);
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

    private RegexPattern(string text, byte[][] sorted) => (Text, _values, _prefix, _matcher) = (text, sorted, PrefixOf(sorted), new SetMatcher(sorted));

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

    /// <summary>Returns bytes that every matching value contains; none if they are unknown. It parses the expression again.</summary>
    internal byte[] FindInfix() => RegexLiterals.InfixOf(RegexAnchors.Strip(RegexParser.Parse(Text)));

    /// <summary>Returns the pattern that matches exactly the given values.</summary>
    internal static RegexPattern OneOf(IEnumerable<string> values)
    {
        // Unpaired surrogates are replaced, as in any label value.
        string[] valid = [.. values.Select(value => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(value)))];
        if (valid is [])
        {
            return Parse(@"[^\s\S]");
        }

        // A table names each of its fields in every query, and parsing hundreds of them would take longer than a short read.
        byte[][] sorted = [.. valid.Distinct().Select(Encoding.UTF8.GetBytes)];
        Array.Sort(sorted, static (left, right) => left.AsSpan().SequenceCompareTo(right));
        return new RegexPattern(string.Join('|', valid.Select(Escape)), sorted);
    }

    private static string Escape(string value) =>
        value.AsSpan().ContainsAny(Special) ? string.Concat(value.Select(c => Special.Contains(c) ? $"\\{c}" : $"{c}")) : value;

    private static byte[] PrefixOf(byte[][] sorted) => sorted[0][..sorted[0].AsSpan().CommonPrefixLength(sorted[^1])];
}
