using System.Collections.Concurrent;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Files;
using Tsdb.Storage.Flushing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.Statistics;
using Tsdb.Storage.Tenants;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage;

/// <summary>
/// The storage engine of one data folder: writes go through <see cref="Appender"/> to log and memtable, reads come through <see cref="Series"/>, and a
/// background loop turns full memtables into blocks, and another merges those. Safe for concurrent use until disposed.
/// </summary>
/// <remarks>What is written, counted and deleted here belongs to the default tenant; <see cref="Tenant"/> leads to the others.</remarks>
public sealed class StorageEngine : IAsyncDisposable
{
    private readonly ConcurrentDictionary<TenantId, TenantStore> _tenants = [];
    private readonly TenantStore _default;
    private readonly Shard[] _shards;
    private readonly LockedFolder _folder;
    private readonly StatisticsReader _statistics;
    private readonly SampleDeleter _deleter;
    private readonly FlushWorker _flushing;
    private readonly CompactionWorker _compaction;
    private readonly SnapshotWriter _snapshots;
    private readonly IReadOnlyList<IDisposable> _opened;
    private bool _disposed;
    private UnavailableException? _outageAtTheEnd; // set when the folder is let go

    /// <summary>Takes over the parts of an open folder, and starts the background loops.</summary>
    /// <param name="stored">What all tenants have.</param>
    /// <param name="shards">The shards. Owned from now on, like the next parts.</param>
    /// <param name="flushing">Moves what is in memory to blocks.</param>
    /// <param name="compaction">Merges these.</param>
    /// <param name="deleter">Deletes samples.</param>
    /// <param name="snapshots">Makes snapshots.</param>
    /// <param name="log">Gives the folder to others that follow it.</param>
    /// <param name="repair">Repairs blocks from peers.</param>
    /// <param name="statistics">Counts.</param>
    /// <param name="folder">The folder's lock.</param>
    /// <param name="opened">All that is to be disposed after the shards, in this order.</param>
    internal StorageEngine(
        StoredData stored,
        Shard[] shards,
        FlushWorker flushing,
        CompactionWorker compaction,
        SampleDeleter deleter,
        SnapshotWriter snapshots,
        WalSource log,
        RepairTools repair,
        StatisticsReader statistics,
        LockedFolder folder,
        IReadOnlyList<IDisposable> opened)
    {
        Stored = stored;
        Series = new TenantSeriesSource(stored.Series, stored.Retention);
        _shards = shards;
        _flushing = flushing;
        _compaction = compaction;
        _deleter = deleter;
        _snapshots = snapshots;
        Log = log;
        Repair = repair;
        _statistics = statistics;
        _folder = folder;
        _opened = opened;
        _default = Tenant(TenantId.Default);
        _flushing.Start();
        _compaction.Start();
    }

    /// <summary>Where samples are written.</summary>
    public IAppender Appender => _default.Appender;

    /// <summary>Where series are read: those of the tenant that a selection names.</summary>
    public ISeriesSource Series { get; }

    /// <summary>What senders say of their metrics.</summary>
    public IMetadataStore Metadata => _default.Metadata;

    /// <summary>The latest exemplars.</summary>
    public IExemplarStore Exemplars => _default.Exemplars;

    /// <summary>
    /// Why no write is taken until somebody acts: the data folder is gone, or its disk failed. Null otherwise, also while a full disk is waited for. Once
    /// the engine is disposed: what kept the last writes from the disk.
    /// </summary>
    public UnavailableException? Outage => _disposed ? _outageAtTheEnd : FindOutage();

    /// <summary>The InfluxDB databases that senders name.</summary>
    public DatabaseNames Databases => _default.Databases;

    /// <summary>What all tenants have, for what copies it to other databases.</summary>
    internal StoredData Stored { get; }

    /// <summary>Other databases that have to have a write, too, before it counts as done; null for none.</summary>
    internal ICopies? Copies
    {
        get => Stored.Appender.Copies;
        set => Stored.Appender.Copies = value;
    }

    /// <summary>Where samples are written that no other database has to have, as they are from one that is about to follow this one.</summary>
    internal IAppender AppenderAlone => Stored.Appender.Alone;

    /// <summary>Wraps <see cref="DeleteAloneAsync"/> for the deletions of clients, to record them; null for no wrapper.</summary>
    internal Func<IReadOnlyList<IReadOnlyList<LabelMatcher>>, TimeRange, ShardSet?, CancellationToken, Task>? ClientDeleter { get; set; }

    /// <summary>What is written here, for databases that follow this one.</summary>
    internal WalSource Log { get; }

    /// <summary>Finds corruption, and repairs it with data from a peer.</summary>
    internal RepairTools Repair { get; }

    /// <summary>Why writes are rejected or soon will be: an <see cref="Outage"/>, a full disk, or failing flushes. Null otherwise.</summary>
    internal string? WriteFailure => Outage?.Message ?? _shards.Select(shard => shard.LogOutage?.Message).FirstOrDefault(message => message is not null)
        ?? (_flushing.IsFailing ? "Memtables cannot be flushed to the disk." : null);

    /// <summary>What the engine holds now. Cheap enough to ask every second.</summary>
    public StorageStatistics Statistics => _statistics.Read();

    /// <summary>Counts what the series in memory are made of. Takes time in proportion to their distinct label values.</summary>
    /// <param name="limit">Entries of each list; at least 1.</param>
    /// <param name="cancellationToken">Ends the counting.</param>
    public SeriesCardinality ReadCardinality(int limit, CancellationToken cancellationToken) => _default.ReadCardinality(limit, cancellationToken);

    /// <summary>A tenant's part of the engine. Any number is a tenant, without series until it writes some.</summary>
    public TenantStore Tenant(TenantId tenant) => _tenants.GetOrAdd(tenant, static (id, engine) => new TenantStore(id, engine, engine._statistics), this);

    /// <summary>Deletes all that a tenant has, and gives its room back. Its former <see cref="TenantStore"/> takes no more samples.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is the default tenant.</exception>
    /// <exception cref="UnavailableException">The disk refuses; calling it again goes on.</exception>
    public async Task DeleteTenantAsync(TenantId tenant, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(tenant, TenantId.Default);
        await Task.Run(() => ForgetTenant(tenant), cancellationToken).ConfigureAwait(false);
        await DeleteStoredAsync([[TenantLabels.Of(tenant).Owner]], TimeRange.All, shards: null, cancellationToken).ConfigureAwait(false);
        await EmptyLogAsync(cancellationToken).ConfigureAwait(false);
        await ReclaimAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Forgets what a tenant has beside its series: all that is left to do for a database that follows one where the tenant was deleted.</summary>
    internal void ForgetTenant(TenantId tenant)
    {
        if (_tenants.TryRemove(tenant, out TenantStore? store))
        {
            store.Close();
        }

        Stored.Retention.Set(tenant, null);
        Stored.Databases.Forget(tenant);
        Stored.Metadata.Forget(tenant);
    }

    /// <summary>Opens a data folder, creating it if there is none, and replays its log.</summary>
    /// <param name="dataDirectory">The folder.</param>
    /// <param name="options">Settings.</param>
    /// <param name="services">Disk, clock, chance and logging.</param>
    /// <param name="view">Shows meanwhile how far it is and what can be read already; a new one for each opening.</param>
    /// <param name="cancellationToken">Gives up opening; what recovery did until then stays done, and nothing is lost.</param>
    /// <exception cref="ArgumentOutOfRangeException">A setting is out of its range.</exception>
    /// <exception cref="DataFolderException">Another process has the folder open, or it is of a newer version.</exception>
    /// <exception cref="CorruptionException">The MANIFEST is damaged.</exception>
    public static Task<StorageEngine> OpenAsync(
        string dataDirectory, StorageOptions options, StorageServices services, RecoveryView view, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentException.ThrowIfNullOrEmpty(dataDirectory);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(services);
        options.Validate();
        var opener = new FolderOpener(new DataFolder(dataDirectory), options, services, view);
        return opener.OpenAsync(cancellationToken);
    }

    /// <summary>As the other overload, for callers to whom the opening shows nothing.</summary>
    public static Task<StorageEngine> OpenAsync(
        string dataDirectory, StorageOptions options, StorageServices services, CancellationToken cancellationToken) =>
        OpenAsync(dataDirectory, options, services, new RecoveryView(), cancellationToken);

    /// <summary>Completes when every earlier append is on disk.</summary>
    public ValueTask SyncAsync(CancellationToken cancellationToken) => new(Task.WhenAll(
        _shards.Select(shard => shard.WaitAsync(shard.LogPosition, Durability.Always, cancellationToken).AsTask())));

    /// <summary>
    /// Deletes the samples and exemplars that the series of any selector have in a range now: they are gone for every reader, and for good, when this
    /// completes. What is written later counts, also at the same times. Merges give their room back.
    /// </summary>
    /// <param name="selectors">Each of them a list of matchers, all of which must match; an empty one selects every series.</param>
    /// <param name="range">The time, both ends included.</param>
    /// <param name="cancellationToken">Gives up before anything is deleted.</param>
    /// <exception cref="LimitExceededException">A selector is too long.</exception>
    /// <exception cref="UnavailableException">The disk refuses to record it: the samples are hidden, but would be back after a restart.</exception>
    public Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken) =>
        _default.DeleteAsync(selectors, range, cancellationToken);

    /// <summary>As <see cref="DeleteAsync"/>, among the series of all tenants as they are stored.</summary>
    /// <remarks>A shard set limits it to the series of these virtual shards. With an empty selector it is then recorded even if it matches nothing.</remarks>
    internal async Task DeleteStoredAsync(
        IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, ShardSet? shards, CancellationToken cancellationToken)
    {
        ICopies? copies = Copies;
        Stored.Appender.BeginWrite();
        try
        {
            await (ClientDeleter ?? DeleteAloneAsync)(selectors, range, shards, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Stored.Appender.EndWrite();
        }

        if (copies is not null)
        {
            await SyncAsync(cancellationToken).ConfigureAwait(false); // the log has the deletion's place among the writes
            await copies.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>As <see cref="DeleteStoredAsync"/>, and no other database has to have the deletion.</summary>
    internal Task DeleteAloneAsync(
        IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, ShardSet? shards, CancellationToken cancellationToken) =>
        range.IsEmpty || shards is { Count: 0 } ? Task.CompletedTask : Task.Run(
            () =>
            {
                _deleter.Delete(selectors, range, shards, cancellationToken);
                Stored.Exemplars.Delete(selectors, range, shards);
            },
            cancellationToken);

    /// <summary>Writes samples once more that are here, for those that follow this database and deleted them, see <see cref="SampleRewriter"/>.</summary>
    internal async Task<bool> TryRewriteAsync(IReadOnlyList<LabelMatcher> selector, TimeRange range, CancellationToken cancellationToken)
    {
        var rewriter = new SampleRewriter(AppenderAlone, Stored.Series, _deleter);
        bool isWhole = await Task.Run(() => rewriter.TryRun(selector, range, cancellationToken), cancellationToken).ConfigureAwait(false);
        await SyncAsync(cancellationToken).ConfigureAwait(false);
        return isWhole;
    }

    /// <summary>
    /// Gives back the room that deleted samples take in blocks: drops blocks without any others, and writes the rest anew. Samples in memory are flushed
    /// without them as always.
    /// </summary>
    /// <exception cref="UnavailableException">A block could not be written; nothing is lost and it will be tried again.</exception>
    public Task ReclaimAsync(CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        return _compaction.ReclaimAsync(cancellationToken);
    }

    /// <summary>
    /// Flushes everything in memory to blocks and merges these until there is nothing left to merge; completes when that is done, the log before it is
    /// deleted, and no file of the log is longer than its records. What is written meanwhile may be left.
    /// </summary>
    /// <exception cref="UnavailableException">A flush or a merge failed; nothing is lost and it will be tried again.</exception>
    public async Task CompactAsync(CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        await EmptyLogAsync(cancellationToken).ConfigureAwait(false);
        await _compaction.SettleAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes a snapshot in the data folder's own folder <c>snapshots</c>: a data folder that shares the files of this one, so that it takes little room
    /// until blocks are merged or deleted here. It holds every earlier append, and perhaps some of what is appended meanwhile.
    /// </summary>
    /// <param name="withMemory">False leaves out what is in no block yet.</param>
    /// <param name="cancellationToken">Gives up; nothing is left behind.</param>
    /// <returns>The snapshot's folder, the caller's to use and delete.</returns>
    /// <exception cref="UnavailableException">The disk is full or refuses; nothing is left behind.</exception>
    public Task<string> SnapshotAsync(bool withMemory, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        return Task.Run(async () => (await _snapshots.CreateAsync(withMemory, cancellationToken).ConfigureAwait(false)).Folder, cancellationToken);
    }

    /// <summary>
    /// Ends the background loops, writes and syncs the log, saves what is in memory in checkpoints, and lets go of the folder. No small block is written.
    /// No call may be under way.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        try
        {
            await _compaction.DisposeAsync().ConfigureAwait(false);
            await _flushing.DrainAsync().ConfigureAwait(false);
            await _flushing.DisposeAsync().ConfigureAwait(false);
            await Task.WhenAll(_shards.Select(CloseAsync)).ConfigureAwait(false);
        }
        finally
        {
            _outageAtTheEnd = FindOutage();
            foreach (IDisposable part in _opened)
            {
                part.Dispose();
            }
        }
    }

    private UnavailableException? FindOutage() => _folder.Loss is { } loss
        ? WalOutage.Gone(loss).ToException()
        : _shards.Select(shard => shard.LogTrouble).FirstOrDefault(trouble => trouble is not null)?.ToException();

    /// <summary>Flushes the memtables, so that a snapshot needs none of the WAL that exists now.</summary>
    /// <exception cref="UnavailableException">A flush failed.</exception>
    internal Task FlushAsync(CancellationToken cancellationToken) => _flushing.FlushAllAsync(cancellationToken);

    private async Task EmptyLogAsync(CancellationToken cancellationToken)
    {
        await _flushing.FlushAllAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(_shards.Select(shard => shard.TrimLogAsync(cancellationToken))).ConfigureAwait(false);
    }

    private async Task CloseAsync(Shard shard)
    {
        await _flushing.SaveAsync(shard).ConfigureAwait(false);
        await shard.DisposeAsync().ConfigureAwait(false);
    }
}
