using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Application;

/// <summary>An application with metrics keeps serving, whatever happens to its data directory.</summary>
public sealed class UnusableDirectoryTests
{
    private TemporaryDirectory _directory = null!;
    private FaultyFileSystem _files = null!;

    [SetUp]
    public void Create() => (_directory, _files) = (new TemporaryDirectory(), new FaultyFileSystem(new Storage.Files.PhysicalFileSystem()));

    [TearDown]
    public void Delete() => _directory.Dispose();

    [Test]
    public async Task Start_OverlappedRestart_ServesAndThenRecords()
    {
        await using TestApplication old = await StartAsync();
        await using TestApplication next = await StartAsync();
        await AssertNotOpenAsync(next, "in use by another process");
        await old.Host.StopAsync();
        await AssertRecordsAsync(next);
    }

    [Test]
    public async Task Stop_WhileTheDirectoryIsLocked_EndsTheRetries()
    {
        await using TestApplication owner = await StartAsync();
        await using TestApplication second = await StartAsync();
        await second.Host.StopAsync();
        await owner.Host.StopAsync();
        await using TimeSeriesDatabase third = await TimeSeriesDatabase.OpenAsync(_directory["data"]);
        Assert.That(second.Database.IsOpen, Is.False);
    }

    [Test]
    public async Task Start_UnwritableDirectory_ServesAndThenRecords()
    {
        _files.BeforeCall = (_, _) => throw new UnauthorizedAccessException("Access is denied.");
        await using TestApplication app = await StartAsync();
        await AssertNotOpenAsync(app, "Access is denied");
        _files.BeforeCall = null;
        await AssertRecordsAsync(app);
    }

    [Test]
    public async Task Start_FullDisk_ServesAndThenRecords()
    {
        _files.IsFull = true;
        await using TestApplication app = await StartAsync();
        await AssertNotOpenAsync(app, "not open");
        _files.IsFull = false;
        await AssertRecordsAsync(app);
    }

    [Test]
    public async Task Start_CorruptDirectory_ServesChangesNothingAndOpensOnceRestored()
    {
        await using (TimeSeriesDatabase before = await TimeSeriesDatabase.OpenAsync(_directory["data"]))
        {
            before.Write("own", 1);
            before.Write("deleted", 1);
            await before.DeleteAsync("deleted");
            await before.CompactAsync();
        }

        var intact = Directory.GetFiles(_directory["data"]).ToDictionary(path => path, File.ReadAllBytes);
        intact.Keys.ToList().ForEach(path => File.WriteAllText(path, new string('x', 200)));
        string[] files = Directory.GetFiles(_directory["data"], "*", SearchOption.AllDirectories);

        await using TestApplication app = await StartAsync();
        await AssertNotOpenAsync(app, "not open");
        Assert.That(Directory.GetFiles(_directory["data"], "*", SearchOption.AllDirectories), Is.EquivalentTo(files));

        await app.Host.StopAsync();
        intact.ToList().ForEach(file => File.WriteAllBytes(file.Key, file.Value));
        await using TestApplication restored = await StartAsync();
        Assert.That(await restored.SendAsync("GET /tsdb/api/v1/query?query=own"), Does.Contain("\"own\""));
    }

    [Test]
    public async Task Run_DiskFills_IsDegradedUntilSpaceIsFreed()
    {
        await using TestApplication app = await StartAsync();
        await AssertRecordsAsync(app);
        _files.IsFull = true;
        await WaitForAsync(app, "GET /health", "200 Degraded");
        Assert.That(await app.SendAsync("GET /"), Is.EqualTo("200 ok"));
        _files.IsFull = false;
        await WaitForAsync(app, "GET /health", "200 Healthy");
    }

    [Test]
    [Platform("Linux")]
    public async Task Run_DirectoryRemoved_IsDegradedAndAcknowledgesNothing()
    {
        await using TestApplication app = await StartAsync();
        await AssertRecordsAsync(app);
        Directory.Move(_directory["data"], _directory["gone"]);
        await WaitForAsync(app, "GET /health", "200 Degraded");
        await Assert.ThatAsync(() => app.Database.WriteLineProtocolAsync(new MemoryStream([.. "m v=1"u8])).AsTask(), Throws.InstanceOf<UnavailableException>());
        Assert.That(await app.SendAsync("GET /"), Is.EqualTo("200 ok"));
        Assert.That(Directory.Exists(_directory["data"]), Is.False);
    }

    [Test]
    public async Task Dispose_HostThatWasNotStopped_StoresTheLastExportAndLogsNothing()
    {
        await using TestApplication app = await StartAsync(TimeSpan.FromHours(1));
        _ = app.Host.Services.GetRequiredService<ITsdb>();
        await app.Host.DisposeAsync();

        Assert.That(app.Messages, Is.Empty);
        await using TimeSeriesDatabase after = await TimeSeriesDatabase.OpenAsync(_directory["data"]);
        Assert.That(await after.LabelValuesAsync("__name__"), Does.Contain("dotnet_assembly_count"));
    }

    private static async Task AssertNotOpenAsync(TestApplication app, string reason)
    {
        Assert.That((await app.SendAsync("GET /"), await app.SendAsync("GET /health")), Is.EqualTo(("200 ok", "200 Degraded")));
        foreach (string route in (string[])["api/v1/query?query=1", "query?db=tsdb&q=SHOW+MEASUREMENTS", "api/v1/labels", "api/v1/dashboards", "-/ready"])
        {
            Assert.That(await app.SendAsync($"GET /tsdb/{route}"), Does.StartWith("503").And.Contain(reason), route);
        }

        var database = app.Host.Services.GetRequiredService<ITsdb>();
        Func<Task>[] calls =
        [
            () => Task.Run(() => database.Write("own", 1)), () => database.SyncAsync().AsTask(), () => database.QueryAsync("1"),
            () => database.LabelNamesAsync(), () => database.QueryInfluxQLAsync("SHOW MEASUREMENTS"), () => database.DeleteAsync("own"),
        ];
        foreach (Func<Task> call in calls)
        {
            await Assert.ThatAsync(call, Throws.InstanceOf<UnavailableException>().With.Message.Contain(reason).And.InnerException.Not.Null);
        }

        Assert.That(app.Messages, Has.One.Contain("runs without it"));
    }

    private static async Task AssertRecordsAsync(TestApplication app)
    {
        await WaitForAsync(app, "GET /tsdb/api/v1/query?query=dotnet_assembly_count", "__name__");
        Assert.That(await app.SendAsync("GET /health"), Is.EqualTo("200 Healthy"));
    }

    private static Task WaitForAsync(TestApplication app, string request, string expected) => Eventually.HoldsAsync(
        async () => (await app.SendAsync(request)).Contains(expected, StringComparison.Ordinal), Eventually.MaxWait, () => $"{request} lacks {expected}");

    private Task<TestApplication> StartAsync(TimeSpan? interval = null) => TestApplication.StartAsync(
        builder => builder.Services
            .AddTsdbMetrics(options => options.Interval = interval ?? TimeSpan.FromMilliseconds(100))
            .Configure<TimeSeriesDatabaseOptions>(options => (options.DataDirectory, options.FileSystem) = (_directory["data"], _files)),
        app =>
        {
            app.MapGet("/", context => context.Response.WriteAsync("ok"));
            app.MapHealthChecks("/health");
            app.MapTsdb().AllowAnonymous();
        });
}
