using Tsdb.Model.Labels;
using Tsdb.Rules;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Monitoring;

/// <summary>Sends the alert <c>TsdbShardGroupDown</c>. No rule of this cluster can, because its query would need that group.</summary>
/// <remarks>Every node sends it, with or without a quorum. The labels are equal, so an Alertmanager keeps one alert.</remarks>
internal sealed class GroupDownAlerts(
    IClusterHost cluster, AlertingService alerting, ExternalUrl externalUrl, ServerOptions options, TimeProvider time, ILogger<GroupDownAlerts> logger)
    : BackgroundService
{
    private const int ResendsUntilExpiry = 4; // as for a rule

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, (AlertNotification Alert, DateTimeOffset SentAt)> _firing = [];

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new BackgroundLoop("group_alerts", Interval, time).RunAsync(() => SendAsync(stoppingToken), logger, stoppingToken);

    private Task SendAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<(string Group, string Reason)> outages = cluster.Outages;
        (DateTimeOffset now, TimeSpan resendDelay) = (time.GetUtcNow(), options.Monitoring.ResendDelay);
        List<AlertNotification> due = [];
        foreach (string group in _firing.Keys.Except(outages.Select(outage => outage.Group)).ToArray())
        {
            due.Add(_firing[group].Alert with { EndsAt = now, IsResolved = true });
            _firing.Remove(group);
        }

        foreach ((string group, string reason) in outages)
        {
            bool isFiring = _firing.TryGetValue(group, out (AlertNotification Alert, DateTimeOffset SentAt) last);
            if (!isFiring || (now - last.SentAt).Duration() >= resendDelay)
            {
                due.Add(new AlertNotification(
                    LabelSet.Of(("alertname", "TsdbShardGroupDown"), ("group", group), ("severity", "critical")),
                    new Dictionary<string, string> { ["summary"] = $"Shard group {group} is down, as seen from {cluster.NodeName}: {reason}" },
                    isFiring ? last.Alert.StartsAt : now, now + (ResendsUntilExpiry * (resendDelay + Interval)), IsResolved: false, externalUrl.Text));
                _firing[group] = (due[^1], now);
            }
        }

        return due.Count == 0 ? Task.CompletedTask : alerting.Notifier.SinkFor(tenant: null).SendAsync(due, cancellationToken).AsTask();
    }
}
