using Tsdb.InfluxQL.Syntax.Grammar;
using Tsdb.InfluxQL.Syntax.Lexing;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;

namespace Tsdb.InfluxQL.Syntax;

/// <summary>Parses InfluxQL.</summary>
internal static class InfluxParser
{
    private static readonly SyntaxLimits Widest = new() { MaxLength = int.MaxValue, MaxNesting = SyntaxLimits.DeepestNesting };

    /// <exception cref="QuerySyntaxException">The text is invalid or exceeds a limit.</exception>
    public static List<Statement> Parse(string text, Func<string, BoundValue?>? parameters, SyntaxLimits limits, CancellationToken stop = default)
    {
        List<Statement> statements = ParseAll(text, parameters, limits, stop);
        foreach (CreateContinuousQueryStatement query in statements.OfType<CreateContinuousQueryStatement>())
        {
            _ = ParseAll(query.Text, parameters: null, Widest, stop); // rejects bound parameters, which are not stored
        }

        return statements;
    }

    /// <summary>Parses a continuous query, regardless of the limits that are now configured.</summary>
    public static CreateContinuousQueryStatement ParseStored(string text) =>
        (CreateContinuousQueryStatement)ParseAll(text, parameters: null, Widest, CancellationToken.None)[0];

    private static List<Statement> ParseAll(string text, Func<string, BoundValue?>? parameters, SyntaxLimits limits, CancellationToken stop) =>
        Requests.ParseAll(new TokenInput(new Lexer(text, parameters, limits).Read(stop), limits, stop));
}
