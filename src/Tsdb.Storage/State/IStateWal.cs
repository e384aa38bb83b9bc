namespace Tsdb.Storage.State;

/// <summary>The WAL that holds the state records. Thread-safe.</summary>
internal interface IStateWal
{
    /// <summary>Changes when other replicas must acknowledge the writes.</summary>
    object? Term { get; }

    /// <summary>Appends a batch, and returns the position after it.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The WAL is not writable; or the batch is this node's own, and it accepts no writes.</exception>
    long AppendState(byte[] batch, StateOrigin origin);

    /// <summary>Completes when a position is on this node's disk and, if asked, on those of its in-sync replicas.</summary>
    Task WaitForStateAsync(long position, bool onReplicas, CancellationToken cancellationToken);
}
