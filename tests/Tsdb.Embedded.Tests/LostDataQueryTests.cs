using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>Queries after the loss of a WAL segment or of the catalog, of which it is unknown what they had.</summary>
public sealed class LostDataQueryTests
{
    private static readonly DateTimeOffset Written = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Test]
    public async Task LostWal_FailsQueriesOfEarlierTimes_AndNotOfLaterOnes()
    {
        InMemoryFileSystem disk = await WriteAsync();
        disk.DeleteDirectory("/data/wal");
        var time = new FakeTimeProvider(Written.AddDays(1));
        await using TimeSeriesDatabase db = await OpenAsync(disk, time);
        time.Advance(TimeSpan.FromHours(1));
        db.Write("meter", time.GetUtcNow(), 2);

        await AssertFailsAsync(() => db.QueryAsync("count_over_time(meter[2d])", time.GetUtcNow()));
        await AssertFailsAsync(() => db.QuerySqlAsync("SELECT count(*) FROM meter"));
        await AssertFailsAsync(() => db.QueryInfluxQLAsync("SELECT count(value) FROM meter"));
        Assert.That((await db.QueryAsync("meter", time.GetUtcNow())).Warnings, Has.One.Contains("a WAL segment"));
    }

    [Test]
    public async Task LostCatalog_FailsSelect_AndNotPromQL()
    {
        InMemoryFileSystem disk = await WriteAsync();
        disk.DeleteFile("/data/SCHEMA");
        await using TimeSeriesDatabase db = await OpenAsync(disk, new FakeTimeProvider(Written));

        await AssertFailsAsync(() => db.QuerySqlAsync("SELECT * FROM pump"));
        await AssertFailsAsync(() => db.QueryInfluxQLAsync("SELECT * FROM pump"));
        Assert.That((await db.QueryAsync("pump_speed", Written)).Warnings, Is.Empty);
    }

    [Test]
    public async Task LostWal_WithPartialResultsAllowed_Warns()
    {
        InMemoryFileSystem disk = await WriteAsync();
        disk.DeleteDirectory("/data/wal");
        await using TimeSeriesDatabase db = await OpenAsync(disk, new FakeTimeProvider(Written.AddDays(1)), allowsPartial: true);

        Assert.That((await db.QueryAsync("meter", Written)).Warnings, Has.One.Contains("a WAL segment"));
    }

    private static async Task<InMemoryFileSystem> WriteAsync()
    {
        var disk = new InMemoryFileSystem();
        await using TimeSeriesDatabase db = await OpenAsync(disk, new FakeTimeProvider(Written));
        db.Write("meter", Written, 1);
        db.WriteLineProtocol("pump speed=3,state=\"on\""u8);
        return disk;
    }

    private static Task AssertFailsAsync(Func<Task> read) => Assert.ThatAsync(
        () => read(),
        Throws.InstanceOf<TsdbException>().With.Property(nameof(TsdbException.ErrorCode)).EqualTo(TsdbErrorCode.CorruptData)
            .And.Message.Contains("tsdb repair"));

    private static Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem disk, TimeProvider time, bool allowsPartial = false) => TimeSeriesDatabase.OpenAsync(
        "/data", new() { FileSystem = disk, TimeProvider = time, Storage = new() { ShardCount = 1 }, Query = new() { AllowPartialResults = allowsPartial } });
}
