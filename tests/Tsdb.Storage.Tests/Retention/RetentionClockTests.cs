using Tsdb.Model.Labels;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Retention;

/// <summary>Tests a 30-day retention with a system clock that may jump.</summary>
public sealed class RetentionClockTests
{
    private const long DayNs = 86_400_000_000_000;
    private static readonly LabelSet Cpu = LabelSet.OfMetric("cpu");

    private readonly StorageOptions _options = new() { WalSyncInterval = TimeSpan.FromMinutes(1), Retention = TimeSpan.FromDays(30) };
    private JumpingClock _time = new();
    private InMemoryFileSystem _files = new();

    [SetUp]
    public async Task WriteOldAndNewSamples()
    {
        _time = new JumpingClock();
        _files = new InMemoryFileSystem();
        await using EngineHarness harness = await OpenAsync();
        await harness.WriteAsync((Cpu, 80 * DayNs, 80));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync((Cpu, 99 * DayNs, 99));
        await harness.Engine.CompactAsync(CancellationToken.None);
    }

    [Test]
    public async Task Compact_ClockJumpsForward_DeletesNothingFor24Hours()
    {
        await using EngineHarness harness = await OpenAsync();
        _time.Ahead = TimeSpan.FromDays(3650);
        Assert.That(await DaysAfterCompactionAsync(harness), Is.EqualTo(new[] { 80, 99 }));
        _time.Advance(TimeSpan.FromHours(23));
        Assert.That(await DaysAfterCompactionAsync(harness), Is.EqualTo(new[] { 80, 99 }));

        _time.Advance(TimeSpan.FromHours(2));
        Assert.That(await DaysAfterCompactionAsync(harness), Is.Empty);
    }

    [Test]
    public async Task Compact_ClockJumpsAndIsCorrected_DeletesNothing()
    {
        await using EngineHarness harness = await OpenAsync();
        _time.Ahead = TimeSpan.FromDays(3650);
        await DaysAfterCompactionAsync(harness);
        _time.Ahead = TimeSpan.Zero;
        _time.Advance(TimeSpan.FromHours(25));
        Assert.That(await DaysAfterCompactionAsync(harness), Is.EqualTo(new[] { 80, 99 }));
    }

    [Test]
    public async Task Open_ClockIsFarAhead_CountsFromTheNewestSampleForADay()
    {
        _time.Ahead = TimeSpan.FromDays(3650);
        await using EngineHarness harness = await OpenAsync();
        Assert.That(await DaysAfterCompactionAsync(harness), Is.EqualTo(new[] { 80, 99 }));
        _time.Advance(TimeSpan.FromHours(25));
        Assert.That(await DaysAfterCompactionAsync(harness), Is.Empty);
    }

    [Test]
    public async Task Compact_TimeAdvances_DeletesExpiredSamples()
    {
        await using EngineHarness harness = await OpenAsync();
        _time.Advance(TimeSpan.FromDays(11));
        Assert.That(await DaysAfterCompactionAsync(harness), Is.EqualTo(new[] { 99 }));
        _time.Advance(TimeSpan.FromDays(20));
        Assert.That(await DaysAfterCompactionAsync(harness), Is.Empty);
    }

    [Test]
    public async Task Open_DailyWithoutNewSamples_DeletesExpiredSamples([Values(0, 45)] int daysOff)
    {
        _time.Advance(TimeSpan.FromDays(daysOff));
        for (int day = 0; day < 32; day++)
        {
            _time.Advance(TimeSpan.FromHours(24.5));
            await using EngineHarness harness = await OpenAsync();
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        await using EngineHarness last = await OpenAsync();
        Assert.That(await DaysAfterCompactionAsync(last), Is.Empty);
    }

    [Test]
    public async Task Open_SamplesAndClockFarAhead_DeletesNothingFor24Hours()
    {
        _time.Ahead = TimeSpan.FromDays(3650);
        await using (EngineHarness harness = await OpenAsync())
        {
            await harness.WriteAsync((Cpu, 3750 * DayNs, 3750));
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        for (int start = 0; start < 3; start++)
        {
            _time.Advance(TimeSpan.FromHours(7));
            await using EngineHarness harness = await OpenAsync();
            Assert.That(await DaysAfterCompactionAsync(harness), Is.EqualTo(new[] { 80, 99, 3750 }), $"start {start}");
        }

        _time.Advance(TimeSpan.FromHours(7));
        await using EngineHarness confirmed = await OpenAsync();
        Assert.That(await DaysAfterCompactionAsync(confirmed), Is.EqualTo(new[] { 3750 }));
    }

    [Test]
    public async Task Open_DifferentClockJumpAtEachStart_DeletesNothing()
    {
        for (int start = 1; start < 5; start++)
        {
            _time.Ahead = TimeSpan.FromDays(365 * start);
            await using EngineHarness harness = await OpenAsync();
            Assert.That(await DaysAfterCompactionAsync(harness), Is.EqualTo(new[] { 80, 99 }));
        }
    }

    [Test]
    public async Task Restart_DaysAfterTheLastBackgroundRound_DoesNotShowExpiredSamplesAgain()
    {
        await using (EngineHarness harness = await OpenAsync())
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
            _time.Skip(hours: 15 * 24);
        }

        await using EngineHarness restarted = await OpenAsync();
        Assert.That(restarted.ReadAll()[Cpu].Select(sample => sample.TimestampNs / DayNs), Is.EqualTo(new[] { 99 }));
    }

    // Reads a copy without retention, which shows the samples that are still on disk.
    private async Task<int[]> DaysAfterCompactionAsync(EngineHarness harness)
    {
        await harness.Engine.CompactAsync(CancellationToken.None);
        await using EngineHarness keeping = await EngineHarness.OpenAsync(_files.Crash());
        return keeping.ReadAll().TryGetValue(Cpu, out Model.Samples.Sample[]? samples) ? [.. samples.Select(sample => (int)(sample.TimestampNs / DayNs))] : [];
    }

    private Task<EngineHarness> OpenAsync() => EngineHarness.OpenAsync(_files, options: _options, time: _time);
}
