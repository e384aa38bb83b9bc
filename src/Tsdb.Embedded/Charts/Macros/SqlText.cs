using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Embedded.Charts.Macros;

/// <summary>A query in SQL whose tokens are being replaced. It tracks their origin, so that an error points at what the user wrote.</summary>
/// <remarks>An index counts the tokens without spaces and comments.</remarks>
internal sealed class SqlText
{
    private readonly string _query;
    private readonly Substitution _limit;
    private readonly TextToken[] _all;
    private readonly string[] _texts; // of all tokens
    private readonly int[] _significant;
    private readonly int[] _openings; // for each index, that of the innermost parenthesis around it; -1 for none
    private readonly Dictionary<FieldValue, string> _names = [];
    private readonly Dictionary<string, BoundValue> _parameters = [];

    public SqlText(string query, Substitution limit)
    {
        (_query, _limit, _all) = (query, limit, TextToken.OfSql(query));
        _texts = Array.ConvertAll(_all, token => token.Text);
        _significant = [.. Enumerable.Range(0, _all.Length).Where(at => _all[at].IsSignificant)];
        _openings = new int[Count];
        for ((int index, int open) = (0, -1); index < Count; index++)
        {
            _openings[index] = open;
            open = WordAt(index) switch { "(" => index, ")" when open >= 0 => _openings[open], _ => open };
        }
    }

    public int Count => _significant.Length;

    public string Text => string.Concat(_texts);

    /// <summary>True once a macro or a variable has referred to the time range.</summary>
    public bool UsesRange { get; set; }

    public TextToken this[int index] => _all[_significant[index]];

    public BoundValue? ValueOf(string name) => _parameters.GetValueOrDefault(name);

    /// <summary>Returns an original token in lower case; empty beyond the ends.</summary>
    public string WordAt(int index) => index >= 0 && index < Count ? this[index].Text.ToLowerInvariant() : "";

    /// <summary>Returns the word before the innermost parenthesis around a token.</summary>
    public string EnclosingCall(int index) => WordAt(_openings[index] - 1);

    /// <summary>Returns the present text of some tokens, without comments.</summary>
    public string TextOf(int first, int last) => string.Concat(
        Enumerable.Range(_significant[first], _significant[last] - _significant[first] + 1).Select(at => _all[at].Kind == TextKind.Comment ? " " : _texts[at]));

    public void Replace(int first, int last, string text)
    {
        for (int index = first; index <= last; index++)
        {
            _texts[_significant[index]] = index == first ? _limit.Counted(text) : "";
        }
    }

    /// <summary>Returns the placeholder of a value. No value becomes part of the text.</summary>
    public string Bind(FieldValue value, string? name = null)
    {
        if (name is null && !_names.TryGetValue(value, out name))
        {
            name = _names[value] = $"p{MacroValues.Count(_names.Count + 1)}";
        }

        _parameters[name] = new BoundScalar(value);
        return $"${name}";
    }

    public string Bind(string value) => Bind(FieldValue.From(value));

    public QuerySyntaxException ErrorAt(int index, string reason) => new(_query, new TextSpan(this[index].From, this[index].From), reason);

    /// <summary>Translates an error about <see cref="Text"/> to the original query.</summary>
    public QuerySyntaxException Locate(QuerySyntaxException error)
    {
        (int rest, int at) = (error.Span.Start, 0);
        for (; at < _all.Length && rest >= _texts[at].Length; at++)
        {
            rest -= _texts[at].Length;
        }

        int from = _query.Length;
        if (at < _all.Length)
        {
            bool isUnchanged = _texts[at] == _all[at].Text;
            from = _all[at].From + (isUnchanged ? rest : 0);
        }

        return new QuerySyntaxException(_query, new TextSpan(from, from), error.Reason) { ErrorCode = error.ErrorCode };
    }
}
