using Tsdb.Embedded;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster;

/// <summary>A server's replication role, and the routing of its writes.</summary>
public interface IClusterRole : IAsyncDisposable
{
    /// <summary>Completes when the server must restart from <see cref="PrepareAsync"/>, for example to run a full resync.</summary>
    Task WhenRestartNeeded { get; }

    /// <summary>The primary to forward writes to; null if this node accepts them.</summary>
    /// <exception cref="UnavailableException">This node can neither accept nor forward writes. The message gives the reason, or names the primary.</exception>
    Uri? Primary { get; }

    /// <summary>True if this node is the only primary, or that of the home group.</summary>
    bool IsHomePrimary
    {
        get
        {
            try
            {
                return Primary is null;
            }
            catch (UnavailableException)
            {
                return false;
            }
        }
    }

    /// <summary>Why this node is not ready, in a sentence; null if it is ready.</summary>
    string? NotReadyReason { get; }

    /// <summary>Why local data may lack acknowledged writes, in a sentence; null when it does not. Read for every query, so it must be cheap.</summary>
    string? StaleReason { get; }

    /// <summary>
    /// Determines this node's role, and runs a full resync if needed. Call it after the node has started, while the data directory is closed.
    /// </summary>
    /// <returns>False if this node stores no samples and opens no database.</returns>
    /// <exception cref="TsdbException">The data directory conflicts with the options, or a file is corrupt. The message gives the remedy.</exception>
    Task<bool> PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Starts replication from or to the open database.</summary>
    void Start(TimeSeriesDatabase database);

    /// <summary>Completes when the in-sync replicas have confirmed that this node is still their primary; at once without automatic failover.</summary>
    /// <exception cref="UnavailableException">It is not.</exception>
    Task ConfirmPrimaryAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
