using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Retention;

/// <summary>Tests rules of 7 days and unlimited retention, with a default of 30 days.</summary>
public sealed class RetentionRuleTests
{
    private const long DayNs = 86_400_000_000_000;
    private static readonly LabelSet Dev = LabelSet.OfMetric("cpu", ("env", "dev"));
    private static readonly LabelSet KeptDev = LabelSet.OfMetric("cpu", ("env", "dev"), ("keep", "yes"));
    private static readonly LabelSet Prod = LabelSet.OfMetric("cpu", ("env", "prod"));

    private static readonly StorageOptions Options = new()
    {
        WalSyncInterval = TimeSpan.FromMinutes(1), // advancing the fake clock by days fires every timer tick
        Retention = TimeSpan.FromDays(30),
        RetentionRules =
        [
            new RetentionRule([new LabelMatcher(MatchType.Equal, "keep", "yes")], null),
            new RetentionRule([new LabelMatcher(MatchType.Matches, "env", "dev|test")], TimeSpan.FromDays(7)),
        ],
    };

    private FakeTimeProvider _time = new();
    private InMemoryFileSystem _files = new();

    [SetUp]
    public void SetUp()
    {
        _time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(100));
        _files = new InMemoryFileSystem();
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Read_SamplesOfSeveralAges_ReturnsWhatEachRuleRetains(bool isInBlocks)
    {
        await using EngineHarness harness = await WriteAsync(isInBlocks);

        Assert.That(Days(harness, KeptDev), Is.EqualTo(new long[] { 50, 80, 95, 99 }));
        Assert.That(Days(harness, Dev), Is.EqualTo(new long[] { 95, 99 }));
        Assert.That(Days(harness, Prod), Is.EqualTo(new long[] { 80, 95, 99 }));
    }

    [Test]
    public async Task Read_TimeAdvances_MasksExpiredSamplesAndCompactionDropsThem()
    {
        await using EngineHarness harness = await WriteAsync(isInBlocks: true);
        _time.Advance(TimeSpan.FromDays(10));
        Assert.That(Days(harness, Dev), Is.Empty);
        Assert.That(
            harness.Engine.Series.LabelValues("env", new([], TimeRange.All), CancellationToken.None), Is.EqualTo(new[] { "dev", "prod" }),
            "one is kept forever");

        await harness.WriteAsync((Prod, 99 * DayNs, 7), (Prod, 95 * DayNs, 7));
        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(Days(harness, Prod), Is.EqualTo(new long[] { 80, 95, 99 }));
        Assert.That(harness.Engine.Statistics.BlockSamples, Is.EqualTo(Days(harness, Prod).Length + Days(harness, KeptDev).Length));
    }

    [Test]
    public async Task Open_ChangedRules_ApplyImmediately()
    {
        await (await WriteAsync(isInBlocks: false)).DisposeAsync();
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files, options: Options with { RetentionRules = [] }, time: _time);

        Assert.That(Days(harness, Dev), Is.EqualTo(new long[] { 80, 95, 99 }), "no compaction has dropped samples");
    }

    [TestCase(0, "at least one matcher")]
    [TestCase(1, "1 h to 200 years")]
    [TestCase(101, "at most 100")]
    public void Validate_InvalidRules_NamesTheConstraint(int count, string expected)
    {
        LabelMatcher[] matchers = count == 0 ? [] : [new LabelMatcher(MatchType.Equal, "env", "dev")];
        var options = new StorageOptions { RetentionRules = [.. Enumerable.Repeat(new RetentionRule(matchers, TimeSpan.FromMinutes(1)), Math.Max(count, 1))] };

        Assert.That(options.Validate, Throws.InstanceOf<ArgumentOutOfRangeException>().With.Message.Contains(expected));
    }

    private async Task<EngineHarness> WriteAsync(bool isInBlocks)
    {
        EngineHarness harness = await EngineHarness.OpenAsync(_files, options: Options, time: _time);
        foreach (long day in (long[])[50, 80, 95, 99])
        {
            await harness.WriteAsync((Dev, day * DayNs, 1), (KeptDev, day * DayNs, 2), (Prod, day * DayNs, 3));
        }

        if (isInBlocks)
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        return harness;
    }

    private static long[] Days(EngineHarness harness, LabelSet labels) =>
        harness.ReadAll().TryGetValue(labels, out Sample[]? samples) ? [.. samples.Select(sample => sample.TimestampNs / DayNs)] : [];
}
