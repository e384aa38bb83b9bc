using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Tests.Head.Shards;

/// <summary>Which write patterns count as churn. Samples are written in batches of 1,000, as clients do.</summary>
public sealed class ChurnMeterTests
{
    private const int BatchSamples = 1000;

    private readonly ChurnMeter _meter = new();
    private long _samples;

    [SetUp]
    public void SetUp()
    {
        _meter.Reset();
        _samples = 0;
    }

    [TestCase(3)]
    [TestCase(5)]
    [TestCase(100)]
    public void Observe_SeriesAreReplaced_IsDueInTheSecondOrThirdWave(int samplesPerSeries)
    {
        int turns = 0;
        while (!_meter.IsDue)
        {
            Assert.That(++turns, Is.LessThanOrEqualTo(3));
            WriteTurn(series: 60_000, samplesPerSeries);
        }

        Assert.That(turns, Is.GreaterThanOrEqualTo(2));
    }

    [TestCase(3)]
    [TestCase(5)]
    [TestCase(100)]
    public void Observe_NextWaveStarts_IsDueBeforeAThirdOfItsSeries(int samplesPerSeries)
    {
        WriteTurn(series: 60_000, samplesPerSeries);
        Assert.That(_meter.IsDue, Is.False);

        Write(samples: 20_000, newSeries: 20_000);

        Assert.That(_meter.IsDue, Is.True);
    }

    [TestCase(1_000_000, 3)]
    [TestCase(1_000_000, 20)]
    [TestCase(100_000, 500)]
    public void Observe_ManySeriesAreLoadedAndStay_IsNotDue(int series, int samplesPerSeries)
    {
        WriteTurn(series, samplesPerSeries);

        Assert.That(_meter.IsDue, Is.False);
    }

    [Test]
    public void Observe_FirstLoadWhoseSecondSamplesOvertakeAFifthOfTheFirst_IsNotDue()
    {
        const int series = 1_000_000;
        Write(series * 4 / 5, newSeries: series * 4 / 5);
        Write(series * 4 / 5, newSeries: 0);
        Write(series / 5, newSeries: series / 5);

        Assert.That(_meter.IsDue, Is.False);
    }

    [Test]
    public void Observe_HalfOfTheSeriesComeTwentyTimesLessOften_IsNotDue()
    {
        const int often = 200_000;
        for (int round = 0; round < 100; round++)
        {
            Write(often, round == 0 ? often : 0);
            Write(often / 20, round < 20 ? often / 20 : 0);
            Assert.That(_meter.IsDue, Is.False, $"round {round}");
        }
    }

    [Test]
    public void Observe_FewSeriesAreReplaced_IsNotDue()
    {
        for (int turn = 0; turn < 9; turn++)
        {
            WriteTurn(series: 5000, samplesPerSeries: 5);
        }

        Assert.That(_meter.IsDue, Is.False);
    }

    [Test]
    public void Observe_ChurnAmongSeriesThatStay_IsDueWithinFourTurns()
    {
        const int stay = 200_000;
        WriteTurn(stay, samplesPerSeries: 10);
        int brief = 0;
        while (!_meter.IsDue)
        {
            Assert.That(brief += 50_000, Is.LessThanOrEqualTo(stay));
            Write(stay + 50_000, 50_000);
        }
    }

    [Test]
    public void Reset_AfterChurn_IsNotDue()
    {
        WriteTurn(series: 100_000, samplesPerSeries: 3);
        WriteTurn(series: 100_000, samplesPerSeries: 3);
        Assert.That(_meter.IsDue, Is.True);

        _meter.Reset();

        Assert.That(_meter.IsDue, Is.False);
        Assert.That(_meter.AreSeriesRewritten(0), Is.True, "nothing was written");
    }

    [Test]
    public void AreSeriesRewritten_SecondSamplePerSeries_BecomesTrue()
    {
        Write(samples: 10_000, newSeries: 10_000);
        Assert.That(_meter.AreSeriesRewritten(_samples), Is.False);

        Write(samples: 10_000, newSeries: 0);
        Assert.That(_meter.AreSeriesRewritten(_samples), Is.True);
    }

    // Each series once, then each once again.
    private void WriteTurn(int series, int samplesPerSeries)
    {
        for (int round = 0; round < samplesPerSeries; round++)
        {
            Write(series, round == 0 ? series : 0);
        }
    }

    private void Write(int samples, int newSeries)
    {
        for (int written = 0; written < samples; written += BatchSamples)
        {
            int named = (int)((long)newSeries * (written + BatchSamples) / samples) - (int)((long)newSeries * written / samples);
            _samples += BatchSamples;
            _meter.Observe(named, _samples);
        }
    }
}
