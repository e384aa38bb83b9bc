using System.Runtime.CompilerServices;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Storage;

namespace Tsdb.AspNetCore.Live;

/// <summary>Tracks live queries from their first watcher to their last, and limits the number of both. Safe for concurrent use.</summary>
internal sealed class LiveQueries : IDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<LiveRequest, Entry> _entries = []; // guarded by _gate
    private readonly ConditionalWeakTable<TenantStore, StrongBox<int>> _watchersByTenant = []; // counted under _gate
    private readonly StreamOptions _options;
    private readonly QueryGate _queries;
    private readonly IClusterView _cluster;
    private readonly TimeProvider _time;
    private readonly LiveMetrics _metrics;
    private readonly long _maxWatchers;
    private int _watchers; // written under _gate

    public LiveQueries(EndpointOptions options, QueryGate queries, IClusterView cluster, TimeProvider time)
    {
        _options = options.Stream;
        _queries = queries;
        _cluster = cluster;
        _time = time;
        _metrics = new LiveMetrics(() => _watchers, () => _entries.Count);
        _maxWatchers = OpenFileLimit.ConnectionsOf(OpenFileLimit.Read(), options.Http.MaxConnections) * 3 / 4; // leaves connections for writers
    }

    /// <summary>Adds a watcher, which the caller disposes.</summary>
    /// <param name="request">The query to watch.</param>
    /// <param name="description">Describes the evaluations in logs, if this is the first watcher.</param>
    /// <param name="lastId">The last step that the client received; null for none.</param>
    /// <param name="linger">How long the query and its latest result are kept if this is the last watcher to leave.</param>
    /// <exception cref="UnavailableException">There are too many watchers or queries.</exception>
    public Watcher Watch(LiveRequest request, QueryDescription description, long? lastId, TimeSpan linger)
    {
        lock (_gate)
        {
            if (_watchers >= _maxWatchers)
            {
                throw new UnavailableException(
                    $"Too many live query watchers: the limit is {_maxWatchers}, 75% of the connection limit (setting {HttpSettings.MaxConnections.Key}).",
                    RetryAfter);
            }

            StrongBox<int> tenantWatchers = _watchersByTenant.GetOrCreateValue(request.Database.Tenant);
            if (description.Tenant is { IsDefault: false }
                && (tenantWatchers.Value >= _maxWatchers / 2 || !FairShare.Allows(tenantWatchers.Value + 1, _watchers + 1, _maxWatchers)))
            {
                throw new UnavailableException(
                    $"Too many watchers for this tenant: {tenantWatchers.Value}, its share of the server's limit (setting {HttpSettings.MaxConnections.Key}).",
                    RetryAfter);
            }

            Entry entry = _entries.GetValueOrDefault(request) ?? Add(request, description);
            entry.Watchers++;
            _watchers++;
            tenantWatchers.Value++;
            return new Watcher(entry.Query, lastId, _metrics, () => Leave(entry, tenantWatchers, linger));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            foreach (LiveRequest request in _entries.Keys.ToArray())
            {
                RemoveIfUnwatched(request);
            }
        }

        _metrics.Dispose();
    }

    private Entry Add(LiveRequest request, QueryDescription description)
    {
        if (_entries.Count >= _options.MaxQueries && _entries.Keys.Count(other => other.Database.Tenant == request.Database.Tenant) >= _options.MaxQueries)
        {
            throw new UnavailableException(
                $"Too many distinct live queries: the limit is {_options.MaxQueries} (setting {StreamSettings.MaxQueries.Key}).", RetryAfter);
        }

        return _entries[request] = new Entry(
            new LiveQuery(StepGrid.Of(request.Expression, request.StepMs), (stepMs, stop) => EvaluateAsync(request, description, stepMs, stop), _time),
            _time.CreateTimer(_ => RemoveIfUnwatched(request), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan),
            description.Tenant?.QueryMemory);
    }

    // The latest result outlives its evaluation, so a query's largest one is charged to the tenant until the query is removed.
    private void Charge(LiveRequest request, LiveMessage message)
    {
        lock (_gate)
        {
            if (_entries.GetValueOrDefault(request) is { Memory: { } memory } entry && message.Event.Length > entry.ChargedBytes)
            {
                entry.ChargedBytes = memory.TryCharge(message.Event.Length - entry.ChargedBytes, out QueryMemory full)
                    ? message.Event.Length
                    : throw new UnavailableException(
                        $"No memory is left for a live result of {message.Event.Length} bytes: queries use {full.HeldBytes} of {full.MaxBytes} " +
                        $"(setting {full.Setting}).",
                        RetryAfter);
            }
        }
    }

    private void Leave(Entry entry, StrongBox<int> tenantWatchers, TimeSpan linger)
    {
        lock (_gate)
        {
            _watchers--;
            tenantWatchers.Value--;
            if (--entry.Watchers == 0)
            {
                entry.Removal.Change(linger, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void RemoveIfUnwatched(LiveRequest request)
    {
        lock (_gate)
        {
            if (_entries.GetValueOrDefault(request) is { Watchers: 0 } entry)
            {
                _entries.Remove(request);
                entry.Removal.Dispose();
                entry.Query.Dispose();
                entry.Memory?.Release(entry.ChargedBytes);
            }
        }
    }

    // A step is a regular query: it is queued, limited, listed and logged like any other.
    private async Task<LiveMessage> EvaluateAsync(LiveRequest request, QueryDescription description, long stepMs, CancellationToken stop)
    {
        _metrics.Evaluated();
        try
        {
            LiveMessage? message = null;
            string? staleReason = _cluster.StaleReason;
            await _queries.RunAsync(
                description with { Range = (stepMs, stepMs, 0) },
                running => request.Database.Query(request.Expression, stepMs, running.Adapt(request.Parameters), running.Stop),
                async (result, running) =>
                {
                    using (result)
                    {
                        message = await LiveMessage.OfAsync(stepMs, result, running, _options.MaxMessageBytes, staleReason);
                    }

                    Charge(request, message);
                },
                request.Parameters.Timeout,
                stop);
            return message!;
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            return await LiveMessage.OfAsync(stepMs, Failure.Of(error, clientLeft: false));
        }
    }

    private sealed class Entry(LiveQuery query, ITimer removal, QueryMemory? memory)
    {
        public LiveQuery Query => query;

        public ITimer Removal => removal;

        public QueryMemory? Memory => memory;

        public long ChargedBytes { get; set; }

        public int Watchers { get; set; }
    }
}
