using Tsdb.InfluxQL.Storage;
using Tsdb.Query;

namespace Tsdb.Embedded.Charts.Requests;

/// <summary>The data and the limits with which a chart is computed, on one thread. It holds the memory of its charts until it is disposed.</summary>
internal sealed class ChartContext(TimeSeriesDatabase database, QueryParameters parameters, CancellationToken stop) : IDisposable
{
    public TimeSeriesDatabase Database => database;

    /// <summary>Those of PromQL. Statements get the same memory, progress and helpers.</summary>
    public QueryParameters Parameters => parameters;

    public CancellationToken Stop => stop;

    public QueryEngineOptions Options => database.Options.Query;

    public MemoryAccount Memory { get; } = (parameters.Memory ?? database.Options.Query.Memory).Open(database.Options.Query.MaxBytesPerQuery);

    /// <summary>What <c>SHOW QUERIES</c> lists.</summary>
    public IRunningQueries? Running { get; init; }

    /// <summary>Lets the host throttle or stop a long loop.</summary>
    public void GiveWay()
    {
        stop.ThrowIfCancellationRequested();
        parameters.GiveWay?.Invoke(stop);
    }

    public void Dispose() => Memory.Dispose();
}
