using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Push;

/// <summary>Applies pushes and deletions to the groups, and appends their series to the tenants. Runs on the primary. Safe for concurrent use.</summary>
internal sealed partial class PushGateway(DatabaseHost host, TenantTable tenants, ServerOptions options, TimeProvider time, ILogger<PushGateway> log)
    : IDisposable
{
    private readonly SemaphoreSlim _gate = new(1); // guards the state and orders the appends; released before waiting for an fsync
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
        var batch = new WriteBatch(Engine.Appender.ShardCount);
        long skipped = 0;
        UnavailableException? failure = null;
        foreach (PushedGroup group in groups)
        {
            try
            {
                skipped += await LockedAsync(state => Repeat(state, group), cancellationToken);
            }
            catch (UnavailableException error)
            {
                failure = error; // memory may be short only for this group's series
                batch.ClearSamples();
            }
        }

        await Engine.Appender.WaitAsync(batch, Durability.Always, cancellationToken); // replicas receive only what is on disk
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
            await LockedAsync(state => EndCheckpoint(state, timestampNs), cancellationToken);
        }

        int Repeat(State state, PushedGroup group)
        {
            if (state.Table.Find(group.Id) != group)
            {
                return 0; // a later change has appended and saved it
            }

            int rejected = tenants.Find(group.Id.Tenant) is { IsFull: false, Database: { } database }
                ? Append(database.Appender, group, group, nowNs, batch)
                : group.Series.Count;
            if (checkpointNs is not null)
            {
                state.Store.Save(group, nowNs, batch);
            }

            return rejected;
        }

        bool EndCheckpoint(State state, long timestampNs)
        {
            if (state == first) // otherwise the groups were reloaded, and some were not saved
            {
                state.Store.EndCheckpoint(timestampNs, nowNs, batch);
            }

            return state == first;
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

    private async Task ChangeAsync(
        GroupId id, Func<GroupTable, IAppender, WriteBatch, long, PushedGroup> change, Durability durability, CancellationToken cancellationToken)
    {
        var batch = new WriteBatch(Engine.Appender.ShardCount);
        bool isWritten = await LockedAsync(
            state =>
            {
                IAppender appender = tenants.Find(id.Tenant)?.Database?.Appender
                    ?? throw new UnavailableException("The tenant was deleted.", TimeSpan.FromSeconds(1));
                long nowNs = NowNs;
                PushedGroup previous = state.Table.Find(id);
                PushedGroup group = change(state.Table, appender, batch, nowNs);
                if (!previous.Exists && !group.Exists)
                {
                    return false;
                }

                // In this order, a retry after a failure still finds the series that need a staleness marker.
                Append(appender, previous, group, nowNs, batch);
                state.Store.Save(group, nowNs, batch);
                state.Table.Set(group);
                return true;
            },
            cancellationToken);

        // The group may be absent because of an earlier attempt of this deletion, which is not durable yet.
        await (isWritten ? Engine.Appender.WaitAsync(batch, durability, cancellationToken).AsTask() : SyncAsync(cancellationToken));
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
            if (_state is null || _state.Term != Engine.Replicas)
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
        var state = new State(Engine.Replicas, new GroupStore(host.Database), new GroupTable(options.Push));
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
    /// <param name="Store">The groups on disk.</param>
    /// <param name="Table">The groups in memory.</param>
    private sealed record State(object? Term, GroupStore Store, GroupTable Table);
}
