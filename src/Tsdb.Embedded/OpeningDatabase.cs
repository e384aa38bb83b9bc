using Tsdb.Query;
using Tsdb.Storage;

namespace Tsdb.Embedded;

/// <summary>The components available during recovery, which serve queries from existing blocks. Thread-safe.</summary>
internal sealed class OpeningDatabase(TimeSeriesDatabaseOptions options)
{
    /// <summary>Recovery progress.</summary>
    public RecoveryView View { get; } = new();

    public QueryEngine Queries => field ??= new QueryEngine(View.Series, options.Query, options.TimeProvider);
}
