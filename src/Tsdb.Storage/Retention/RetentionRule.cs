using Tsdb.Model.Matching;
using Tsdb.Model.Placement;

namespace Tsdb.Storage;

/// <summary>The retention period for a set of series, measured by sample timestamps.</summary>
/// <param name="Matchers">Selects the series that match all matchers. At least one is required.</param>
/// <param name="Retention">The period, from 1 h to 200 years; null for unlimited.</param>
public sealed record RetentionRule(IReadOnlyList<LabelMatcher> Matchers, TimeSpan? Retention)
{
    /// <summary>The tenant that the rule applies to; null, the default, for all tenants.</summary>
    public TenantId? Tenant { get; init; }
}
