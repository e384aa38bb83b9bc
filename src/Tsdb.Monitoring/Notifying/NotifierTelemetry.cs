using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Tsdb.Monitoring.Sources;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Counts and logs what happens to alerts, with the metric names of Prometheus. Safe for concurrent use.</summary>
internal sealed class NotifierTelemetry
{
    private const string Prefix = "prometheus_notifications_";

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<(string Alertmanager, string Reason), long> _loggedAt = []; // expires, because a reason may quote a response
    private long _dropped;

    /// <summary>Creates the instruments, which report the destinations that exist at each collection.</summary>
    public NotifierTelemetry(MonitoringServices services, Func<IEnumerable<IAlertDestination>> senders)
    {
        _time = services.Time;
        Logger = services.Logging.CreateLogger<Notifier>();
        Meter meter = services.Meter;
        meter.CreateObservableCounter(Prefix + "sent", () => Measure(sender => sender.Sent), description: "Alerts sent, including failed attempts.");
        meter.CreateObservableCounter(Prefix + "errors", () => Measure(sender => sender.Errors), description: "Alerts in requests that failed.");
        meter.CreateObservableCounter(Prefix + "dropped", () => Interlocked.Read(ref _dropped), description: "Alerts that a destination never got.");
        meter.CreateObservableGauge(Prefix + "alertmanagers_discovered", () => senders().LongCount(), description: "Destinations that get alerts.");

        // Without labels, since the usual alerting rule divides one by the other.
        meter.CreateObservableGauge(Prefix + "queue_capacity", () => (long)AlertQueue.Capacity, description: "The capacity of each queue.");
        meter.CreateObservableGauge(
            Prefix + "queue_length", () => (long)senders().Select(sender => sender.Queued).DefaultIfEmpty().Max(), description: "The longest queue.");

        IEnumerable<Measurement<long>> Measure(Func<IAlertDestination, long> read) => senders().GroupBy(sender => sender.Name)
            .Select(same => new Measurement<long>(same.Sum(read), new KeyValuePair<string, object?>("alertmanager", same.Key)));
    }

    public ILogger Logger { get; }

    /// <summary>Counts dropped alerts, and logs each reason at most once a minute.</summary>
    public void Drop(int count, string alertmanager, string reason)
    {
        if (count == 0)
        {
            return;
        }

        Interlocked.Add(ref _dropped, count);
        foreach (KeyValuePair<(string, string), long> expired in _loggedAt.Where(entry => _time.GetElapsedTime(entry.Value) >= LogInterval))
        {
            _loggedAt.TryRemove(expired);
        }

        if (_loggedAt.TryAdd((alertmanager, reason), _time.GetTimestamp()))
        {
            Logger.Dropped(count, alertmanager, reason);
        }
    }
}
