using System.Collections.Concurrent;
using Tsdb.Model.Placement;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Analysis;

/// <summary>Parses and checks queries, and remembers the trees of recent ones: dashboards send the same texts again and again. Thread-safe.</summary>
/// <remarks>
/// Two generations bound the memory without a lock: when the younger is full it becomes the older, and what was only in the older is
/// forgotten. A query found in the older moves to the younger, so what is asked often stays.
/// </remarks>
public sealed class ParsedQueries
{
    private const int MaxRememberedLength = 4 << 10; // longer queries are rarely repeated, and their trees are large

    private readonly QueryFeatures _features;
    private readonly SyntaxLimits _limits;
    private readonly int _capacity;
    private volatile Generations _generations = new([], []);

    /// <summary>Creates an empty memory.</summary>
    /// <param name="features">Which parts of the language are on.</param>
    /// <param name="limits">How large a query may be; null for the defaults.</param>
    /// <param name="capacity">Most queries in a generation; up to twice as many are remembered. At least 1.</param>
    public ParsedQueries(QueryFeatures features, SyntaxLimits? limits = null, int capacity = 512)
    {
        ArgumentNullException.ThrowIfNull(features);
        ArgumentOutOfRangeException.ThrowIfLessThan(capacity, 1);
        _features = features;
        _limits = limits ?? SyntaxLimits.Default;
        _capacity = capacity;
    }

    /// <summary>The number of queries remembered.</summary>
    internal int Count => _generations.Younger.Count + _generations.Older.Count;

    /// <summary>The tree of a query that parses and can be evaluated.</summary>
    /// <exception cref="QuerySyntaxException">It does not, or it cannot.</exception>
    public Expression Get(string query) => Get(query, TenantId.Default);

    /// <summary>As the other overload. Tenants share no trees, or the time of an answer would tell what another has asked.</summary>
    internal Expression Get(string query, TenantId tenant)
    {
        ArgumentNullException.ThrowIfNull(query);
        Generations generations = _generations;
        if (generations.Younger.TryGetValue((tenant, query), out Expression? expression))
            return expression;
        if (!generations.Older.TryGetValue((tenant, query), out expression))
        {
            expression = PromQlParser.Parse(query, _limits);
            QueryAnalyzer.Check(query, expression, _features);
        }

        if (query.Length <= MaxRememberedLength)
            Remember(generations, (tenant, query), expression);
        return expression;
    }

    private void Remember(Generations generations, (TenantId, string) query, Expression expression)
    {
        if (generations.Younger.Count >= _capacity)
        {
            // When several threads find it full, the last one's generation stays; the others lose an entry, no more.
            generations = new Generations([], generations.Younger);
            _generations = generations;
        }

        generations.Younger.TryAdd(query, expression);
    }

    private sealed record Generations(ConcurrentDictionary<(TenantId, string), Expression> Younger, ConcurrentDictionary<(TenantId, string), Expression> Older);
}
