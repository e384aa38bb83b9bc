using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Groups;

/// <summary>Admits this node's part of a query over shard groups, and runs it outside the thread pool. The text describes it to administrators.</summary>
internal delegate Task<object> RunQueryPart(TenantId tenant, string text, Func<CancellationToken, object> work, CancellationToken cancellationToken);
