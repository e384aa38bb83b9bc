using Tsdb.Model.Labels;

namespace Tsdb.Monitoring.Scraping;

/// <summary>A series of a target that its cache does not have, because another process or an earlier cache scraped it.</summary>
/// <param name="Labels">Its labels.</param>
/// <param name="Newest">Its last sample.</param>
/// <param name="IsLive">True if it needs a staleness marker unless the next scrape has it.</param>
internal readonly record struct FormerSeries(LabelSet Labels, NewestSample Newest, bool IsLive);
