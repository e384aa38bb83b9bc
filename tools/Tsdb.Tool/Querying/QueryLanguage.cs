using System.Text.RegularExpressions;
using Tsdb.Query.Syntax;

namespace Tsdb.Tool.Querying;

/// <summary>Tells InfluxQL from PromQL.</summary>
internal static partial class QueryLanguage
{
    /// <summary>Returns true if a query starts with a keyword of InfluxQL and is not valid PromQL, where such a word can be a metric name.</summary>
    public static bool IsInfluxQL(string query)
    {
        if (!FirstKeyword().IsMatch(query))
        {
            return false;
        }

        try
        {
            PromQlParser.Parse(query);
            return false;
        }
        catch (QuerySyntaxException)
        {
            return true;
        }
    }

    [GeneratedRegex(
        @"^(?>\s|--[^\n]*|/\*.*?\*/)*(select|show|create|alter|drop|delete|kill|explain|grant|revoke|set)[\s*]",
        RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex FirstKeyword();
}
