using System.Runtime.CompilerServices;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Upgrade;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Upgrade;

/// <summary>Puts a <see cref="GroupUpgrade"/> in front of the <see cref="HomeState"/>, and runs it. Thread-safe.</summary>
/// <remarks>It is not in Tsdb.Cluster, because a single server without groups of release 0.3.0 must not load that assembly.</remarks>
internal sealed class GroupUpgradeService(
    HomeState home, DatabaseHost host, IClusterHost cluster, TenantTable tenants, ServerOptions options, IFileSystem files, TimeProvider time,
    IServiceProvider services, ILogger<GroupUpgradeService> log) : BackgroundService, IHomeState
{
    private IHomeState? _chosen;

    private IHomeState Chosen => LazyInitializer.EnsureInitialized(ref _chosen, () => cluster is SingleNodeHost && !HasOldGroups() ? home : Create());

    /// <inheritdoc/>
    public object GenerationOf(StateKind kind) => Chosen.GenerationOf(kind);

    /// <inheritdoc/>
    public Task<StateRecord[]> ReadAsync(StateKind kind, CancellationToken cancellationToken) => Chosen.ReadAsync(kind, cancellationToken);

    /// <inheritdoc/>
    public Task WriteAsync(string tenant, StateKind kind, StateRecord[] records, CancellationToken cancellationToken) =>
        Chosen.WriteAsync(tenant, kind, records, cancellationToken);

    /// <inheritdoc/>
    public Task SaveAsync(StateKind kind, CancellationToken cancellationToken) => Chosen.SaveAsync(kind, cancellationToken);

    /// <inheritdoc cref="GroupUpgrade.ConvertAsync"/>
    public Task ConvertAsync(CancellationToken cancellationToken) => IfUpgrading(() => ((GroupUpgrade)Chosen).ConvertAsync(cancellationToken));

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await host.WhenReady.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (host.IsReady && cluster.HasSamples)
        {
            await new BackgroundLoop("group_upgrade", TimeSpan.FromSeconds(1), time).RunAsync(RunAsync, log, stoppingToken);
        }

        async Task RunAsync()
        {
            await IfUpgrading(() => ((GroupUpgrade)Chosen).RunAsync(stoppingToken));
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stoppingToken);
        }
    }

    private Task IfUpgrading(Func<Task> work) => Chosen == home ? Task.CompletedTask : work();

    private bool HasOldGroups()
    {
        StorageEngine engine = host.Database.Storage;
        return files.TryReadWhole(Path.Combine(options.DataDirectory, RulesFile.Name))?.Length > RulesFile.Empty.Length
            || engine.Stored.State.Find(StateKind.Upgrade, TenantId.Default, [.. "groups"u8]) switch
            {
                [var stage, ..] => stage != (byte)GroupStage.Finished,
                _ => HasSeries(engine.Tenant(TenantEntry.ReservedId)),
            };

        static bool HasSeries(TenantStore reserved)
        {
            var all = new SeriesSelection([], TimeRange.All) { AsWritten = true, LatestOnly = true, Notes = new ReadingNotes() };
            using ISeriesCursor cursor = reserved.Series.Select(all, CancellationToken.None);
            return cursor.MoveNext();
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
#pragma warning disable CA1859 // the concrete type in the signature would load its assembly
    private IHomeState Create() => new GroupUpgrade(home, new GroupUpgradeHost(host.Database.Storage, options.DataDirectory, files, time, log)
#pragma warning restore CA1859
    {
        Reserved = () => host.DataOf(host.Database.Storage.Tenant(TenantEntry.ReservedId)),
        FindTenant = name => tenants.Find(name)?.Id,
        IsHomePrimary = () => cluster.AcceptsWrites,
        RoutingVersion = () => cluster.RoutingVersion,
        FindLaggingStandbyAsync = since =>
            services.GetService<NodeRuntime>()?.Role is Standby pair ? pair.FindLaggingAsync(since) : Task.FromResult<string?>(null),
    });
}
