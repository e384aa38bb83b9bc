using System.Numerics;
using Tsdb.Model.Placement;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Caching;

/// <summary>Identifies range queries that have the same value at each step they share.</summary>
/// <param name="Tenant">The tenant.</param>
/// <param name="Text">The query as written, since annotations refer to positions in it.</param>
/// <param name="StepMs">The distance between steps.</param>
/// <param name="PhaseMs">The time of any step, modulo the distance.</param>
/// <param name="LookbackMs">How far back an instant selector looks.</param>
/// <param name="SizeClass">The logarithm of the step count, so that a short and a long view of one query do not replace each other.</param>
internal readonly record struct CacheKey(TenantId Tenant, string Text, long StepMs, long PhaseMs, long LookbackMs, int SizeClass)
{
    /// <summary>The position of the subquery's expression in the text; null for the whole query.</summary>
    public TextSpan? Subquery { get; private init; }

    /// <summary>The scope, which the text does not show for the series that <c>info</c> reads.</summary>
    public ISeriesScope? Scope { get; private init; }

    /// <summary>The key of a subquery. It has no size class, so that a refresh finds the steps of the query's first evaluation.</summary>
    public static CacheKey Of(QueryContext subquery, TextSpan position) => Of(subquery) with { SizeClass = 0, Subquery = position };

    /// <summary>The key of a range query whose steps are whole milliseconds.</summary>
    public static CacheKey Of(QueryContext query)
    {
        StepGrid grid = query.QueryGrid;
        long phaseMs = grid.Start.Ms % grid.Step.Ms;
        phaseMs += phaseMs < 0 ? grid.Step.Ms : 0;
        return new CacheKey(query.Tenant, query.QueryText, grid.Step.Ms, phaseMs, query.LookbackMs, BitOperations.Log2((uint)grid.Count))
        {
            Scope = query.Scope,
        };
    }
}
