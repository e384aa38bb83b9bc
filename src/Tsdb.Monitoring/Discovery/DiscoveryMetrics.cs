using System.Diagnostics.Metrics;

namespace Tsdb.Monitoring.Discovery;

/// <summary>The failure counters of service discovery, under Prometheus' names.</summary>
internal static class DiscoveryMetrics
{
    private static readonly Dictionary<string, string> OwnCounters = new()
    {
        ["file"] = "prometheus_sd_file_read_errors",
        ["http"] = "prometheus_sd_http_failures",
        ["dns"] = "prometheus_sd_dns_lookup_failures",
        ["kubernetes"] = "prometheus_sd_kubernetes_failures",
    };

    /// <summary>Makes the counters appear that Prometheus has whether or not their mechanism is in use.</summary>
    public static void Register(Meter meter) => OwnCounters.Keys.ToList().ForEach(mechanism => CountOwn(meter, mechanism, 0));

    /// <summary>Counts failures. Counting zero makes the series appear, so that <c>increase</c> sees the first failure.</summary>
    public static void CountFailures(Meter meter, string mechanism, int count)
    {
        CountOwn(meter, mechanism, count);
        if (mechanism is "http" or "dns" or "docker")
        {
            meter.CreateCounter<long>("prometheus_sd_refresh_failures", description: "Failed refreshes of service discovery.")
                .Add(Math.Min(count, 1), KeyValuePair.Create<string, object?>("mechanism", mechanism));
        }
    }

    // A meter returns the existing counter of a name.
    private static void CountOwn(Meter meter, string mechanism, int count)
    {
        if (OwnCounters.TryGetValue(mechanism, out string? name))
        {
            meter.CreateCounter<long>(name, description: $"Failures of {mechanism} service discovery.").Add(count);
        }
    }
}
