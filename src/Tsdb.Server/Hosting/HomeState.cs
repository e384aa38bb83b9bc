using Tsdb.Model.Errors;
using Tsdb.Server.Clustering;
using Tsdb.Server.Tenants;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;

namespace Tsdb.Server.Hosting;

/// <inheritdoc cref="IHomeState"/>
internal sealed class HomeState(DatabaseHost host, IClusterHost cluster, TenantTable tenants) : IHomeState
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<StateKind, long> _ownChanges = []; // guarded by the state's lock

    private StateLog State => host.Database.Storage.Stored.State;

    private bool IsElsewhere => cluster is { IsSharded: true, AcceptsWrites: false };

    /// <inheritdoc/>
    public object GenerationOf(StateKind kind) => (IsElsewhere, State.Read(kind, table => table.Version - _ownChanges.GetValueOrDefault(kind)));

    /// <summary>Returns the <see cref="StateTable.Hash"/> of a kind; null if another node has the records.</summary>
    public UInt128? HashOf(StateKind kind) => IsElsewhere ? null : State.Read(kind, table => table.Hash);

    /// <inheritdoc/>
    public Task<StateRecord[]> ReadAsync(StateKind kind, CancellationToken cancellationToken) =>
        IsElsewhere ? cluster.ReadHomeStateAsync(kind, cancellationToken) : Task.FromResult(State.List(kind));

    /// <inheritdoc/>
    public Task WriteAsync(string tenant, StateKind kind, StateRecord[] records, CancellationToken cancellationToken)
    {
        lock (State.Gate) // so that the cleanup after a move or a tenant's deletion finds the records
        {
            ThrowIfElsewhere();
            long before = State.TableOf(kind).Version;
            State.Write(tenants.Find(tenant) is null ? throw new UnavailableException("The tenant was deleted.", RetryAfter) : records);
            _ownChanges[kind] = _ownChanges.GetValueOrDefault(kind) + State.TableOf(kind).Version - before;
        }

        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task SaveAsync(StateKind kind, CancellationToken cancellationToken)
    {
        await State.SaveAsync(kind, cancellationToken);
        ThrowIfElsewhere(); // a move takes only the records before its fence
    }

    private void ThrowIfElsewhere()
    {
        if (IsElsewhere)
        {
            throw new UnavailableException("Another node has taken over as the home primary, and may lack this change.", RetryAfter) { IsFailover = true };
        }
    }
}
