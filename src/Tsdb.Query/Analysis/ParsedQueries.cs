using System.Collections.Concurrent;
using Tsdb.Model.Placement;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Analysis;

/// <summary>Parses and checks queries, and caches recent syntax trees because dashboards repeat the same queries. Thread-safe.</summary>
/// <remarks>
/// A lock-free, two-generation cache. When the younger generation is full it replaces the older one, whose entries are evicted. A hit in the older generation
/// is copied to the younger, so frequent queries stay cached.
/// </remarks>
internal sealed class ParsedQueries
{
    private const int MaxCachedLength = 4 << 10; // longer queries are rarely repeated, and their trees are large

    private readonly QueryFeatures? _features; // null if only the syntax is checked
    private readonly SyntaxLimits _limits;
    private readonly int _capacity;
    private volatile Generations _generations = new([], []);

    /// <summary>Creates an empty cache.</summary>
    /// <param name="features">The enabled language features.</param>
    /// <param name="limits">The query size limits; null for the defaults.</param>
    /// <param name="capacity">The maximum number of queries per generation; the cache holds up to twice as many. At least 1.</param>
    public ParsedQueries(QueryFeatures features, SyntaxLimits? limits = null, int capacity = 512)
    {
        ArgumentNullException.ThrowIfNull(features);
        ArgumentOutOfRangeException.ThrowIfLessThan(capacity, 1);
        _features = features;
        _limits = limits ?? SyntaxLimits.Default;
        _capacity = capacity;
    }

    /// <summary>Creates an empty cache that only parses, for selectors that a query may not consist of.</summary>
    internal ParsedQueries() => (_limits, _capacity) = (SyntaxLimits.Default, 512);

    /// <summary>The number of cached queries.</summary>
    internal int Count => _generations.Younger.Count + _generations.Older.Count;

    /// <summary>Returns the checked syntax tree of a query.</summary>
    /// <exception cref="QuerySyntaxException">The query fails parsing or analysis.</exception>
    public Expression Get(string query) => Get(query, TenantId.Default);

    /// <summary>Caches per tenant, because response times would otherwise reveal another tenant's queries.</summary>
    internal Expression Get(string query, TenantId tenant, CancellationToken stop = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        Generations generations = _generations;
        if (generations.Younger.TryGetValue((tenant, query), out Expression? expression))
            return expression;
        if (!generations.Older.TryGetValue((tenant, query), out expression))
        {
            expression = PromQlParser.ParseUntil(query, _limits, stop);
            if (_features is not null)
                QueryAnalyzer.Check(query, expression, _features);
        }

        if (query.Length <= MaxCachedLength)
            Cache(generations, (tenant, query), expression);
        return expression;
    }

    private void Cache(Generations generations, (TenantId, string) query, Expression expression)
    {
        if (generations.Younger.Count >= _capacity)
        {
            // If several threads rotate concurrently, the last one wins and the others only lose an entry.
            generations = new Generations([], generations.Younger);
            _generations = generations;
        }

        generations.Younger.TryAdd(query, expression);
    }

    private sealed record Generations(ConcurrentDictionary<(TenantId, string), Expression> Younger, ConcurrentDictionary<(TenantId, string), Expression> Older);
}
