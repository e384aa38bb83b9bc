using System.Security.Cryptography;
using Tsdb.Embedded;
using Tsdb.Embedded.Forwarding;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Sources;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Sends the writes of a tenant to the configured receivers, and saves how far each has got. Safe for concurrent use.</summary>
internal sealed class RemoteWriteManager : IAsyncDisposable
{
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SettleInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new(); // orders Apply, Save and disposal
    private readonly RemoteWriteContext _context;
    private readonly string _path;
    private readonly string _id = RandomNumberGenerator.GetHexString(RouteProbe.IdLength);
    private readonly CancellationTokenSource _stopping = new();
    private volatile Dictionary<string, EndpointQueue> _queues = []; // by name; replaced whole
    private Dictionary<string, SendPosition> _saved = []; // the content of the file
    private bool _isSavedAsSendingAll; // likewise
    private Task _retiring = Task.CompletedTask; // the queues that have been replaced or removed
    private Task? _saving; // started by the first Apply
    private bool _isSaveFailing;
    private bool _isDisposed;

    /// <summary>Creates a manager without endpoints. Dispose it before the database.</summary>
    /// <param name="services">The services.</param>
    /// <param name="database">The open root database.</param>
    /// <param name="dataDirectory">Its directory.</param>
    /// <param name="tenant">The tenant whose series are sent.</param>
    /// <param name="isPrimary">Returns true while this node is a single server or a primary; polled every second.</param>
    /// <param name="ownedShards">Returns the virtual shards of this node's group; null unless the cluster is sharded.</param>
    /// <param name="sources">What decides on the databases that are sent.</param>
    public RemoteWriteManager(
        MonitoringServices services, TimeSeriesDatabase database, string dataDirectory, TenantId tenant, Func<bool> isPrimary, Func<ShardSet?> ownedShards,
        DatabaseSources sources)
    {
        var series = SeriesNamespace.Of(tenant);
        _context = new RemoteWriteContext(services, database.Storage, series, isPrimary, ownedShards, new SentDatabases(database.Storage, series, sources));
        _path = Path.Combine(dataDirectory, PositionFile.Name);
        RemoteWriteMetrics.Register(services.Meter, () => _queues.Values.Select(queue => queue.Statistics));
    }

    /// <summary>Starts, changes and stops endpoints. One that keeps its name, or without a name its URL, keeps its position; a new one starts now.</summary>
    public void Apply(IReadOnlyList<RemoteWriteConfig> configs, LabelSet externalLabels)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            Dictionary<string, SendPosition> resumed = _saving is null ? _saved = Load() : [];
            Dictionary<string, EndpointQueue> former = new(_queues), next = [];
            foreach (RemoteWriteConfig config in configs.Where(config => config.Url is not null))
            {
                next[config.Name] = !former.Remove(config.Name, out EndpointQueue? queue)
                    ? Start(config, externalLabels, resumed.GetValueOrDefault(config.Name))
                    : queue.Statistics.Config.Fingerprint == config.Fingerprint && queue.ExternalLabels == externalLabels ? queue
                    : new EndpointQueue(_context, config, externalLabels, queue.Progress, Retire(queue.DisposeAsync().AsTask()));
            }

            foreach (EndpointQueue queue in former.Values)
            {
                Retire(RemoveAsync(queue));
            }

            foreach ((string name, SendPosition position) in resumed.Where(entry => !next.ContainsKey(entry.Key)))
            {
                ReportRemoved(name, position);
            }

            _queues = next;
            if (_saving is null)
            {
                _context.Storage.Log.EndOpeningHold();
            }

            if (next.Count == 0)
            {
                _context.Databases.AwaitsRecord = false;
            }

            Save(); // a crash must not move the start of a new endpoint
            _saving ??= Task.WhenAll(
                new BackgroundLoop("send_positions", SaveInterval, _context.Time).RunAsync(BackgroundLoop.Round(Save), _context.Logger, _stopping.Token),
                new BackgroundLoop("kept_databases", SettleInterval, _context.Time).RunAsync(SettleAsync, _context.Logger, _stopping.Token));
        }
    }

    /// <summary>Passes on a forwarding site's probe, and returns where it ends.</summary>
    /// <remarks>
    /// Selectors or relabeling may keep a series from going around, as when a center returns only the results of its rules to a site. So a route with either
    /// is not followed.
    /// </remarks>
    public async Task<RouteEnd> PassOnAsync(RouteProbe probe, CancellationToken cancellationToken)
    {
        if (probe.IsSelective || probe.EndAt(_id) is not null)
        {
            return RouteEnd.Elsewhere;
        }

        IEnumerable<RemoteWriteConfig> unfiltered = _queues.Values.Select(queue => queue.Statistics.Config).Where(config => config.Relabeling.IsEmpty);
        RouteEnd[] ends = await Task.WhenAll(unfiltered.Select(PassToAsync)).ConfigureAwait(false);
        return ends.DefaultIfEmpty(RouteEnd.Elsewhere).Max();

        async Task<RouteEnd> PassToAsync(RemoteWriteConfig config)
        {
            using var client = new EndpointClient(_context.Services, config);
            return await client.PassOnAsync(probe.Through(_id, isSelective: false), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sends what is left for at most 5 s, and saves the positions.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll([_saving ?? Task.CompletedTask, _retiring, .. _queues.Values.Select(queue => queue.DisposeAsync().AsTask())]).ConfigureAwait(false);
        Save();
        _queues.Values.ToList().ForEach(queue => queue.Progress.Dispose());
        _queues = [];
        _stopping.Dispose();
    }

    private EndpointQueue Start(RemoteWriteConfig config, LabelSet externalLabels, SendPosition? saved)
    {
        bool isForeign = saved is not null && !SendProgress.Fits(_context.Storage.Log, saved);
        SendPosition position = isForeign ? saved!.ByTime() : saved ?? new SendPosition(null, _context.NowNs, _context.OwnedShards());
        var queue = new EndpointQueue(_context, config, externalLabels, new SendProgress(_context.Storage.Log, position), Task.CompletedTask);
        if (isForeign)
        {
            queue.Statistics.CatchUp(position.TimeNs, "its position does not match the WAL");
        }

        return queue;
    }

    // This cannot wait for the first row of a table: after a restart, the databases of this run could not be told from the earlier ones.
    private Task SettleAsync() => _queues.Count > 0 ? _context.Databases.SettleAsync(_stopping.Token) : Task.CompletedTask;

    private Task Retire(Task stopping)
    {
        _retiring = Task.WhenAll(_retiring, stopping);
        return stopping;
    }

    private async Task RemoveAsync(EndpointQueue queue)
    {
        await queue.DisposeAsync().ConfigureAwait(false);
        queue.Progress.Dispose();
        ReportRemoved(queue.Statistics.Title, queue.Progress.Position);
    }

    private void ReportRemoved(string endpoint, SendPosition position)
    {
        string until = Timestamps.ToText(position.SentBeforeNs);
        _context.Logger.Removed(endpoint, until);
    }

    private Dictionary<string, SendPosition> Load()
    {
        try
        {
            if (!_context.Services.Files.FileExists(_path))
            {
                return [];
            }

            byte[] bytes = _context.Services.Files.ReadWhole(_path);
            Dictionary<string, SendPosition> positions = PositionFile.Decode(bytes, _path);
            _context.Databases.AwaitsRecord = _isSavedAsSendingAll = PositionFile.HasSentAll(bytes, _path);
            return positions;
        }
        catch (Exception error) when (error is CorruptionException or IOException or UnauthorizedAccessException)
        {
            _context.Logger.PositionsLost(error.Message);
            return [];
        }
    }

    private void Save()
    {
        lock (_gate)
        {
            var positions = _queues.ToDictionary(entry => entry.Key, entry => entry.Value.Progress.Position);
            bool hasSentAll = positions.Count > 0 && _context.Databases.AwaitsRecord;
            if (hasSentAll == _isSavedAsSendingAll && positions.Count == _saved.Count
                && positions.All(entry => _saved.GetValueOrDefault(entry.Key)?.IsEquivalentTo(entry.Value) == true))
            {
                return;
            }

            try
            {
                _context.Services.Files.ReplaceListed(_path, PositionFile.Encode(positions, hasSentAll));
                (_saved, _isSavedAsSendingAll, _isSaveFailing) = (positions, hasSentAll, false);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                if (!_isSaveFailing)
                {
                    _context.Logger.PositionsNotSaved(error.Message);
                }

                _isSaveFailing = true;
            }

            foreach ((string name, SendPosition position) in positions)
            {
                _queues[name].Progress.OnSaved(position);
            }
        }
    }
}
