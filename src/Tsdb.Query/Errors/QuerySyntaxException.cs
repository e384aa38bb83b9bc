using System.Text;
using Tsdb.Model.Errors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax;

/// <summary>The query is not valid PromQL or fails semantic analysis. The message is user-facing: <c>1:5: parse error: ...</c></summary>
public sealed class QuerySyntaxException : TsdbException
{
    /// <summary>Initializes the exception for a span of the query.</summary>
    /// <param name="query">The whole query text.</param>
    /// <param name="span">The offending span.</param>
    /// <param name="reason">The reason, without the position.</param>
    internal QuerySyntaxException(string query, TextSpan span, string reason)
        : base(Describe(query, span.Start, reason, out int line, out int column))
    {
        Span = span;
        Reason = reason;
        Line = line;
        Column = column;
    }

    /// <summary>The offending span of the query, in UTF-16 code units.</summary>
    internal TextSpan Span { get; }

    /// <summary>The reason, without the position.</summary>
    public string Reason { get; }

    /// <summary>The 1-based line of the error.</summary>
    public int Line { get; }

    /// <summary>The 1-based column of the error, in UTF-8 bytes.</summary>
    public int Column { get; }

    private static string Describe(string query, int start, string reason, out int line, out int column)
    {
        ReadOnlySpan<char> before = query.AsSpan(0, Math.Min(start, query.Length));
        line = before.Count('\n') + 1;
        column = Encoding.UTF8.GetByteCount(before[(before.LastIndexOf('\n') + 1)..]) + 1;
        return $"{line}:{column}: parse error: {reason}";
    }
}
