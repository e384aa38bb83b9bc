using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Groups;

/// <summary>Admits this node's part of a query over shard groups, and runs it: outside the thread pool, unless it was quick last time.</summary>
/// <param name="tenant">The tenant.</param>
/// <param name="text">Describes it to administrators.</param>
/// <param name="shape">A hash of what determines its cost; null if it must never run inline.</param>
/// <param name="work">Gets the <see cref="Query.QueryParameters.GiveWay"/> that ends an inline run, after which it is called again.</param>
/// <param name="sendPage">Sends a result, and returns true to run the work again, for the next page; null to run it once.</param>
/// <param name="cancellationToken">Cancels it.</param>
internal delegate Task<object> RunQueryPart(
    TenantId tenant, string text, int? shape, Func<Action<CancellationToken>?, CancellationToken, object> work, Func<object, Task<bool>>? sendPage,
    CancellationToken cancellationToken);
