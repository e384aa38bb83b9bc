using Tsdb.Model.Placement;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The server's settings for all scrapes.</summary>
internal sealed record ScrapeOptions
{
    /// <summary>The largest body, decompressed.</summary>
    public long MaxBodyBytes { get; init; } = 256 << 20;

    /// <summary>The memory that one scrape may use for its new series.</summary>
    public long MaxNewSeriesBytes { get; init; } = MemoryBudget.Server.Bytes / 4;

    /// <summary>True to keep the valid lines of a scrape that has invalid ones.</summary>
    public bool KeepsPartial { get; init; }

    /// <summary>The limits on the labels of any series.</summary>
    public LabelLimits Limits { get; init; } = LabelLimits.Highest;

    /// <summary>How long a series without a staleness marker stays visible.</summary>
    public TimeSpan Lookback { get; init; } = TimeSpan.FromMinutes(5);
}
