using Microsoft.Extensions.Time.Testing;
using Tsdb.Storage.Flushing;

namespace Tsdb.Storage.Tests.Flushing;

public sealed class BurstDetectorTests
{
    [TestCase(new[] { 9000, 9000, 500, 40, 40, 40 }, 10, ExpectedResult = "...x..", TestName = "HasEnded_ImportBesideScrapes_Once")]
    [TestCase(new[] { 9000, 8000, 9000, 7000, 9000 }, 10, ExpectedResult = ".....", TestName = "HasEnded_SteadyLoad_Never")]
    [TestCase(new[] { 9000, 0, 0, 9000, 0, 0 }, 9000, ExpectedResult = "......", TestName = "HasEnded_SlowScrapesOfManySeries_Never")]
    [TestCase(new[] { 900, 0, 900, 0 }, 1, ExpectedResult = "....", TestName = "HasEnded_SmallBatches_Never")]
    public string HasEnded(int[] thousandSamplesPerMinute, int thousandSeries) => Run(thousandRecovered: 0, thousandSamplesPerMinute, thousandSeries);

    [TestCase(3000, new[] { 40, 40, 40 }, 10, ExpectedResult = "x..", TestName = "HasEnded_RestartAfterAnImport_Once")]
    [TestCase(3000, new[] { 0, 0 }, 100, ExpectedResult = "x.", TestName = "HasEnded_RestartWithTheLastPartOfAWideImport_Once")]
    [TestCase(3000, new[] { 9000, 9000, 0, 0 }, 10, ExpectedResult = "..x.", TestName = "HasEnded_ImportResumesAfterARestart_AtItsEnd")]
    [TestCase(3000, new[] { 1000, 1000, 1000 }, 10, ExpectedResult = "...", TestName = "HasEnded_RestartUnderHeavyLoad_Never")]
    [TestCase(900, new[] { 0, 0 }, 1, ExpectedResult = "..", TestName = "HasEnded_RestartWithFewSamples_Never")]
    public string HasEndedAfterRestart(int thousandRecovered, int[] thousandSamplesPerMinute, int thousandSeries) =>
        Run(thousandRecovered, thousandSamplesPerMinute, thousandSeries);

    private static string Run(int thousandRecovered, int[] thousandSamplesPerMinute, int thousandSeries)
    {
        var time = new FakeTimeProvider();
        var detector = new BurstDetector(time, 1000 * thousandRecovered);
        long appended = 0;
        return string.Concat(thousandSamplesPerMinute.Select(thousands =>
        {
            time.Advance(TimeSpan.FromMinutes(1));
            return detector.HasEnded(appended += 1000 * thousands, 1000 * thousandSeries) ? 'x' : '.';
        }));
    }
}
