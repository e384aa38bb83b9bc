using Tsdb.Model.Labels;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Sends alerts to every configured Alertmanager and webhook, each through queues of its own. Safe for concurrent use.</summary>
internal sealed class Notifier : IAsyncDisposable
{
    /// <summary>Names the recipient in the log when there is none yet.</summary>
    public const string Undiscovered = "an Alertmanager that is not discovered yet";

    private const string TenantLabel = "tenant";
    private const int AlertsPerTurn = 256; // other tenants wait for the lock while they are relabeled

    private readonly Lock _gate = new(); // guards the sets and the fields below that change; taken before the locks of discovery and of the queues
    private readonly MonitoringServices _services;
    private readonly NotifierTelemetry _telemetry;
    private readonly DiscoveryManager _discovery;
    private readonly AlertmanagerSet _extra;
    private readonly List<WebhookSender> _webhooks = [];
    private readonly List<Task> _retiring = [];
    private AlertQueue? _early = new(); // the alerts before the first configuration
    private AlertmanagerSet[] _sets = [];
    private Relabeler _relabeling = Relabeler.None;
    private LabelSet _externalLabels = LabelSet.Empty;
    private bool _isDisposed;

    /// <summary>Creates a notifier, which keeps alerts until <see cref="Apply"/> is called.</summary>
    /// <param name="services">The services.</param>
    /// <param name="extraUrls">The base URLs of Alertmanagers in addition to those of the configuration.</param>
    /// <param name="webhooks">The webhooks.</param>
    /// <exception cref="ConfigurationException">The template of a webhook is invalid.</exception>
    public Notifier(MonitoringServices services, IReadOnlyList<Uri> extraUrls, params IEnumerable<WebhookOptions> webhooks)
    {
        _services = services;
        _telemetry = new NotifierTelemetry(services, () => [.. Collect(set => set.Senders), .. _webhooks]);
        _webhooks = [.. webhooks.Select(webhook => new WebhookSender(services, _telemetry, webhook))];
        foreach (WebhookSender webhook in _webhooks.Where(webhook => webhook.PrintsNoValue))
        {
            _telemetry.Logger.UnknownField(webhook.Name);
        }

        _extra = new AlertmanagerSet(services, _telemetry, AlertmanagerConfig.Default, Retire);
        _discovery = new DiscoveryManager(services, "notify");
        _discovery.Changed += FollowDiscovery;
        lock (_gate)
        {
            _extra.Update(extraUrls.Select(AlertsUrlOf), hasReported: true);
        }
    }

    /// <summary>The URLs that alerts are sent to, without passwords.</summary>
    public IReadOnlyList<string> ActiveUrls => Collect(set => set.Senders.Select(sender => sender.Name));

    /// <summary>The URLs of the discovered Alertmanagers that relabeling drops.</summary>
    public IReadOnlyList<string> DroppedUrls => Collect(set => set.DroppedUrls);

    // The metrics can be collected before the constructor has ended.
    private IEnumerable<AlertmanagerSet> AllSets => _extra?.Senders.Any() == true ? [.. _sets, _extra] : _sets;

    /// <summary>Replaces the configuration. Unchanged entries keep their queues, and changed ones take over the unsent alerts.</summary>
    public void Apply(AlertingConfig config, LabelSet externalLabels)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            List<AlertmanagerSet> former = [.. _sets];
            AlertmanagerSet[] sets = [.. config.Alertmanagers.Where(entry => entry.Discovery.Count > 0).Select(entry =>
                former.Find(set => set.Config.Fingerprint == entry.Fingerprint) is { } same && former.Remove(same)
                    ? same
                    : new AlertmanagerSet(_services, _telemetry, entry, Retire))];
            var successors = new Queue<AlertmanagerSet>(sets.Except(_sets));
            foreach (QueuedAlert[] unsent in former.Select(set => set.Close()))
            {
                successors.TryDequeue(out AlertmanagerSet? successor);
                successor?.Keep(unsent);
                _telemetry.Drop(successor is null ? unsent.Length : 0, "a removed Alertmanager", "it is no longer configured");
            }

            (_sets, _relabeling, _externalLabels) = (sets, config.AlertRelabeling, externalLabels);
            _discovery.Apply(sets.Index().ToDictionary(set => NameOf(set.Index), set => set.Item.Config.Discovery));
            QueuedAlert[] early = _early?.TakeAll() ?? [];
            _early = null;
            Send(early);
        }
    }

    /// <summary>Returns the sink for the rules of a tenant. It only queues, so it completes immediately.</summary>
    /// <param name="tenant">The tenant's name; null for the default tenant.</param>
    /// <param name="isResponsible">See <see cref="QueuedAlert.IsResponsible"/>.</param>
    public IAlertSink SinkFor(string? tenant, Func<bool>? isResponsible = null) => new Sink(this, tenant ?? "", isResponsible);

    /// <summary>Returns an alert as the receivers get it; null if relabeling drops it.</summary>
    public QueuedAlert? Address(QueuedAlert alert)
    {
        lock (_gate)
        {
            return Label(alert);
        }
    }

    /// <summary>Returns the webhooks that get the alerts of a tenant, which is null for the default one.</summary>
    public WebhookSender[] WebhooksOf(string? tenant) => [.. _webhooks.Where(webhook => webhook.Options.Tenants.Contains(tenant ?? ""))];

    /// <summary>Sends the queued alerts, for at most 10 s, and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        Task drained;
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
            drained = Task.WhenAll([.. _retiring, .. AllSets.Select(set => set.DrainAsync()), .. _webhooks.Select(hook => hook.DisposeAsync().AsTask())]);
        }

        await _discovery.DisposeAsync().ConfigureAwait(false);
        await drained.ConfigureAwait(false);
    }

    private static string NameOf(int set) => $"config-{set}";

    private static Uri AlertsUrlOf(Uri url) => new(url.GetLeftPart(UriPartial.Path).TrimEnd('/') + AlertmanagerConfig.AlertsPath + url.Query);

    private T[] Collect<T>(Func<AlertmanagerSet, IEnumerable<T>> select)
    {
        lock (_gate)
        {
            return _isDisposed ? [] : [.. AllSets.SelectMany(select)];
        }
    }

    private void FollowDiscovery()
    {
        lock (_gate)
        {
            for (int i = 0; i < _sets.Length && !_isDisposed; i++)
            {
                bool hasReported = _discovery.HasReported(NameOf(i)); // read first: the groups are then at least as new
                _sets[i].Update(_discovery.GroupsOf(NameOf(i)), hasReported);
            }
        }
    }

    private void Retire(AlertmanagerSender sender)
    {
        _retiring.RemoveAll(task => task.IsCompletedSuccessfully);
        _retiring.Add(sender.DisposeAsync().AsTask());
    }

    private void Send(QueuedAlert[] alerts)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                _telemetry.Drop(AllSets.Any() ? alerts.Length : 0, "all Alertmanagers", "they came after the shutdown");
            }
            else if (_early is not null)
            {
                _telemetry.Drop(_early.Add(alerts), Undiscovered, "too many alerts are waiting");
            }
            else if (AllSets.Any() || _webhooks.Count > 0)
            {
                QueuedAlert[] labeled = [.. alerts.Select(Label).OfType<QueuedAlert>()];
                AllSets.ToList().ForEach(set => set.Add(labeled));
                _webhooks.ForEach(webhook => webhook.Add(labeled));
            }
        }
    }

    private QueuedAlert? Label(QueuedAlert queued)
    {
        LabelSet labels = queued.Tenant is "" ? queued.Alert.Labels : LabelMaps.WithDefaults(LabelSet.Of((TenantLabel, queued.Tenant)), queued.Alert.Labels);
        return queued.With(_relabeling.Apply(LabelMaps.WithDefaults(labels, _externalLabels))) is { } labeled
            ? labeled with { GroupLabels = LabelSet.Of([.. labeled.Alert.Labels.Where(IsOfGroup).Select(label => (label.Name, label.Value))]) }
            : null;

        // With the external labels, one server does not close the group of another that uses the same receiver.
        bool IsOfGroup(Label label) =>
            label.Name == AlertSeries.NameLabel || (label.Name == TenantLabel && queued.Tenant is not "") || _externalLabels[label.Name].Length > 0;
    }

    private sealed class Sink(Notifier notifier, string tenant, Func<bool>? isResponsible) : IAlertSink
    {
        public ValueTask SendAsync(IReadOnlyList<AlertNotification> alerts, CancellationToken cancellationToken)
        {
            foreach (QueuedAlert[] turn in alerts.Select(alert => new QueuedAlert(tenant, alert) { IsResponsible = isResponsible }).Chunk(AlertsPerTurn))
            {
                notifier.Send(turn);
            }

            return ValueTask.CompletedTask;
        }
    }
}
