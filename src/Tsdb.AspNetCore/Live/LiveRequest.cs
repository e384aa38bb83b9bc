using Tsdb.Embedded;
using Tsdb.Query;

namespace Tsdb.AspNetCore.Live;

/// <summary>The key of a live query: watchers with equal requests share results.</summary>
/// <param name="Database">The database of the watcher's tenant.</param>
/// <param name="Expression">The PromQL text.</param>
/// <param name="StepMs">The time between evaluations.</param>
/// <param name="Parameters">Limit, timeout, lookback and scope.</param>
internal sealed record LiveRequest(TimeSeriesDatabase Database, string Expression, long StepMs, QueryParameters Parameters);
