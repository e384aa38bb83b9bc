using Tsdb.Storage;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>What <see cref="SentDatabases"/> needs from the server.</summary>
/// <param name="Named">The values of <c>RemoteWrite:Database</c>.</param>
/// <param name="DataOf">Returns a tenant's data in all shard groups.</param>
/// <param name="ReadHomeStateAsync">Returns the state records of the home group.</param>
/// <param name="IsHomePrimary">Returns true while this node may change those.</param>
/// <param name="HasOlderSender">Returns true if another node runs the same configuration with a release that sends every database.</param>
internal sealed record DatabaseSources(
    IReadOnlyCollection<string> Named, Func<TenantStore, ITenantData> DataOf, Func<StateKind, CancellationToken, Task<StateRecord[]>> ReadHomeStateAsync,
    Func<bool> IsHomePrimary, Func<bool> HasOlderSender);
