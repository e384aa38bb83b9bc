using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Push;

/// <summary>Applies pushes and deletions to the groups, and appends their series to the tenants. Safe for concurrent use.</summary>
/// <remarks>It runs on the primary; in a sharded cluster on the home primary, which routes the series and the stored groups to their owners.</remarks>
internal sealed partial class PushGateway(
    DatabaseHost host, IClusterHost cluster, TenantTable tenants, ServerOptions options, TimeProvider time, ILogger<PushGateway> log) : IDisposable
{
    private const int GroupsPerLock = 100; // a routed round waits for one fsync per lock

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _gate = new(1); // guards the state and orders the appends; released before waiting for a local fsync
    private State? _state;

    private StorageEngine Engine => host.Database.Storage;

    // Whole milliseconds, so that a query at the current time sees the sample.
    private long NowNs => Timestamps.FromMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Applies a push.</summary>
    /// <exception cref="RequestException">It conflicts with another group or exceeds a limit; nothing was written.</exception>
    public Task PushAsync(GroupId id, PushBody body, bool replacesAll, Durability durability, CancellationToken cancellationToken)
    {
        Dictionary<LabelSet, PushedValue> pushed = body.ToSeries();
        return ChangeAsync(id, Change, durability, cancellationToken);

        PushedGroup Change(GroupTable table, IAppender appender, WriteBatch batch, long nowNs)
        {
            PushedGroup previous = table.Find(id);
            PushedGroup group = previous.AfterPush(pushed, replacesAll, nowNs);
            table.Check(group);
            foreach (LabelSet series in group.Series.Keys.Where(series => pushed.ContainsKey(series) || !previous.Series.ContainsKey(series)))
            {
                Resolve(appender, series);
            }

            foreach ((LabelSet series, Sample sample) in body.Timestamped)
            {
                batch.Add(Resolve(appender, series), sample.TimestampNs, sample.Value);
            }

            return group;
        }
    }

    /// <summary>Records a rejected push in <c>push_failure_time_seconds</c>, if the group exists.</summary>
    public Task RecordFailureAsync(GroupId id, Durability durability, CancellationToken cancellationToken) =>
        ChangeAsync(id, (table, _, _, nowNs) => table.Find(id).AfterFailure(nowNs), durability, cancellationToken);

    /// <summary>Deletes a group, if it exists. The samples written so far remain.</summary>
    public Task DeleteAsync(GroupId id, Durability durability, CancellationToken cancellationToken) =>
        ChangeAsync(id, (_, _, _, _) => PushedGroup.Absent(id), durability, cancellationToken);

    /// <summary>Deletes the groups of a tenant that no longer accepts requests.</summary>
    public Task DeleteTenantAsync(string tenant, CancellationToken cancellationToken) => LockedAsync(
        async state =>
        {
            await state.Store.DeleteTenantAsync(tenant, cancellationToken);
            foreach (PushedGroup group in state.Table.All.Where(group => group.Id.Tenant == tenant).ToArray())
            {
                state.Table.Set(PushedGroup.Absent(group.Id));
            }
        },
        cancellationToken);

    /// <summary>Appends the current value of every pushed series, as a scrape of a Pushgateway would.</summary>
    public async Task RepeatAsync(CancellationToken cancellationToken)
    {
        (State first, PushedGroup[] groups, long nowNs, long? checkpointNs) = await LockedAsync(
            state => (state, state.Table.All.ToArray(), NowNs, state.Store.BeginCheckpoint(NowNs, state.Table.All.Any())), cancellationToken);
        var batch = new WriteBatch(first.Appender.ShardCount);
        long skipped = 0;
        UnavailableException? failure = null;
        foreach (PushedGroup[] chunk in groups.Chunk(GroupsPerLock))
        {
            await LockedAsync(
                state =>
                {
                    // A later change has appended and saved its group.
                    skipped += chunk.Where(group => state.Table.Find(group.Id) == group).Sum(Repeat);
                    return SendAsync(first.Appender, batch, cancellationToken);
                },
                cancellationToken);
        }

        await first.Appender.WaitAsync(batch, Durability.Always, cancellationToken); // replicas receive only what is on disk
        skipped += batch.Routed?.RejectedSeries ?? 0;
        if (skipped > 0)
        {
            LogSeriesSkipped(log, skipped);
        }

        if (failure is not null)
        {
            throw failure;
        }

        if (checkpointNs is { } timestampNs)
        {
            await SyncAsync(cancellationToken); // includes the versions of concurrent pushes, which the checkpoint also covers
            await LockedAsync(state => EndCheckpointAsync(state, timestampNs), cancellationToken);
        }

        int Repeat(PushedGroup group)
        {
            try
            {
                int rejected = tenants.Find(group.Id.Tenant) is { IsFull: false, Database: { } database }
                    ? Append(AppenderOf(database.Tenant, first), group, group, nowNs, batch)
                    : group.Series.Count;
                if (checkpointNs is not null)
                {
                    first.Store.Save(group, nowNs, batch);
                }

                return rejected;
            }
            catch (UnavailableException error)
            {
                failure = error; // memory may be short only for this group's series
                batch.ClearSamples();
                return 0;
            }
        }

        async Task EndCheckpointAsync(State state, long timestampNs)
        {
            if (state == first) // otherwise the groups were reloaded, and some were not saved
            {
                state.Store.EndCheckpoint(timestampNs, nowNs, batch);
                await SendAsync(state.Appender, batch, cancellationToken);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _gate.Dispose();

    private static SeriesHandle Resolve(IAppender appender, LabelSet series) =>
        appender.TryResolve(series.Canonical, out SeriesHandle handle, out string? reason)
            ? handle
            : throw new RequestException(StatusCodes.Status400BadRequest, $"The series {series} is rejected: {reason}.");

    // Appends the group's series, and a staleness marker for each that it lost. Returns how many the tenant's series limit rejected.
    private static int Append(IAppender appender, PushedGroup previous, PushedGroup group, long nowNs, WriteBatch batch)
    {
        int rejected = 0;
        foreach (LabelSet series in group.Series.Keys.Concat(previous.Series.Keys.Where(series => !group.Series.ContainsKey(series))))
        {
            if (appender.TryResolve(series.Canonical, out SeriesHandle handle, out _))
            {
                batch.Add(handle, nowNs, group.Series.TryGetValue(series, out PushedValue pushed) ? pushed.Value : StalenessMarker.Value);
            }
            else
            {
                rejected++;
            }
        }

        appender.Append(batch);
        return rejected;
    }

    // A routing appender has only queued the samples, so they must be sent before the lock is released.
    private static Task SendAsync(IAppender appender, WriteBatch batch, CancellationToken cancellationToken) =>
        appender is IRoutingAppender ? appender.WaitAsync(batch, Durability.Always, cancellationToken).AsTask() : Task.CompletedTask;

    // Of the same kind as the state's, although the cluster may have become sharded meanwhile.
    private IAppender AppenderOf(TenantStore tenant, State state) => state.Appender is IRoutingAppender ? host.DataOf(tenant).Appender : tenant.Appender;

    private async Task ChangeAsync(
        GroupId id, Func<GroupTable, IAppender, WriteBatch, long, PushedGroup> change, Durability durability, CancellationToken cancellationToken)
    {
        (IAppender Appender, WriteBatch Batch)? written = null;
        await LockedAsync(
            async state =>
            {
                IAppender appender = AppenderOf(
                    tenants.Find(id.Tenant)?.Database?.Tenant ?? throw new UnavailableException("The tenant was deleted.", RetryAfter), state);
                var batch = new WriteBatch(appender.ShardCount);
                long nowNs = NowNs;
                PushedGroup previous = state.Table.Find(id);
                PushedGroup group = change(state.Table, appender, batch, nowNs);
                if (!previous.Exists && !group.Exists)
                {
                    return;
                }

                // In this order, a retry after a failure still finds the series that need a staleness marker.
                Append(appender, previous, group, nowNs, batch);
                await SendAsync(appender, batch, cancellationToken);
                if (group.Exists && batch.Routed?.Errors is [var (series, reason), ..])
                {
                    throw new RequestException(StatusCodes.Status400BadRequest, $"The series {series} is rejected: {reason}.");
                }

                state.Store.Save(group, nowNs, batch);
                await SendAsync(state.Appender, batch, cancellationToken);
                state.Table.Set(group);
                written = (appender, batch);
            },
            cancellationToken);

        // The group may be absent because of an earlier attempt of this deletion, which is not durable yet.
        await (written is var (target, samples) ? target.WaitAsync(samples, durability, cancellationToken).AsTask() : SyncAsync(cancellationToken));
        if (cluster is { IsSharded: true, AcceptsWrites: false })
        {
            throw new UnavailableException("Another node has taken over the pushed groups, and may have missed this change.", RetryAfter) { IsFailover = true };
        }
    }

    private async Task SyncAsync(CancellationToken cancellationToken)
    {
        await Engine.SyncAsync(cancellationToken);
        await (Engine.Replicas?.WaitAsync(cancellationToken) ?? Task.CompletedTask);
    }

    private async Task<T> LockedAsync<T>(Func<State, T> work, CancellationToken cancellationToken)
    {
        T result = default!;
        await LockedAsync(
            state =>
            {
                result = work(state);
                return Task.CompletedTask;
            },
            cancellationToken);
        return result;
    }

    private async Task LockedAsync(Func<State, Task> work, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // a long round must not hold a pool thread
        try
        {
            if (_state is null || _state.Term != Engine.Replicas || _state.RoutingVersion != cluster.RoutingVersion)
            {
                _state = null; // frees the outdated groups first
                _state = await DedicatedThread.RunAsync(() => Load(cancellationToken));
            }

            await work(_state);
        }
        finally
        {
            _gate.Release();
        }
    }

    private State Load(CancellationToken cancellationToken)
    {
        long version = cluster.RoutingVersion;
        ITenantData stored = host.DataOf(Engine.Tenant(TenantEntry.ReservedId));
        var state = new State(Engine.Replicas, version, stored.Appender, new GroupStore(stored), new GroupTable(options.Push));
        var notes = new ReadingNotes();
        state.Store.Load(notes, cancellationToken).ForEach(state.Table.Set);
        foreach (string warning in notes.Warnings)
        {
            LogGroupsIncomplete(log, warning);
        }

        return state;
    }

    [LoggerMessage(1, LogLevel.Warning, "{Count} pushed series were not appended again: their tenant is unknown or has reached its series or bytes limit")]
    private static partial void LogSeriesSkipped(ILogger logger, long count);

    [LoggerMessage(2, LogLevel.Warning, "Pushed groups may be missing or outdated until they are pushed again: {Reason}")]
    private static partial void LogGroupsIncomplete(ILogger logger, string reason);

    /// <param name="Term">The engine's replica set, which is new each time this node becomes the primary: another may have changed the groups.</param>
    /// <param name="RoutingVersion">Likewise, another group may have been the home group under another shard map.</param>
    /// <param name="Appender">The appender of the store.</param>
    /// <param name="Store">The groups on disk.</param>
    /// <param name="Table">The groups in memory.</param>
    private sealed record State(object? Term, long RoutingVersion, IAppender Appender, GroupStore Store, GroupTable Table);
}
