namespace Tsdb.LoadGenerator.Fleet;

/// <summary>The size and time range of a fleet's data. Plans that differ only in their scrapes are parts of the same data.</summary>
internal sealed record FleetPlan
{
    public const int ScrapeIntervalMs = 15_000;

    public required int HostCount { get; init; }

    /// <summary>The start of scrape 0, Unix seconds. Each host is scraped at its own offset within the interval.</summary>
    public required long StartSeconds { get; init; }

    /// <summary>The index of the first scrape to write.</summary>
    public int FirstScrape { get; init; }

    public required int ScrapeCount { get; init; }

    /// <summary>The number of scrapes after which a host's pod is replaced, and with it all of its series; 0 for never.</summary>
    public int PodLifetimeScrapes { get; init; }

    /// <summary>The number of HA replicas that each send every scrape, with the label <c>replica</c>; 0 for one sender without it.</summary>
    public int ReplicaCount { get; init; }

    /// <summary>Samples per request. The default is Prometheus' <c>max_samples_per_send</c>.</summary>
    public int SamplesPerRequest { get; init; } = 2000;
}
