using Tsdb.Model.Matching;

namespace Tsdb.Query.Evaluation;

/// <summary>The part of a tenant's series that a query may read. Equal scopes select the same series. Thread-safe.</summary>
internal interface ISeriesScope
{
    /// <summary>Returns the matchers that select the series of a selector within the scope.</summary>
    IEnumerable<LabelMatcher> Restrict(IReadOnlyList<LabelMatcher> matchers);
}
