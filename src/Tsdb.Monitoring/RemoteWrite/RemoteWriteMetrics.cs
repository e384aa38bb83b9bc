using System.Diagnostics.Metrics;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>The instruments of outgoing remote write, with the names and labels of Prometheus.</summary>
internal static class RemoteWriteMetrics
{
    private const string Prefix = "prometheus_remote_storage_";

    /// <summary>Creates the instruments, which report the endpoints that exist at each collection.</summary>
    public static void Register(Meter meter, Func<IEnumerable<EndpointStatistics>> endpoints)
    {
        foreach (OutgoingKind kind in Enum.GetValues<OutgoingKind>())
        {
            string noun = kind.ToString().ToLowerInvariant();
            Outcomes(kind, Prefix + noun, "total", $"{kind} sent, including retries.");
            Outcomes(kind, $"{Prefix}{noun}_failed", "failed", $"{kind} that the receiver rejected.");
            if (kind != OutgoingKind.Metadata)
            {
                Outcomes(kind, $"{Prefix}{noun}_retried", "retried", $"{kind} sent again after a temporary failure.");
                Outcomes(kind, $"{Prefix}{noun}_dropped", "dropped", $"{kind} that were not sent.");
            }
        }

        Outcomes(OutgoingKind.Samples, "tsdb_remote_write_unsupported_values", "unsupported", "Strings that were omitted, and wide integers sent as floats.");
        Counter(Prefix + "bytes", endpoint => endpoint.SentBytes, "Compressed bytes sent.");
        Counter("tsdb_remote_write_possible_gaps", endpoint => endpoint.Gaps, "Events after which the receiver may lack samples; the log has the details.");
        Gauge("samples_pending", endpoint => endpoint.Pending, "Samples that have been read and not yet sent.");
        Gauge("shards", endpoint => endpoint.Shards, "Concurrent requests in use.");
        Gauge("shards_desired", endpoint => endpoint.DesiredShards, "Concurrent requests that the pending samples call for.");
        Gauge("shards_min", endpoint => endpoint.Config.Queue.MinShards, "The configured min_shards.");
        Gauge("shards_max", endpoint => endpoint.Config.Queue.MaxShards, "The configured max_shards.");
        Gauge("shard_capacity", endpoint => endpoint.Config.Queue.Capacity, "The configured capacity.");
        Gauge("max_samples_per_send", endpoint => endpoint.Config.Queue.MaxSamplesPerSend, "The configured max_samples_per_send.");
        Gauge("queue_highest_timestamp_seconds", endpoint => endpoint.HighestQueuedMs / 1e3, "The highest timestamp to send.");
        Gauge("queue_highest_sent_timestamp_seconds", endpoint => endpoint.HighestSentMs / 1e3, "The highest timestamp that the receiver accepted.");
        meter.CreateObservableGauge(
            Prefix + "highest_timestamp_in_seconds", () => endpoints().Select(endpoint => endpoint.HighestQueuedMs / 1e3).DefaultIfEmpty().Max(),
            description: "The highest timestamp to send to any endpoint.");

        void Outcomes(OutgoingKind kind, string name, string outcome, string description) => meter.CreateObservableCounter(
            name,
            () => endpoints().SelectMany(endpoint => endpoint.CountsOf(kind, outcome).Select(entry => Measure(endpoint, entry.Count, entry.Reason))),
            description: description);

        void Counter(string name, Func<EndpointStatistics, long> read, string description) =>
            meter.CreateObservableCounter(name, () => endpoints().Select(endpoint => Measure(endpoint, read(endpoint))), description: description);

        void Gauge(string name, Func<EndpointStatistics, double> read, string description) =>
            meter.CreateObservableGauge(Prefix + name, () => endpoints().Select(endpoint => Measure(endpoint, read(endpoint))), description: description);
    }

    private static Measurement<T> Measure<T>(EndpointStatistics endpoint, T value, string? reason = null)
        where T : struct
    {
        KeyValuePair<string, object?>[] tags = [new("remote_name", endpoint.Config.Name), new("url", endpoint.Config.PublicUrl)];
        return new Measurement<T>(value, reason is null ? tags : [.. tags, new("reason", reason)]);
    }
}
