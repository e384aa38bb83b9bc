using Tsdb.Model.Matching;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>Applies a request's optional <see cref="DatabaseScope"/> to its selectors.</summary>
internal static class ScopedSelectors
{
    /// <summary>Restricts each selector. Without a scope, they stay as they are.</summary>
    public static IReadOnlyList<IReadOnlyList<LabelMatcher>> Within(this IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, DatabaseScope? scope) =>
        scope is null ? selectors : [.. selectors.Select(matchers => scope.Restrict(matchers).ToArray())];
}
