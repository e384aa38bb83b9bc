using Tsdb.Model.Matching;
using Tsdb.Model.Placement;

namespace Tsdb.Storage;

/// <summary>How long the samples of some series are kept, by their timestamps.</summary>
/// <param name="Matchers">The series: those that all of these match. At least one.</param>
/// <param name="Retention">How long; null for ever, otherwise 1 h to 200 years.</param>
public sealed record RetentionRule(IReadOnlyList<LabelMatcher> Matchers, TimeSpan? Retention)
{
    /// <summary>Whose series it is for; null, the default, for those of every tenant.</summary>
    public TenantId? Tenant { get; init; }
}
