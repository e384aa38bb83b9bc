using Tsdb.Embedded;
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

    private readonly Lock _gate = new(); // orders Apply, Save and disposal
    private readonly RemoteWriteContext _context;
    private readonly string _path;
    private readonly CancellationTokenSource _stopping = new();
    private volatile Dictionary<string, EndpointQueue> _queues = []; // by name; replaced whole
    private Dictionary<string, SendPosition> _saved = []; // the content of the file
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
    public RemoteWriteManager(
        MonitoringServices services, TimeSeriesDatabase database, string dataDirectory, TenantId tenant, Func<bool> isPrimary, Func<ShardSet?> ownedShards)
    {
        _context = new RemoteWriteContext(services, database.Storage, SeriesNamespace.Of(tenant), isPrimary, ownedShards);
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

            Save(); // a crash must not move the start of a new endpoint
            _saving ??= new BackgroundLoop("send_positions", SaveInterval, _context.Time)
                .RunAsync(BackgroundLoop.Round(Save), _context.Logger, _stopping.Token);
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
            return _context.Services.Files.FileExists(_path) ? PositionFile.Decode(_context.Services.Files.ReadWhole(_path), _path) : [];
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
            if (positions.Count == _saved.Count && positions.All(entry => _saved.GetValueOrDefault(entry.Key)?.IsEquivalentTo(entry.Value) == true))
            {
                return;
            }

            try
            {
                _context.Services.Files.ReplaceListed(_path, PositionFile.Encode(positions));
                (_saved, _isSaveFailing) = (positions, false);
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
