using System.Collections.Concurrent;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Storage;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Push;

/// <summary>Applies pushes and deletions to the groups, and appends their series to the tenants. Safe for concurrent use.</summary>
/// <remarks>It runs on the primary; in a sharded cluster on the home primary, which routes the series to their owners.</remarks>
internal sealed partial class PushGateway(
    DatabaseHost host, IHomeState state, TenantTable tenants, ServerOptions options, TimeProvider time, ILogger<PushGateway> log) : IDisposable
{
    private const int GroupsPerLock = 100; // a routed round waits for one fsync per lock

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _tenantGates = []; // taken before _gate; they need no disposal
    private readonly SemaphoreSlim _gate = new(1); // guards the fields below and orders the appends; released before waiting for a local fsync
    private GroupTable _table = new(options.Push);
    private object? _generation; // of the records in the table; null if they must be read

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

            foreach ((LabelSet series, long startNs, long firstSampleNs) in body.Starts)
            {
                batch.AddStartZero(Resolve(appender, series), startNs, firstSampleNs, histogram: []);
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

    /// <summary>Appends the current value of every pushed series, as a scrape of a Pushgateway would.</summary>
    public async Task RepeatAsync(CancellationToken cancellationToken)
    {
        (PushedGroup[] groups, long nowNs) = ([], 0);
        await LockedAsync(() => Task.FromResult((groups, nowNs) = (_table.All.ToArray(), NowNs)), cancellationToken);
        IAppender sender = host.DataOf(Engine.Tenant(TenantId.Default)).Appender;
        var batch = new WriteBatch(sender.ShardCount);
        long skipped = 0;
        UnavailableException? failure = null;
        foreach (PushedGroup[] chunk in groups.Chunk(GroupsPerLock))
        {
            await LockedAsync(
                () =>
                {
                    // A later change has appended its group.
                    skipped += chunk.Where(group => _table.Find(group.Id) == group).Sum(Repeat);
                    return SendAsync(sender, batch, cancellationToken);
                },
                cancellationToken);
        }

        await sender.WaitAsync(batch, Durability.Always, cancellationToken); // replicas receive only what is on disk
        skipped += batch.Routed?.RejectedSeries ?? 0;
        if (skipped > 0)
        {
            LogSeriesSkipped(log, skipped);
        }

        if (failure is not null)
        {
            throw failure;
        }

        int Repeat(PushedGroup group)
        {
            try
            {
                // An appender of the sender's kind, although the cluster may have become sharded meanwhile.
                return tenants.FindUsable(group.Id.Tenant) is { IsFull: false, Database.Tenant: { } tenant }
                    ? Append(sender is IRoutingAppender ? host.DataOf(tenant).Appender : tenant.Appender, group, group, nowNs, batch)
                    : group.Series.Count;
            }
            catch (UnavailableException error)
            {
                failure = error; // memory may be short only for this group's series
                batch.ClearSamples();
                return 0;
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

    private async Task ChangeAsync(
        GroupId id, Func<GroupTable, IAppender, WriteBatch, long, PushedGroup> change, Durability durability, CancellationToken cancellationToken)
    {
        (IAppender Appender, WriteBatch Batch)? written = null;
        await LockedAsync(
            id.Tenant,
            async () =>
            {
                TenantStore tenant = tenants.Find(id.Tenant)?.Database?.Tenant ?? throw new UnavailableException("The tenant was deleted.", RetryAfter);
                IAppender appender = host.DataOf(tenant).Appender;
                var batch = new WriteBatch(appender.ShardCount);
                long nowNs = NowNs;
                PushedGroup previous = _table.Find(id);
                PushedGroup group = change(_table, appender, batch, nowNs);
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

                StateRecord[] records = PushedRecords.Encode(tenant.Id, id, group.Series);
                StateRecord[] obsolete = Engine.Stored.State.Read(StateKind.PushedGroup, present => PushedRecords.Obsolete(present, records[^1]));
                await state.WriteAsync(id.Tenant, StateKind.PushedGroup, [.. records, .. obsolete], cancellationToken);
                _table.Set(group);
                written = (appender, batch);
            },
            cancellationToken);

        // Also without a change: the group may be absent because of an earlier attempt of this deletion, which is not durable yet.
        await Task.WhenAll(
            state.SaveAsync(StateKind.PushedGroup, cancellationToken),
            written is var (target, samples) ? target.WaitAsync(samples, durability, cancellationToken).AsTask() : Task.CompletedTask);
    }

    // Only one change of each tenant waits for the shared lock, so a tenant's backlog does not delay the others.
    private async Task LockedAsync(string tenant, Func<Task> work, CancellationToken cancellationToken)
    {
        SemaphoreSlim own = _tenantGates.GetOrAdd(tenant, _ => new SemaphoreSlim(1));
        await own.WaitAsync(cancellationToken);
        try
        {
            await LockedAsync(work, cancellationToken);
        }
        finally
        {
            own.Release();
        }
    }

    private async Task LockedAsync(Func<Task> work, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // a long round must not hold a pool thread
        try
        {
            if (state.GenerationOf(StateKind.PushedGroup) is var generation && !generation.Equals(_generation))
            {
                (_table, _generation) = (new GroupTable(options.Push), null); // frees the outdated groups first
                StateRecord[] records = await state.ReadAsync(StateKind.PushedGroup, cancellationToken);
                await DedicatedThread.RunAsync(() => Load(records));
                _generation = generation;
            }

            await work();
        }
        finally
        {
            _gate.Release();
        }
    }

    private void Load(StateRecord[] records)
    {
        foreach ((TenantId owner, GroupId id, Dictionary<LabelSet, PushedValue> series) in PushedRecords.Decode(records))
        {
            if ((tenants.Find(id.Tenant)?.Id ?? owner) == owner) // this node may learn of a tenant after its records
            {
                _table.Set(new PushedGroup(id, series));
            }
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "{Count} pushed series were not appended again: their tenant is unknown or has reached its series or bytes limit")]
    private static partial void LogSeriesSkipped(ILogger logger, long count);
}
