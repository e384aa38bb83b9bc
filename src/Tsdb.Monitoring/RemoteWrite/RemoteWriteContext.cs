using Microsoft.Extensions.Logging;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Sources;
using Tsdb.Storage;
using Tsdb.Storage.Postings;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>What all endpoints share.</summary>
/// <param name="Services">The services.</param>
/// <param name="Storage">The local engine.</param>
/// <param name="Tenant">The tenant whose series are sent.</param>
/// <param name="IsPrimary">Returns true while this node sends.</param>
/// <param name="OwnedShards">Returns the virtual shards of this node; null for all.</param>
/// <param name="Databases">The databases whose tables are sent.</param>
internal sealed record RemoteWriteContext(
    MonitoringServices Services, StorageEngine Storage, SeriesNamespace Tenant, Func<bool> IsPrimary, Func<ShardSet?> OwnedShards, SentDatabases Databases)
{
    public ILogger Logger { get; } = Services.Logging.CreateLogger("Tsdb.Monitoring.RemoteWrite");

    public TimeProvider Time => Services.Time;

    public long NowNs => Timestamps.FromDateTimeOffset(Time.GetUtcNow());

    /// <summary>Returns true if stored labels belong to the tenant, in either of its namespaces.</summary>
    public bool IsTenants(ReadOnlySpan<byte> stored) => SeriesNamespace.OwnerOf(stored) == Tenant.Tenant;

    /// <summary>Waits for a time, or until a token is canceled, without an exception.</summary>
    public async Task PauseAsync(TimeSpan delay, CancellationToken cancellationToken) =>
        await Task.Delay(delay, Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
