using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Tree;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Query;

/// <summary>Learns which series are asked for. Safe for concurrent use.</summary>
internal interface IReadRecorder
{
    private static readonly LabelMatcher[] DefaultInfo = [new(MatchType.Equal, LabelNames.MetricName, "target_info")];

    /// <summary>Records a selector whose samples are read.</summary>
    void Record(TenantId tenant, IReadOnlyList<LabelMatcher> matchers);

    /// <summary>Records the selectors of a query. They come from its text, because a cached or distributed evaluation may select nothing here.</summary>
    sealed void Record(TenantId tenant, Expression query)
    {
        foreach (Expression node in TreeWalk.SelfAndDescendants(query))
        {
            if (node is VectorSelector selector)
            {
                Record(tenant, selector.Matchers);
            }
            else if (node is Call { Function: "info" })
            {
                Record(tenant, DefaultInfo);
            }
        }
    }
}
