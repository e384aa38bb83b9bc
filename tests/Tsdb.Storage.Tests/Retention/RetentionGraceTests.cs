using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Tiering;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;

namespace Tsdb.Storage.Tests.Retention;

/// <summary>On day 100, two series have 1,000 samples each on days 8 to 15.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RetentionGraceTests : IDisposable
{
    private const string FilePath = "/data/RETENTION";
    private const int Written = 2000;

    private static readonly StorageOptions Intended = new() { Retention = TimeSpan.FromDays(5 * 365) };
    private static readonly StorageOptions Typo = new() { Retention = TimeSpan.FromDays(5) };
    private static readonly DateTimeOffset Day100 = DateTimeOffset.UnixEpoch.AddDays(100);

    private readonly InMemoryFileSystem _disk = new();
    private readonly FaultyFileSystem _files;
    private readonly JumpingClock _time = new();
    private readonly ListLoggerFactory _log = new();
    private EngineHarness? _harness;
    private TierOptions? _tier;
    private int _starts;

    public RetentionGraceTests() => _files = new FaultyFileSystem(_disk);

    private StorageEngine Engine => _harness!.Engine;

    private RetentionGraceStatus Status => Engine.Compaction.Grace.Read();

    private int Visible => _harness!.Read(Days(0, 100)).Sum(series => series.Value.Length);

    private string[] Warnings => [.. _log.Logger.Messages.Where(entry => entry.Level >= LogLevel.Warning).Select(entry => entry.Message)];

    [TearDown]
    public async Task StopAsync() => await (_harness?.DisposeAsync() ?? ValueTask.CompletedTask);

    public void Dispose() => _log.Dispose();

    [Test]
    public async Task Shorten_HidesAndWarnsWithAmountAndDeadline([Values] bool isFlushed)
    {
        await FillAsync(Intended, isFlushed);

        await StartAsync(Typo);

        Assert.That((Visible, await CompactAsync()), Is.EqualTo((0, Written)));
        Assert.That(Warnings, Has.One.Contains("about 2000 samples").And.One.Contains("1970-04-12 00:00:00Z"));
        await StartAsync(Intended);
        Assert.That((Visible, Status), Is.EqualTo((Written, RetentionGraceStatus.None)));
    }

    [Test]
    public async Task Shorten_NothingNewlyExpired_DoesNotWarn()
    {
        await FillAsync(Intended);

        await StartAsync(new StorageOptions { Retention = TimeSpan.FromDays(365) });

        Assert.That((Status.Samples, Status.Deadline, Warnings.Length), Is.EqualTo((0, default(DateTimeOffset?), 0)));
    }

    [Test]
    public async Task Status_EarlierShorteningHidesNothing_GivesTheDeadlineOfTheLaterOne()
    {
        await FillAsync(Intended, isFlushed: false);
        await StartAsync(new StorageOptions { Retention = TimeSpan.FromDays(365) });
        _time.Skip(10);

        Engine.Tenant(TenantId.Default).Retention = TimeSpan.FromDays(88);

        Assert.That((Status.Samples, Status.Deadline), Is.EqualTo((Written - Visible, Day100.AddHours(34))));
    }

    [Test]
    public async Task Open_WithoutRetention_WritesNoFile()
    {
        await FillAsync(new StorageOptions());
        await StopAsync();

        Assert.That(_disk.FileExists(FilePath), Is.False);
    }

    [Test]
    public async Task Open_NewDirectoryOrTenant_HasNoGracePeriod()
    {
        await FillAsync(Intended);
        Engine.Tenant(new TenantId(7)).Retention = TimeSpan.FromHours(1);

        Assert.That(Status.Settings, Is.Empty);
    }

    [Test]
    public async Task Open_FileLostOrCorrupt_StartsANewPeriod([Values("deleted", "empty", "truncated", "flipped")] string fault)
    {
        await FillAsync(Intended);
        await StartAsync(Typo);
        await StopAsync();
        byte[] bytes = _disk.ReadAllBytes(FilePath);
        _disk.DeleteFile(FilePath);
        if (fault != "deleted")
        {
            bytes[^40] ^= 1;
            _disk.WriteAllBytes(FilePath, fault == "flipped" ? bytes : bytes[..(fault == "empty" ? 0 : 50)]);
        }

        _time.Skip(20);
        await StartAsync(Typo);

        Assert.That((await CompactAsync(), Status.Deadline), Is.EqualTo((Written, Day100.AddHours(44))));
        Assert.That(Warnings.Any(warning => warning.Contains("settings are unknown", StringComparison.Ordinal)), Is.EqualTo(fault != "deleted"));
    }

    [TestCase(23, false)]
    [TestCase(-2400, false)]
    [TestCase(2400, false)]
    [TestCase(2400, true)]
    public async Task ClockJump_NeitherEndsThePeriodNorMakesItEndless(int hours, bool isStopped)
    {
        await FillAsync(Intended);
        await StartAsync(Typo);
        await (isStopped ? StopAsync() : Task.CompletedTask);
        _time.Ahead = TimeSpan.FromHours(hours);
        await (isStopped ? StartAsync(Typo) : CompactAsync());

        Assert.That(await CompactAsync(afterHours: 22), Is.EqualTo(Written));
        await CompactAsync(afterHours: 3);
        await CompactAsync(afterHours: 24);
        Assert.That(Status.Settings, Is.Empty);
    }

    // Retention counts from the newest sample for the first day, so the typo takes its full effect only then.
    [Test]
    public async Task Open_OldSnapshotWithATypo_StartsThePeriodWhenTheClockIsAccepted()
    {
        await FillAsync(Intended);
        string snapshot = await Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        await StopAsync();
        _harness = await EngineHarness.OpenAsync(_files, options: Typo, time: _time, folder: snapshot);

        Assert.That((await CompactAsync(afterHours: 25), Visible), Is.EqualTo((Written, 0)));
        Assert.That(await CompactAsync(afterHours: 24), Is.Zero);
    }

    [Test]
    public async Task FullDisk_EndsThePeriodExceptForTieredBlocks([Values] bool isTiered)
    {
        _tier = isTiered ? TierWith(graceHours: 24) : null;
        await FillAsync(Intended);
        await StartAsync(Typo);

        _files.IsFull = true;
        Assert.That(() => _harness!.WriteAsync((Cpu(0), 100 * DayNs, 1)), Throws.TypeOf<UnavailableException>());
        Engine.Compaction.Grace.Review();
        _files.IsFull = false;
        await Engine.ReclaimAsync(CancellationToken.None);

        Assert.That(Engine.Statistics.BlockSamples, Is.EqualTo(isTiered ? Written : 0));
        Assert.That(Warnings, Has.One.Contains("ends the retention grace period"));
    }

    [TestCase(true, 2, 2)]
    [TestCase(true, 72, 72)]
    [TestCase(false, 2, 24)]
    [TestCase(false, 72, 72)]
    public async Task TieredBlock_HasThePeriodOfTheTierUnlessAnUploadWouldShortenIt(bool isTieredBefore, int graceHours, int keptHours)
    {
        _tier = TierWith(graceHours);
        await FillAsync(Intended, isTieredBefore);
        _time.Skip(1);
        await StartAsync(Typo);
        await CompactAsync();

        Assert.That(Engine.Tiering!.ReadStatus().TieredBlocks, Is.Positive);
        Assert.That(await CompactAsync(afterHours: keptHours - 1), Is.EqualTo(Written));
        Assert.That(await CompactAsync(afterHours: 1), Is.Zero);
    }

    [Test]
    public async Task RollupRule_ShortenedOrRemoved_HidesTheRollupsUntilRestored([Values] bool isRemoved)
    {
        RollupRule rule = new([Host(0)], TimeSpan.FromHours(1), Retention: null);
        RollupRule brief = new([Host(isRemoved ? 1 : 0)], TimeSpan.FromHours(1), TimeSpan.FromDays(5));
        StorageOptions intended = Typo with { RollupRules = isRemoved ? [rule, brief] : [rule] };
        await FillAsync(intended with { Retention = null });
        await StartAsync(intended);
        await Engine.Compaction.EndGraceAsync(CancellationToken.None);
        int rollups = Visible;

        await StartAsync(Typo with { RollupRules = [brief] });
        Assert.That((await CompactAsync(), Visible, Status.Deadline), Is.EqualTo((0, 0, Day100.AddDays(1))));

        await StartAsync(intended);
        Assert.That(Visible, Is.EqualTo(rollups).And.Positive);

        await StartAsync(Typo with { RollupRules = [brief] });
        await CompactAsync(afterHours: 24);
        Assert.That(Engine.Statistics.RollupBlocks, Is.Zero);
    }

    [Test]
    public async Task RollUp_WhileATenantLimitHidesTheSamples_IncludesThem()
    {
        StorageOptions options = new() { RollupRules = [new([Host(0)], TimeSpan.FromHours(1), Retention: null)] };
        await FillAsync(options, isFlushed: false);
        Engine.Tenant(TenantId.Default).Retention = TimeSpan.FromDays(5);
        await CompactAsync();

        await StartAsync(options with { Retention = TimeSpan.FromDays(5) });

        Assert.That(Visible, Is.AtLeast(7 * 24));
    }

    [Test]
    public async Task Exemplars_FileRewrittenWhileHidden_AreRestored()
    {
        await FillAsync(Intended);
        Array.ForEach([0, 1], host => Engine.Exemplars.Add(Cpu(host).Canonical, LabelSet.Of(("trace", "1")).Canonical, 9 * DayNs, 1));
        await Engine.Exemplars.SaveAsync(CancellationToken.None);

        await StartAsync(Typo);
        await Engine.DeleteAsync([[Host(1)]], TimeRange.All, CancellationToken.None);
        Assert.That(Engine.Exemplars.Select([[Host(0)]], TimeRange.All), Is.Empty);

        await StartAsync(Intended);
        Assert.That(Engine.Exemplars.Select([[Host(0)], [Host(1)]], TimeRange.All).Select(found => found.Series), Is.EqualTo(new[] { Cpu(0) }));
    }

    [Test]
    public async Task Repair_OfAHiddenBlock_CopiesTheHiddenSamples()
    {
        await FillAsync(Intended);
        await StartAsync(Typo);

        using StagedBlock staged = await Engine.Repair.Extractor.ExtractAsync(new DataSlice(Days(8, 16), ShardSet.All), CancellationToken.None);

        Assert.That(staged.Block?.Meta.SampleCount, Is.EqualTo(Written));
    }

    private static TierOptions TierWith(int graceHours)
    {
        var store = new MemoryObjectStore();
        return new TierOptions(new TierAddress(store.Address), _ => store) { Grace = TimeSpan.FromHours(graceHours) };
    }

    private async Task StartAsync(StorageOptions options)
    {
        await StopAsync();
        _harness = await EngineHarness.OpenAsync(_files, options: options with { Tier = _tier }, time: _time, logging: _log, seed: ++_starts);
        _harness.Notes = new ReadingNotes(); // so that rollups stand in for expired samples
    }

    private async Task FillAsync(StorageOptions options, bool isFlushed = true)
    {
        await StartAsync(options);
        await _harness!.WriteAsync([.. Enumerable.Range(0, Written).Select(i => (Cpu(i % 2), (8 * DayNs) + (i * (8 * DayNs / Written)), 1.0))]);
        await (isFlushed ? CompactAsync() : Task.CompletedTask);
    }

    // Returns the number of samples that are still stored.
    private async Task<long> CompactAsync(int afterHours = 0)
    {
        _time.Skip(afterHours);
        await Engine.CompactAsync(CancellationToken.None);
        await (Engine.Tiering?.SyncAsync(CancellationToken.None) ?? Task.CompletedTask);
        return Engine.Statistics.BlockSamples;
    }
}
