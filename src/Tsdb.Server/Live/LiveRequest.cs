using Tsdb.Embedded;
using Tsdb.Query;

namespace Tsdb.Server.Live;

/// <summary>All that decides a live query's answers: watchers whose requests are equal share them.</summary>
/// <param name="Database">The database as the watcher's tenant sees it.</param>
/// <param name="Expression">The PromQL text.</param>
/// <param name="StepMs">The time between answers.</param>
/// <param name="Parameters">Limit, timeout and lookback.</param>
internal sealed record LiveRequest(TimeSeriesDatabase Database, string Expression, long StepMs, QueryParameters Parameters);
