using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Query.Results;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

public sealed class HistogramTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
    private static readonly long StartNs = Start.ToUnixTimeSeconds() * 1_000_000_000;
    private static readonly LabelSet Latency = LabelSet.OfMetric("latency_seconds", ("job", "a"));

    private static readonly NativeHistogram Integers = new IntegerHistogram
    {
        Schema = 0,
        Count = 6,
        Sum = 17.5,
        ZeroThreshold = 0.001,
        ZeroCount = 1,
        PositiveSpans = new[] { new HistogramSpan(1, 2) },
        PositiveCounts = new ulong[] { 2, 3 },
    };

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Write_Histograms_AreSelectedAfterFlushAndReopening()
    {
        var stale = new IntegerHistogram { Schema = 0, Count = 0, Sum = StalenessMarker.Value };
        var batch = new SampleBatch();
        batch.Add(Latency, Start.AddSeconds(15), Integers.ToFloat());
        batch.Add(Latency, Start.AddSeconds(30), stale);
        batch.Add(Latency, Start.AddSeconds(45), 4.5);
        await using (TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path))
        {
            db.Write(Latency, Start, Integers);
            await db.CompactAsync();
            await db.WriteAsync(batch);
        }

        await using TimeSeriesDatabase again = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        List<Series> found = [];
        await foreach (Series series in again.SelectAsync([], Start, Start.AddSeconds(60)))
        {
            found.Add(series);
        }

        Assert.That(found, Has.Count.EqualTo(1));
        Assert.That(found[0].Labels, Is.EqualTo(Latency));
        Assert.That(found[0].Samples, Is.EqualTo(new Sample[] { new(StartNs + 45_000_000_000, 4.5) }));
        Assert.That(found[0].Histograms, Is.EqualTo(new HistogramSample[]
        {
            new(StartNs, Integers),
            new(StartNs + 15_000_000_000, Integers.ToFloat()),
            new(StartNs + 30_000_000_000, stale),
        }));
    }

    [Test]
    public async Task QueryAsync_FloatsAndHistograms_ReturnsLatestSampleOfEitherType()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        db.Write(Latency, Start, 1);
        db.Write(Latency, Start.AddSeconds(1), Integers);

        using QueryResult before = await db.QueryAsync("latency_seconds", Start);
        using QueryResult after = await db.QueryAsync("latency_seconds", Start.AddSeconds(2));

        Assert.That(before.Series.Single().Single(), Is.EqualTo(new ResultPoint(0, StartNs, 1)));
        ResultPoint latest = after.Series.Single().Single();
        Assert.That(latest.Value, Is.NaN);
        Assert.That(latest.Histogram, Is.EqualTo(Integers.ToFloat()));
    }

    [Test]
    public async Task QueryAsync_RateOfHistograms_ReturnsSameQuantileFromMemoryAndBlocks()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        for (int i = 0; i < 20; i++)
        {
            db.Write(Latency, Start.AddSeconds(15 * i), new IntegerHistogram
            {
                Schema = 0,
                Count = (ulong)(10 * i),
                Sum = 30 * i,
                PositiveSpans = new[] { new HistogramSpan(1, 2) },
                PositiveCounts = new[] { (ulong)(5 * i), (ulong)(5 * i) },
            });
        }

        const string query = "histogram_quantile(0.75, sum(rate(latency_seconds[1m])))";
        using QueryResult inMemory = await db.QueryAsync(query, Start.AddSeconds(285));
        await db.CompactAsync();
        using QueryResult inBlocks = await db.QueryAsync(query, Start.AddSeconds(285));

        Assert.That(inMemory.Series.Single().Single().Value, Is.EqualTo(Math.Pow(2, 1.5)).Within(1e-9)); // the geometric mean of 2 and 4
        Assert.That(inBlocks.Series.Single().Single().Value, Is.EqualTo(inMemory.Series.Single().Single().Value));
    }

    [Test]
    public async Task InParts_LongSeriesOfBothKinds_HasEverySampleOnce()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        for (int i = 0; i < 30_000; i++)
        {
            db.Write(Latency, Start.AddMilliseconds(i), i);
        }

        for (int i = 0; i < 250; i++)
        {
            db.Write(Latency, Start.AddMinutes(1).AddSeconds(i), Integers);
        }

        await db.CompactAsync();
        SelectedSeries selected = db.SelectAsync("{__name__=~\".+\"}");
        Series whole = await selected.SingleAsync();
        List<Series> parts = await selected.InParts(100).ToListAsync();

        Assert.That((whole.Samples.Count, whole.Histograms.Count), Is.EqualTo((30_000, 250)));
        Assert.That(parts.SelectMany(part => part.Samples).SequenceEqual(whole.Samples));
        Assert.That(parts.SelectMany(part => part.Histograms), Is.EqualTo(whole.Histograms));
        Assert.That(parts.Max(part => part.Samples.Count), Is.LessThanOrEqualTo(100 + 8192));
        Assert.That(parts.Max(part => part.Histograms.Count), Is.EqualTo(100));
    }

    [Test]
    public async Task SelectAsync_OnlyFloats_HasNoHistograms()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        db.Write(Latency, Start, 1);

        await foreach (Series series in db.SelectAsync([], Start, Start))
        {
            Assert.That(series.Histograms, Is.Empty);
        }
    }

    [Test]
    public void Add_HistogramWhoseCountsDoNotFitItsSpans_Throws() => Assert.That(
        () => new SampleBatch().Add(Latency, 0, new FloatHistogram { Schema = 0, Count = 1, PositiveCounts = new double[1] }),
        Throws.ArgumentException);

    [Test]
    public void Add_HistogramWhoseSpansOverlap_Throws() => Assert.That(
        () => new SampleBatch().Add(Latency, 0, new FloatHistogram
        {
            Schema = 0,
            Count = 2,
            PositiveSpans = new HistogramSpan[] { new(0, 1), new(-1, 1) },
            PositiveCounts = new double[] { 1, 1 },
        }),
        Throws.ArgumentException.With.Message.Contains("must not overlap"));

    [TestCase(53)]
    [TestCase(-5)]
    [TestCase(0, 1.0)]
    [TestCase(-53, 2.0, 1.0)]
    [TestCase(-53, 1.0, double.PositiveInfinity)]
    public void Add_HistogramWithInvalidSchemaOrBounds_Throws(int schema, params double[] bounds) => Assert.That(
        () => new SampleBatch().Add(Latency, 0, new FloatHistogram { Schema = schema, Count = 0, CustomBounds = bounds }),
        Throws.ArgumentException);
}
