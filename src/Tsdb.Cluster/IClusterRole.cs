using Tsdb.Embedded;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster;

/// <summary>What a server does in its cluster, and who takes writes.</summary>
public interface IClusterRole : IAsyncDisposable
{
    /// <summary>Completes when the server has to start anew, from <see cref="PrepareAsync"/> on: its data have to be copied from another one.</summary>
    Task WhenOutdated { get; }

    /// <summary>The node that takes writes, if it is another one and passing them on is of use; null for this one.</summary>
    /// <exception cref="UnavailableException">This server takes none, and the message says who does; or nobody does at the moment.</exception>
    Uri? Primary { get; }

    /// <summary>Why a load balancer should send requests to another server, in a sentence; null when it should not.</summary>
    string? Trouble { get; }

    /// <summary>Why local data may lack acknowledged writes, in a sentence; null when it does not. Read for every query, so it must be cheap.</summary>
    string? StaleReason { get; }

    /// <summary>
    /// Finds out what this server is to do, and copies another one's data where that is needed. The node has started, and nobody has the data folder open.
    /// </summary>
    /// <returns>False for a server that holds no samples, and opens no data folder.</returns>
    /// <exception cref="TsdbException">The folder's data and the options contradict each other, or a file is damaged; the message says what to do.</exception>
    Task<bool> PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Lets others follow an open database, and lets it follow if it is to.</summary>
    void Begin(TimeSeriesDatabase database);

    /// <summary>Waits until the in-sync replicas have the primary's changes that are not in the WAL, such as database names.</summary>
    /// <exception cref="UnavailableException">They do not confirm in time, or this node is no longer the primary.</exception>
    Task ReplicateAsync(CancellationToken cancellationToken);
}
