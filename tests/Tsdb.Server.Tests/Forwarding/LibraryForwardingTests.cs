using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Embedded.Forwarding;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Testing.Files;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Server.Tests.Forwarding;

/// <summary>Forwards from the library, on a clock that the test moves, to a server.</summary>
[Parallelizable]
public sealed class LibraryForwardingTests
{
    private TemporaryDirectory _directory = null!;
    private RunningServer _target = null!;
    private SwitchedLink _link = null!;
    private ListLoggerFactory _log = null!;
    private FakeTimeProvider _clock = null!;
    private Random _random = null!;

    private long NowNs => Timestamps.FromDateTimeOffset(_clock.GetUtcNow());

    private string Log => string.Join('\n', _log.Logger.Messages.Select(entry => entry.Message));

    private TimeSeriesDatabaseOptions Options => new()
    {
        TimeProvider = _clock,
        LoggerFactory = _log,
        Forward = new() { Url = _target.Client.BaseAddress, Handler = _link, Labels = LabelSet.Empty },
    };

    [SetUp]
    public async Task StartTargetAsync()
    {
        (_directory, _link, _log, _random) = (new TemporaryDirectory(), new SwitchedLink(), new ListLoggerFactory(), new Random(TestSize.Seed));
        _clock = new FakeTimeProvider(DateTimeOffset.FromUnixTimeSeconds(1_700_000_000));
        _target = await RunningServer.StartInAsync(_directory["target"], "--write-max-label-value-bytes", "200");
    }

    [TearDown]
    public async Task StopTargetAsync()
    {
        await _target.DisposeAsync();
        _link.Dispose();
        _log.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Forward_TwoDaysOfOutageWithBackfill_SendsCurrentValuesFirstAndRepeatsNoHistory()
    {
        const int devices = 5, hours = 48;
        await using (TimeSeriesDatabase db = await OpenAsync(Options))
        {
            await db.WaitForwardedAsync();
            long historyNs = NowNs - (1000 * Site.IntervalNs);
            Write(db, Site.Rounds(historyNs, 1000, _random, devices));
            long sent = (await db.WaitForwardedAsync()).SentValues;
            (_link.IsDown, DateTimeOffset began, int requests) = (true, _clock.GetUtcNow(), _link.Bodies.Count);
            for (int hour = 0; hour < hours; hour++)
            {
                Write(db, Site.Rounds(NowNs, Site.RoundsPerHour, _random, devices) + Site.Rounds(historyNs + (hour * Site.IntervalNs), 1, _random, devices: 1));
                await db.SyncAsync();
                _clock.Advance(TimeSpan.FromHours(1));
                await (hour % 12 == 0 ? db.CompactAsync() : Task.Delay(20));
            }

            long newestNs = NowNs - Site.IntervalNs;
            await UntilAsync(db, status => !status.IsHealthy);
            Assert.That(db.ReadForwarding()!.OldestUnsentWrite, Is.EqualTo(began));
            _link.IsDown = false;
            await UntilAsync(db, status => status.IsHealthy);
            ForwardingStatus done = await db.WaitForwardedAsync();

            Assert.That(_link.Bodies[requests], Does.Contain($" {newestNs}\n"));
            Assert.That(done.SentValues - sent, Is.EqualTo(hours * ((Site.RoundsPerHour * devices) + 1) * Site.Fields));
            Assert.That((done.OldestUnsentWrite, done.Loss), Is.EqualTo((default(DateTimeOffset?), default(ForwardingLoss))));
        }

        await AssertCopyAsync(atLeast: hours * Site.RoundsPerHour * devices);
    }

    [Test]
    public async Task Close_DuringAnOutage_WarnsAndEndsTheWait()
    {
        _link.IsDown = true;
        Task waiting;
        await using (TimeSeriesDatabase db = await OpenAsync(Options))
        {
            Write(db, "m v=1 1");
            waiting = db.WaitForwardedAsync();
            await UntilAsync(db, status => !status.IsHealthy);
        }

        await Assert.ThatAsync(() => waiting, Throws.TypeOf<ObjectDisposedException>().With.Message.Contains(nameof(TimeSeriesDatabase)));
        Assert.That(Log, Does.Contain("are sent in the next run"));
    }

    [Test]
    public async Task Forward_PowerLossAfterAFlush_ResumesWithoutSendingEverything()
    {
        var disk = new InMemoryFileSystem();
        InMemoryFileSystem image;
        await using (TimeSeriesDatabase db = await OpenAsync(Options with { FileSystem = disk }))
        {
            await db.WaitForwardedAsync();
            Write(db, "m old=1 1");
            await db.WaitForwardedAsync();
            await UntilAsync(db, _ => _clock.GetUtcNow() > _clock.Start.AddSeconds(20));
            await db.WaitForwardedAsync();
            _link.IsDown = true;
            Write(db, "m flushed=2 2");
            await db.CompactAsync();
            image = disk.Crash();
        }

        _link.IsDown = false;
        await using TimeSeriesDatabase again = await OpenAsync(Options with { FileSystem = image });
        await again.WaitForwardedAsync();

        Assert.That(_link.Bodies.Select(body => body.Split('\n')[^2]), Is.EqualTo(["m old=1 1", "m flushed=2 2"]), Log);
    }

    [Test]
    public async Task Forward_ShortRunsThatFlushAtClosing_SendEachValueOnceAndLeaveNoWal()
    {
        const int rounds = 700; // enough for a flush
        for (int run = 0; run < 4; run++)
        {
            _link.IsDown = run is 1 or 2;
            _clock.Advance(TimeSpan.FromMinutes(1));
            await using TimeSeriesDatabase db = await OpenAsync(Options);
            await (run == 0 ? db.WaitForwardedAsync() : Task.CompletedTask);
            Write(db, Site.Rounds(NowNs - ((run + 1) * 1000 * Site.IntervalNs), run == 3 ? 1 : rounds, _random));
        }

        Assert.That(_link.Bodies.Sum(body => body.Split('\n').Count(line => line is ['m', ..])), Is.EqualTo(((3 * rounds) + 1) * Site.Devices), Log);
        string[] files = Directory.GetFiles(_directory["source/wal"], "*", SearchOption.AllDirectories);
        Assert.That(files.Where(path => new FileInfo(path).Length > 50_000), Is.Empty, Log);
    }

    [Test]
    public async Task Forward_LostCorruptOrForeignPosition_SendsEverything([Values("missing", "corrupt", "restored", "unconfigured", "resharded")] string fault)
    {
        TimeSeriesDatabaseOptions options = Options with { Storage = new() { ShardCount = 2 } };
        _link.IsDown = true;
        await using (TimeSeriesDatabase db = await OpenAsync(options))
        {
            Write(db, Site.Rounds(NowNs, 3, _random) + Site.Oddities(NowNs, _random));
            TemporaryDirectory.Copy(await db.SnapshotAsync(), _directory["backup"]);
        }

        switch (fault)
        {
            case "missing":
                File.Delete(_directory["source/FORWARD"]);
                break;
            case "corrupt":
                await File.AppendAllTextAsync(_directory["source/FORWARD"], "x");
                break;
            case "restored":
                Directory.Delete(_directory["source"], recursive: true);
                Directory.Move(_directory["backup"], _directory["source"]);
                break;
            case "unconfigured":
                await using (TimeSeriesDatabase db = await OpenAsync(options with { Forward = new() }))
                {
                    Write(db, "unnoticed v=1 1");
                    await db.CompactAsync();
                }

                break;
            default:
                options.Storage = new() { ShardCount = 3 };
                break;
        }

        _link.IsDown = false;
        await using (TimeSeriesDatabase db = await OpenAsync(options))
        {
            await db.WaitForwardedAsync();
        }

        await AssertCopyAsync(atLeast: 300);
    }

    [Test]
    public async Task Forward_LabelsAndSelectors_ApplyToTheDefaultTenantAndAChangeSendsAllAgain()
    {
        TimeSeriesDatabaseOptions options = Options;
        options.Forward = options.Forward with { Labels = LabelSet.Of(("site", "a")), Match = ["{kind=\"kept\"}", "metric"] };
        await using (TimeSeriesDatabase db = await OpenAsync(options))
        {
            await db.WaitForwardedAsync();
            Write(db, "m,kind=kept v=1i,s=\"x\" 1\nm,kind=kept,site=own v=2i 1\nm,kind=other v=3i 1");
            db.Write(LabelSet.OfMetric("metric"), 1, 4);
            Write(db.ForTenant(new TenantId(7)), "m,kind=kept secret=\"x\",n=1 1");
        }

        string[] first = ["m,exported_site=own,kind=kept,site=a v=2i 1", "m,kind=kept,site=a s=\"x\",v=1i 1", "metric,site=a value=4 1"];
        Assert.That(await RowsAsync(), Is.EqualTo(first));
        options.Forward = options.Forward with { Match = [] };
        await (await OpenAsync(options)).DisposeAsync();
        Assert.That(await RowsAsync(), Is.EquivalentTo([.. first, "m,kind=other,site=a v=3i 1"]));
    }

    [Test]
    public async Task Forward_TargetRejectsALine_CountsItsValuesAcrossRestartsAndSendsTheRest()
    {
        await using (TimeSeriesDatabase db = await OpenAsync(Options))
        {
            await db.WaitForwardedAsync();
            Write(db, $"m,t={new string('x', 201)} a=1,b=2,s=\"lost\" 1\nm a=3,s=\"kept\" 2");
            Assert.That((await db.WaitForwardedAsync()).SentValues, Is.EqualTo(2));
        }

        await using TimeSeriesDatabase again = await OpenAsync(Options);
        Assert.That(again.ReadForwarding()!.Loss, Has.Property("Values").EqualTo(3).And.Property("LastReason").Contains("the target rejected"));
        Assert.That(await RowsAsync(), Is.EqualTo(["m a=3,s=\"kept\" 2"]));
        Assert.That(Log, Does.Contain("lost 3 values"));
    }

    [Test]
    public async Task Forward_BacklogExpires_WarnsBeforeAndReportsTheRange([Values] bool isClosedMeanwhile)
    {
        TimeSeriesDatabaseOptions options = Options with { Storage = new() { Retention = TimeSpan.FromHours(10) } };
        _link.IsDown = true;
        TimeSeriesDatabase db = await OpenAsync(options);
        Write(db, Site.Rounds(NowNs, 8 * Site.RoundsPerHour, _random, devices: 1));
        await db.SyncAsync();
        _clock.Advance(TimeSpan.FromHours(8));

        // The time is computed from two readings of the clock, so it is off until the next check if the clock leaps between them.
        await UntilAsync(db, status => Log.Contains("start to expire", StringComparison.Ordinal) && status.ExpiresAt == _clock.Start.AddHours(10));
        Assert.That(db.ReadForwarding()!.Loss, Is.Null);

        await (isClosedMeanwhile ? db.DisposeAsync() : ValueTask.CompletedTask);
        _clock.SetUtcNow(_clock.Start.AddHours(12));
        _link.IsDown = false;
        await using TimeSeriesDatabase last = isClosedMeanwhile ? await OpenAsync(options) : db;
        await UntilAsync(last, status => status.OldestUnsentWrite is null);

        ForwardingLoss loss = last.ReadForwarding()!.Loss!;
        long firstSentNs = (await RowsAsync()).Min(row => long.Parse(row.Split(' ')[^1], null));
        Assert.That(loss.From, Is.EqualTo(_clock.Start));
        Assert.That(Timestamps.ToDateTimeOffset(firstSentNs) - loss.To, Is.InRange(TimeSpan.Zero, TimeSpan.FromSeconds(11)));
        Assert.That(Log, Does.Contain("lost unsent values"));
    }

    [Test]
    public async Task Forward_BacklogIsDeleted_ReportsOnlyADeletionThatCoversIt()
    {
        await using (TimeSeriesDatabase db = await OpenAsync(Options))
        {
            Write(db, $"other v=1 {NowNs}");
            await db.WaitForwardedAsync();
            _link.IsDown = true;
            Write(db, Site.Rounds(NowNs, 10, _random, devices: 2));
            await db.DeleteAsync("other_v");
        }

        await using (TimeSeriesDatabase db = await OpenAsync(Options))
        {
            Assert.That(db.ReadForwarding()!.Loss, Is.Null);
            await db.DeleteAsync("{device=\"d001\"}", _clock.Start.AddSeconds(50));
            await UntilAsync(db, status => status.Loss is not null);
            Assert.That(
                (db.ReadForwarding()!.Loss!.From, db.ReadForwarding()!.Loss!.To), Is.EqualTo((_clock.Start.AddSeconds(50), _clock.Start.AddSeconds(90))));
        }
    }

    [Test]
    public async Task Host_WithSettings_ForwardsRecordsAndIsDegradedWhileThatFails()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([
            new("Tsdb:DataDirectory", _directory["source"]), new("Tsdb:Forward:Url", $"{_target.Client.BaseAddress}"), new("Tsdb:Forward:Labels", "site=a"),
        ]);
        builder.Services.AddLogging().AddTimeSeriesDatabase(options => options.Forward = options.Forward with { Handler = _link });
        using IHost host = builder.Build();
        await host.StartAsync();
        TimeSeriesDatabase db = host.Services.GetRequiredService<TimeSeriesDatabase>();
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();

        _link.IsDown = true;
        db.WriteRecord(new Press("p1", 7, DateTimeOffset.UnixEpoch), database: "plant");
        await UntilAsync(db, status => !status.IsHealthy);
        Assert.That((await health.CheckHealthAsync()).Entries.Values.Single(), Has.Property("Status").EqualTo(HealthStatus.Degraded)
            .And.Property("Description").Contains("The link is down"));
        _link.IsDown = false;
        await db.WaitForwardedAsync();

        Assert.That((await health.CheckHealthAsync()).Status, Is.EqualTo(HealthStatus.Healthy));
        Assert.That(await Exports.OfAsync(_target), Has.One.EqualTo("plant/autogen press,name=p1,site=a strokes=7i 0"));
        await host.StopAsync();
    }

    [Test]
    public async Task WaitForwardedAsync_OffOrClosed_Throws()
    {
        await using (TimeSeriesDatabase off = await OpenAsync(new TimeSeriesDatabaseOptions()))
        {
            Write(off, "m v=1 1");
            Assert.That(off.ReadForwarding(), Is.Null);
            Assert.That(() => off.WaitForwardedAsync(), Throws.InvalidOperationException);
        }

        Assert.That(_directory["source/FORWARD"], Does.Not.Exist);
        _link.IsDown = true;
        TimeSeriesDatabase db = await OpenAsync(Options);
        Task waiting = db.WaitForwardedAsync();
        await db.DisposeAsync();
        await Assert.ThatAsync(() => waiting, Throws.InstanceOf<ObjectDisposedException>());
        Assert.That($"{new TimeSeriesDatabaseOptions { Forward = new() { Token = "hunter2" } }}", Does.Not.Contain("hunter2"));
    }

    private static void Write(TimeSeriesDatabase db, string lines) =>
        Assert.That(db.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes(lines)).Message, Is.Empty);

    private Task<TimeSeriesDatabase> OpenAsync(TimeSeriesDatabaseOptions options) => TimeSeriesDatabase.OpenAsync(_directory["source"], options);

    // The clock stands still while a request is in flight, so that it never times out.
    private Task UntilAsync(TimeSeriesDatabase db, Func<ForwardingStatus, bool> condition) => Eventually.HoldsAsync(
        () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(_link.IsBusy ? 0 : 2));
            return Task.FromResult(condition(db.ReadForwarding()!));
        },
        Eventually.MaxWait,
        () => $"{db.ReadForwarding()}\n{Log}");

    private async Task<string[]> RowsAsync() =>
        [.. (await Exports.OfAsync(_target)).Where(line => line.StartsWith("/autogen ", StringComparison.Ordinal)).Select(line => line.Split(' ', 2)[1])];

    private async Task AssertCopyAsync(int atLeast)
    {
        await using RunningServer source = await RunningServer.StartInAsync(_directory["source"]);
        await Exports.AssertEqualAsync(source, _target, atLeast);
    }

    private sealed record Press([property: TsdbTag] string Name, long Strokes, DateTimeOffset Time);
}
