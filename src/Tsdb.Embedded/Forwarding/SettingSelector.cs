using Tsdb.Model.Matching;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Parses the series selector of a setting.</summary>
internal static class SettingSelector
{
    /// <exception cref="FormatException">The text is not a series selector.</exception>
    public static IReadOnlyList<LabelMatcher> Parse(string text)
    {
        try
        {
            return PromQlParser.Parse(text) is VectorSelector { Offset: null, At: null, Edges: RangeEdges.Plain, Matchers.Length: > 0 } selector
                ? selector.Matchers
                : throw new FormatException($"\"{text}\" is not a series selector with at least one matcher");
        }
        catch (QuerySyntaxException error)
        {
            throw new FormatException(error.Message, error);
        }
    }
}
