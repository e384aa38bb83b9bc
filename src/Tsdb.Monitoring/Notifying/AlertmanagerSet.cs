using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;

namespace Tsdb.Monitoring.Notifying;

/// <summary>The Alertmanagers of one configuration entry. While some may be undiscovered, it keeps the alerts for them. Not thread-safe.</summary>
/// <param name="services">The services.</param>
/// <param name="telemetry">Counts and logs.</param>
/// <param name="config">The entry.</param>
/// <param name="retire">Disposes a sender that is no longer needed.</param>
internal sealed class AlertmanagerSet(MonitoringServices services, NotifierTelemetry telemetry, AlertmanagerConfig config, Action<AlertmanagerSender> retire)
{
    private readonly AlertQueue _backlog = new();
    private Dictionary<string, AlertmanagerSender> _senders = []; // by URL
    private bool _isComplete;
    private int _invalidCount;

    public AlertmanagerConfig Config => config;

    public IEnumerable<AlertmanagerSender> Senders => _senders.Values;

    /// <summary>The URLs of the targets that relabeling drops.</summary>
    public IReadOnlyList<string> DroppedUrls { get; private set; } = [];

    public void Add(IEnumerable<QueuedAlert> alerts)
    {
        QueuedAlert[] kept = [.. alerts.Select(alert => alert.With(config.AlertRelabeling.Apply(alert.Alert.Labels))).OfType<QueuedAlert>()];
        foreach (AlertmanagerSender sender in _senders.Values)
        {
            sender.Add(kept);
        }

        if (!_isComplete)
        {
            Keep(kept);
        }
    }

    /// <summary>Keeps alerts that are already relabeled for the Alertmanagers that are discovered next.</summary>
    public void Keep(IEnumerable<QueuedAlert> alerts)
    {
        int dropped = _backlog.Add(alerts);
        telemetry.Drop(_senders.Count == 0 ? dropped : 0, Notifier.Undiscovered, "too many alerts are waiting");
    }

    /// <summary>Follows the result of discovery.</summary>
    public void Update(IReadOnlyList<TargetGroup> groups, bool hasReported)
    {
        (Uri? Url, bool IsDropped)[] targets = [.. groups.SelectMany(group => group.Targets.Select(target => config.Resolve(group, target)))];
        DroppedUrls = [.. targets.Where(target => target.IsDropped).Select(target => target.Url).OfType<Uri>().Select(HttpUrls.Redact)];
        int invalidCount = targets.Count(target => target is (null, false));
        if (invalidCount > _invalidCount)
        {
            telemetry.Logger.InvalidTargets(invalidCount);
        }

        _invalidCount = invalidCount;
        Update(targets.Where(target => !target.IsDropped).Select(target => target.Url).OfType<Uri>(), hasReported);
    }

    /// <summary>Sets the Alertmanagers. Those that are new get what was kept, and what the removed ones had not been sent.</summary>
    public void Update(IEnumerable<Uri> urls, bool hasReported)
    {
        var wanted = urls.DistinctBy(url => url.AbsoluteUri).ToDictionary(url => url.AbsoluteUri);
        bool hasSuccessor = wanted.Count == 0 || !hasReported || wanted.Keys.Except(_senders.Keys).Any();
        foreach ((_, AlertmanagerSender removed) in _senders.Where(entry => !wanted.ContainsKey(entry.Key)))
        {
            QueuedAlert[] unsent = removed.Queue.TakeAll();
            retire(removed);
            telemetry.Drop(hasSuccessor ? 0 : unsent.Length, removed.Name, "it is no longer discovered");

            // The backlog has the newer state of an alert that is in both.
            _backlog.Add([.. unsent, .. _backlog.TakeAll()]);
        }

        QueuedAlert[] backlog = _backlog.TakeAll();
        _senders = wanted.ToDictionary(entry => entry.Key, entry => _senders.GetValueOrDefault(entry.Key) ?? Start(entry.Value, backlog));
        _isComplete = hasReported && _senders.Count > 0;
        _backlog.Add(_isComplete ? [] : backlog);
    }

    /// <summary>Stops sending, and returns the alerts that an Alertmanager has not got.</summary>
    public QueuedAlert[] Close()
    {
        Update(urls: [], hasReported: false);
        return _backlog.TakeAll();
    }

    /// <summary>Drains the queues and stops.</summary>
    public Task DrainAsync()
    {
        telemetry.Drop(_senders.Count == 0 ? _backlog.Counts.Sum() : 0, Notifier.Undiscovered, "none was discovered before the shutdown");
        return Task.WhenAll(_senders.Values.Select(sender => sender.DisposeAsync().AsTask()));
    }

    private AlertmanagerSender Start(Uri url, QueuedAlert[] backlog)
    {
        var sender = new AlertmanagerSender(services, telemetry, config, url);
        sender.Add(backlog);
        return sender;
    }
}
