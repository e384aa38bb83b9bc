namespace Tsdb.Monitoring.Scraping;

/// <summary>The outcome of a target's last scrape.</summary>
/// <param name="At">The time of its samples.</param>
/// <param name="Duration">How long the request and parsing took.</param>
/// <param name="IsUp">True if its samples were stored.</param>
/// <param name="Error">Why it failed, or what of it was ignored; null if nothing.</param>
internal sealed record ScrapeResult(DateTimeOffset At, TimeSpan Duration, bool IsUp, string? Error);
