using Tsdb.Monitoring.Scraping;

namespace Tsdb.Monitoring.Tests.Scraping;

public sealed class ScrapeIntervalsTests
{
    [TestCase(500, ExpectedResult = "500ms")]
    [TestCase(1500, ExpectedResult = "1.5s")]
    [TestCase(15_000, ExpectedResult = "15s")]
    [TestCase(60_000, ExpectedResult = "1m0s")]
    [TestCase(90_000_000, ExpectedResult = "25h0m0s")]
    public string LabelOf_Interval_IsSpelledAsInGo(int milliseconds) => ScrapeIntervals.LabelOf(TimeSpan.FromMilliseconds(milliseconds));
}
