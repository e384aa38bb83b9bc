using Tsdb.Model.Errors;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Groups;

/// <summary>The state records of virtual shard 0, which the home primary changes and every data node can read. Thread-safe.</summary>
internal interface IHomeState
{
    /// <summary>Returns a value that stays equal while only <see cref="WriteAsync"/> changes the records of a kind.</summary>
    object GenerationOf(StateKind kind);

    /// <exception cref="UnavailableException">The database or the home group is unavailable.</exception>
    Task<StateRecord[]> ReadAsync(StateKind kind, CancellationToken cancellationToken);

    /// <inheritdoc cref="StateLog.Write"/>
    Task WriteAsync(string tenant, StateKind kind, StateRecord[] records, CancellationToken cancellationToken);

    /// <inheritdoc cref="StateLog.SaveAsync"/>
    Task SaveAsync(StateKind kind, CancellationToken cancellationToken);
}
