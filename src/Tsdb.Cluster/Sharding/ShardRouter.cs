using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Catalogs;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Moves;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Reading;
using Tsdb.Cluster.Routing;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Sharding;

/// <summary>Creates and runs a member's sharding components, which stay idle until the cluster has a second group. Safe for concurrent use.</summary>
internal sealed partial class ShardRouter : IAsyncDisposable
{
    private static readonly TimeSpan MoveInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan UsageInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DirectReadTimeout = TimeSpan.FromSeconds(3); // ends before the source of a first move deletes anything

    private readonly GroupContext _context;
    private readonly GroupWriter _localWriter;
    private readonly GroupReader _localReader;
    private readonly ShardReader _reader;
    private readonly MoveSource _moves;
    private readonly MoveDriver _driver;
    private readonly CatalogClient _catalog;
    private readonly UsageBoard _board = new();
    private readonly Lock _gate = new(); // guards the activation
    private readonly CancellationTokenSource _singleGroupEnded;
    private readonly CancellationTokenSource _stopping = new(); // has no timer or wait handle, so needs no disposal
    private TimeSeriesDatabase? _database;
    private volatile RoutedDatabases? _routed;
    private Task _loops = Task.CompletedTask;
    private uint _turn;

    /// <summary>Registers the service with a node that has not started yet.</summary>
    /// <param name="context">This member. Owned.</param>
    public ShardRouter(GroupContext context)
    {
        (_context, _localWriter, _localReader) = (context, new GroupWriter(context), new GroupReader(context));
        (_reader, _moves, _driver) = (new ShardReader(context, _localReader), new MoveSource(context), new MoveDriver(context));
        _singleGroupEnded = new CancellationTokenSource(Timeout.InfiniteTimeSpan, context.Time);
        SingleGroupEnded = _singleGroupEnded.Token;
        Snapshots = new ShardSnapshots(context);
        var authority = new CatalogAuthority(context);
        _catalog = new CatalogClient(context, authority);
        context.Node.Listener.Add(new ShardsService(context, _localWriter, _localReader, _moves, _board, Snapshots, authority));
        context.Replica.ReturnableShards = FindSettledShards;
        context.Latest.Changed += Activate;
        context.Latest.Changed += _moves.Release;
    }

    /// <summary>True once the cluster has had a second group. Requests must then use <see cref="DatabaseOf"/>.</summary>
    public bool IsSharded => _context.Map.IsSharded;

    /// <summary>The version of the newest shard map.</summary>
    public long MapVersion => _context.Map.Version;

    /// <summary>Canceled shortly after the cluster has become sharded, when reads of only the local database must have ended.</summary>
    public CancellationToken SingleGroupEnded { get; }

    /// <summary>True if this node can route: it is a data node of a sharded cluster, and its database is open.</summary>
    public bool CanRoute => IsSharded && _context.Storage.Current is not null;

    /// <summary>True while virtual shard 0 is fenced. Another group may then be the home group already, without this node knowing it.</summary>
    public bool IsHomeMoving => !_context.Map.Home.Served.Contains(default);

    /// <summary>The virtual shards of this node's group, in their placement.</summary>
    public ShardSet OwnedShards => _context.Group.OwnedSeries;

    /// <summary>True if this node is the serving primary of its group, whichever that is.</summary>
    public bool IsPrimary => _context.TermIn(_context.Group) is not null;

    /// <inheritdoc cref="GroupContext.Held"/>
    public HeldShards? Held => _context.Held;

    /// <summary>The virtual shards whose targets this node scrapes if it is a primary.</summary>
    public ShardSet ScrapedShards => Health.WithOrphans(_context.Group);

    /// <summary>The virtual shards whose rule groups this node evaluates if it is a primary.</summary>
    public ShardSet EvaluatedShards => Health.WithShardsOfDownGroups(_context.Group);

    public GroupHealth Health => _context.Health;

    /// <summary>True if the home group is down, so that a request for its primary waits for no failover.</summary>
    public bool IsHomeDown => Health.FindOutage(_context.Map.Home) is not null;

    public ShardSnapshots Snapshots { get; }

    public CatalogClient Catalog => _catalog;

    /// <summary>Adds the state of this node's virtual shards to its response to a probe.</summary>
    public void Describe(MemberState state)
    {
        GroupView group = _context.Group;
        (state.Move, state.ShardMismatch) = (_driver.Progress, group.Map.IsSharded ? _context.Held?.FindMismatch(group) ?? "" : "");
        state.LacksShards = _context.FindLack(group, ShardSet.All) is not null;
        state.WriteObstacle = group.Map.IsSharded && _context.TermIn(group) is { } term ? _context.FindWriteObstacle(group, term) ?? "" : "";
    }

    /// <summary>Attaches the open database.</summary>
    public void Start(TimeSeriesDatabase database)
    {
        lock (_gate)
        {
            _database = database;
            _context.Open(database.Storage);
        }

        Activate();
    }

    /// <summary>Returns the handle that reads and writes a tenant's data in all groups. Its reads block.</summary>
    /// <param name="tenant">The tenant in the local engine.</param>
    /// <param name="allowsPartial">True to omit an unavailable group with a warning, from reads that take warnings.</param>
    /// <exception cref="UnavailableException">This node cannot route.</exception>
    public TimeSeriesDatabase DatabaseOf(TenantStore tenant, bool allowsPartial)
    {
        if (_routed is null)
        {
            Activate(); // the map is visible before its event is raised
        }

        return _routed?.For(tenant, allowsPartial) ?? throw new UnavailableException("The database is not open.", TimeSpan.FromSeconds(1));
    }

    /// <summary>Chooses the data node that gets a request which this node cannot route. Those that are known to be up take turns.</summary>
    /// <exception cref="UnavailableException">There is no other data node.</exception>
    public Uri NextDataNode()
    {
        Member[] others = [.. _context.Map.Members.Where(member => member.Role == MemberRole.Data && !_context.IsSelf(member))];
        Member[] up = Array.FindAll(others, member => _context.Node.Peers.StateOf(member.Url) is { Phase: Phase.Primary or Phase.Replica });
        Member[] chosen = up.Length > 0 ? up : others;
        return chosen.Length > 0
            ? chosen[Interlocked.Increment(ref _turn) % chosen.Length].Url
            : throw new UnavailableException("The database is not open yet.", TimeSpan.FromSeconds(1)) { IsFailover = true };
    }

    /// <summary>Returns true if a data node that this one watches has stopped responding.</summary>
    public bool IsDown(Uri node) => _context.Node.Peers.IsWatched(node) && _context.Node.Peers.IsDown(node);

    /// <summary>Returns the error for a request to the unreachable primary of a group that is down; null for any other node.</summary>
    public UnavailableException? FindOutageAt(Uri node) =>
        _context.Map.Views.FirstOrDefault(view => view.Primary!.Url == node) is { } group && Health.FindOutage(group) is { } reason && IsDown(node)
            ? new UnavailableException($"Shard group {group.Name} is unavailable: {reason}", TimeSpan.FromSeconds(1))
            : null;

    /// <summary>Stops using the database, which may be closed afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        _context.Latest.Changed -= Activate;
        _context.Latest.Changed -= _moves.Release;
        lock (_gate)
        {
            _database = null;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await _loops.ConfigureAwait(false);
        await _context.DisposeAsync().ConfigureAwait(false);
        _moves.Dispose();
        _reader.Dispose();
        _singleGroupEnded.Dispose();
    }

    private ShardSet? FindSettledShards() =>
        _context.Group is { Map.IsSharded: true } group ? group.OwnedSeries.Except(group.Map.ShardsOf(move => move.From != default)) : null;

    private void Activate()
    {
        lock (_gate)
        {
            if (!IsSharded || _routed is not null || _database is not { } database)
            {
                return;
            }

            StorageEngine storage = database.Storage;
            storage.Stored.Direct.Close();
            _singleGroupEnded.CancelAfter(DirectReadTimeout);
            var writer = new ShardWriter(_context, _localWriter);
            var table = new RouteTable(storage.Stored.Appender.Admission, _context.Time);
            var cache = new CatalogCache(_catalog, storage.Stored.Schema.Registrar, _context.Time);
            var side = new SideWriter(writer, _context.Latest);
            var shared = new RoutedTenant.Shared(
                _context.Latest, table, writer, side, _reader, storage.Stored.Exemplars, _catalog, cache, new ElectionRouter(_context));
            _routed = new RoutedDatabases(
                database, partial => new ClusterSeriesSource(_reader, partial), (tenant, partial) => new RoutedTenant(tenant, shared, partial));
            _loops = StartLoops(storage, shared);
        }
    }

    private Task StartLoops(StorageEngine storage, RoutedTenant.Shared shared)
    {
        var usage = new UsageReporter(_context, _board);
        var policies = new PolicyFollower(_catalog, storage.Stored, _context.Log);
        storage.Compaction.Decider.RefreshPolicies = storage.Stored.Policies.MayEnforce ? policies.RefreshAsync : null;
        ShardPurge reclaimed = storage.LastPurge;
        using (ExecutionContext.SuppressFlow()) // the caller may be a request
        {
            return Task.WhenAll(
                Repeat("shard_moves", MoveAsync, TimeSpan.Zero),
                Repeat("shard_file", _ => Snapshots.DescribeDirectoryAsync(), MoveInterval),
                Repeat("shard_usage", stop => usage.ExchangeAsync(storage, stop), UsageInterval),
                Repeat("shard_reclaim", ReclaimAsync, UsageInterval),
                storage.Stored.Policies.MayEnforce ? Repeat("shard_policies", policies.RefreshAsync, UsageInterval) : Task.CompletedTask,
                Repeat("shard_routes", ExpireAsync, ExpiryInterval));
        }

        async Task MoveAsync(CancellationToken stop)
        {
            ShardMap map = _context.Map;
            await _driver.StepAsync(storage, stop).ConfigureAwait(false);
            await _context.Latest.WhenNewerThan(map).WaitAsync(MoveInterval, _context.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Compaction by itself waits until a quarter of a block is deleted. Tiered blocks stay, because the other group refers to them.
        async Task ReclaimAsync(CancellationToken stop)
        {
            if (storage.LastPurge is var last && last != reclaimed && _context.Map.IsSettled)
            {
                await storage.ReclaimLocalAsync(stop).ConfigureAwait(false);
                reclaimed = last;
            }
        }

        async Task ExpireAsync(CancellationToken stop)
        {
            shared.Table.Expire();
            shared.Side.Forget();

            // A scrape does not repeat the metadata that it queued while the home group was down.
            await shared.Side.Names.FlushAsync(stop).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task Repeat(string name, Func<CancellationToken, Task> work, TimeSpan interval) => Task.Run(() =>
        new BackgroundLoop(name, interval, _context.Time, new Backoff(TimeSpan.FromSeconds(1)))
            .RunAsync(() => work(_stopping.Token), failure => LogFailed(_context.Log, failure.Message), _stopping.Token));

    [LoggerMessage(11, LogLevel.Warning, "A step of a shard move or of its cleanup failed, and will be retried: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
