using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Tests.Querying;

public sealed class MetricWatchTests
{
    private const string Metrics =
        "# HELP held_bytes What is held.\n# TYPE held_bytes gauge\n"
        + "held_bytes{of=\"a\"} 3\nheld_bytes{of=\"b\"} 1.5e3\nheld_bytes_total 7\nother 9\n";

    [Test]
    public void Sum_SeveralSeries_IgnoresOtherMetrics() => Assert.That(Watch("held_bytes").Sum(Metrics), Is.EqualTo(1503));

    [Test]
    public void Sum_OneSeriesWithoutLabels_IsItsValue() => Assert.That(Watch("other").Sum(Metrics), Is.EqualTo(9));

    [Test]
    public void Sum_NoSuchMetric_Fails() => Assert.That(() => Watch("held").Sum(Metrics), Throws.TypeOf<FormatException>());

    private static MetricWatch Watch(string name) => new(new Uri("http://localhost/"), name);
}
