using Tsdb.Cluster.Following;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>A simulated server that is accepting requests.</summary>
/// <param name="port">Its network endpoint.</param>
/// <param name="member">Its cluster member.</param>
/// <param name="database">Its database; null if it stores no data.</param>
internal sealed class RunningServer(Port port, ClusterMember member, TimeSeriesDatabase? database) : IAsyncDisposable
{
    private const int MaxRequests = 100;

    private readonly SemaphoreSlim _requests = new(MaxRequests); // its wait handle is never used, so it needs no disposal
    private volatile bool _isClosed;

    public Port Port => port;

    public ClusterMember Member => member;

    public TimeSeriesDatabase? Database => database;

    /// <summary>True if it is a serving primary.</summary>
    public bool TakesWrites => GetRole() is { TakesWrites: true };

    /// <summary>Reads raw samples. Throws if one is returned twice.</summary>
    public static Dictionary<(LabelSet Series, long TimestampNs), double> Read(TimeSeriesDatabase source, LabelMatcher[] matchers, ReadingNotes notes)
    {
        var samples = new Dictionary<(LabelSet, long), double>();
        using ISeriesCursor cursor = source.SeriesSource.Select(new SeriesSelection(matchers, TimeRange.All) { Notes = notes }, CancellationToken.None);
        while (cursor.MoveNext())
        {
            foreach (Model.Samples.Sample sample in cursor.Columns.ReadSamples())
            {
                samples.Add((LabelSet.FromCanonical(cursor.Labels), sample.TimestampNs), sample.Value);
            }
        }

        return samples;
    }

    /// <summary>Applies a write or deletion if this server is the primary.</summary>
    /// <returns>The epoch in which the change was acknowledged; null if it was not acknowledged, in which case it may still take effect.</returns>
    public async Task<uint?> TryChangeAsync(Func<TimeSeriesDatabase, Task> change)
    {
        await _requests.WaitAsync();
        try
        {
            if (_isClosed || database is null || member.Primary is not null || GetRole() is not { } before)
            {
                return null;
            }

            await change(database);
            return port.IsDead || GetRole() is not { } after ? null : after.Term == before.Term && after.TakesWrites ? (uint)before.Term : 0;
        }
        catch (UnavailableException)
        {
            return null;
        }
        finally
        {
            _requests.Release();
        }
    }

    /// <summary>Serves a request over all shard groups, on a thread that may block; null if a client would get a 503.</summary>
    public async Task<T?> TryRouteAsync<T>(Func<TimeSeriesDatabase, Task<T?>> request, bool allowsPartial = false)
        where T : class
    {
        await _requests.WaitAsync();
        try
        {
            T? result = _isClosed || !member.Router.CanRoute
                ? null
                : await await DedicatedThread.RunAsync(() => request(member.Router.DatabaseOf(database!.Tenant, allowsPartial)));
            return port.IsDead ? null : result;
        }
        catch (Exception error) when (error is UnavailableException || port is { IsDead: true } or { Services: null })
        {
            return null;
        }
        finally
        {
            _requests.Release();
        }
    }

    /// <summary>Reads samples; null if a client would get a warning or an error.</summary>
    public async Task<Dictionary<(LabelSet Series, long TimestampNs), double>?> TryReadAsync(LabelMatcher[] matchers)
    {
        await _requests.WaitAsync();
        try
        {
            if (_isClosed || database is null || member.StaleReason is not null)
            {
                return null;
            }

            var notes = new ReadingNotes();
            Dictionary<(LabelSet, long), double> samples = Read(database, matchers, notes);
            return notes.Warnings.Count > 0 || member.StaleReason is not null || port.IsDead ? null : samples;
        }
        finally
        {
            _requests.Release();
        }
    }

    /// <summary>Waits for requests in flight, then closes the database.</summary>
    public async ValueTask DisposeAsync()
    {
        for (int i = 0; i < MaxRequests; i++)
        {
            await _requests.WaitAsync();
        }

        if (database is not null)
        {
            await database.DisposeAsync();
        }

        _isClosed = true;
        _requests.Release(MaxRequests);
    }

    // Returns the role that the server reports to its peers; null once it is stopping.
    private RoleReply? GetRole() => port.Services?.Services.OfType<FollowingService>().Single().ShowRole(new ShowRoleRequest(), null!).Result;
}
