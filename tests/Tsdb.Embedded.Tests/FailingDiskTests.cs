using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Query.Results;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Embedded.Tests;

/// <summary>When the n-th disk call fails, the write fails, queries still work, and all acknowledged writes survive a restart.</summary>
public sealed class FailingDiskTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    [Test]
    public async Task WriteLineProtocolAsync_NthSyncFails_RejectsWritesServesQueriesAndLosesNothing([Range(1, 6)] int nth)
    {
        var disk = new InMemoryFileSystem();
        var files = new FaultyFileSystem(disk);
        int acknowledged;
        await using (TimeSeriesDatabase db = await OpenAsync(files))
        {
            await RegisterFieldAsync(db);
            files.Fail(FileCall.Sync, nth);
            (acknowledged, UnavailableException error) = await WriteUntilRejectedAsync(db);
            Assert.That(error.Message, Does.Contain("could not be written or synced").And.Contain("restart"));
            await Assert.ThatAsync(() => WriteAsync(db, acknowledged), Throws.InstanceOf<UnavailableException>());
            Assert.That(await CountAsync(db), Is.GreaterThanOrEqualTo(acknowledged));
        }

        await using TimeSeriesDatabase again = await OpenAsync(disk.Crash());
        Assert.That(await CountAsync(again), Is.EqualTo(acknowledged).Or.EqualTo(acknowledged + 1));
    }

    [Test]
    public async Task WriteLineProtocolAsync_DiskFullAtNthWrite_RejectsWritesUntilSpaceIsFreedAndLosesNothing([Range(0, 4)] int written)
    {
        var disk = new InMemoryFileSystem();
        var files = new FaultyFileSystem(disk);
        var clock = new FakeTimeProvider(Start);
        await using (TimeSeriesDatabase db = await OpenAsync(files, clock))
        {
            await RegisterFieldAsync(db);
            for (int i = 0; i < written; i++)
            {
                await WriteAsync(db, i);
            }

            files.IsFull = true;
            (_, UnavailableException error) = await WriteUntilRejectedAsync(db, first: written);
            Assert.That(error.Message, Does.Contain("is full: writes are rejected until space is freed"));
            Assert.That(error.RetryAfter, Is.GreaterThan(TimeSpan.Zero));
            Assert.That(await CountAsync(db), Is.GreaterThanOrEqualTo(written));

            files.IsFull = false;
            await RetryAsync(db, written, clock);
            await WriteAsync(db, written + 1);
        }

        await using TimeSeriesDatabase again = await OpenAsync(disk.Crash());
        Assert.That(await CountAsync(again), Is.EqualTo(written + 2));
    }

    [Test]
    public async Task WriteLineProtocol_CatalogCannotBeSaved_FailsUntilARetryHasSavedIt([Values] bool isStream)
    {
        var disk = new InMemoryFileSystem();
        var files = new FaultyFileSystem(disk);
        await using TimeSeriesDatabase db = await OpenAsync(files);
        byte[] line = "a b_c=1 1700000000000000000"u8.ToArray();
        async Task<Ingest.WriteReport> WriteOwnerAsync() => isStream ? await db.WriteLineProtocolAsync(new MemoryStream(line)) : db.WriteLineProtocol(line);

        files.IsFull = true;
        await Assert.ThatAsync(WriteOwnerAsync, Throws.InstanceOf<UnavailableException>().With.Message.Contains("is full"));
        files.IsFull = false;
        await Eventually.HoldsAsync(
            () => WriteOwnerAsync().ContinueWith(write => write.Exception is null, TaskScheduler.Default), Eventually.MaxWait, () => "Every retry fails.");

        await using TimeSeriesDatabase again = await OpenAsync(disk.Crash());
        again.WriteLineProtocol("a_b c=2 1700000000000000000"u8);
        using QueryResult result = await again.QueryAsync("a_b_c{__field__=\"c\"}", Start);
        Assert.That(result.Series, Has.Count.EqualTo(1), "the first field still owns the metric name");
    }

    [Test]
    public async Task WriteRecordsAsync_RejectsARecord_HasMadeThoseBeforeItDurable([Values] bool isDuplicate)
    {
        var disk = new InMemoryFileSystem();
        await using TimeSeriesDatabase db = await OpenAsync(disk, new FakeTimeProvider(Start));
        await RegisterFieldAsync(db);
        Reading[] records = [new(Start, 1), isDuplicate ? new(Start, 2) : null!];

        await Assert.ThatAsync(
            () => db.WriteRecordsAsync(records, new() { Measurement = "disk" }),
            isDuplicate ? Throws.InstanceOf<TsdbRecordException>() : Throws.InstanceOf<ArgumentException>());

        await using TimeSeriesDatabase again = await OpenAsync(disk.Crash());
        Assert.That(await again.QueryRecordsAsync<Reading>("SELECT * FROM disk WHERE value > 0").ToListAsync(), Is.EqualTo(records[..1]));
    }

    // So that later writes reach only the WAL. The sample is outside the counted range.
    private static Task RegisterFieldAsync(TimeSeriesDatabase db) => WriteAsync(db, -86_400);

    private static Task<TimeSeriesDatabase> OpenAsync(Model.Files.IFileSystem files, TimeProvider? clock = null) => TimeSeriesDatabase.OpenAsync(
        "/data", new TimeSeriesDatabaseOptions { FileSystem = files, TimeProvider = clock ?? TimeProvider.System, Storage = new() { ShardCount = 1 } });

    private static async Task WriteAsync(TimeSeriesDatabase db, int number)
    {
        using var body = new MemoryStream(System.Text.Encoding.UTF8.GetBytes($"disk value={number} {1_700_000_000 + number}000000000\n"));
        await db.WriteLineProtocolAsync(body);
    }

    private static async Task<(int Acknowledged, UnavailableException Error)> WriteUntilRejectedAsync(TimeSeriesDatabase db, int first = 0)
    {
        for (int number = first; ; number++)
        {
            try
            {
                await WriteAsync(db, number);
            }
            catch (UnavailableException error)
            {
                return (number, error);
            }
        }
    }

    // Retries like a client, advancing the clock.
    private static async Task RetryAsync(TimeSeriesDatabase db, int number, FakeTimeProvider clock)
    {
        while (true)
        {
            clock.Advance(TimeSpan.FromMilliseconds(100));
            try
            {
                await WriteAsync(db, number);
                return;
            }
            catch (UnavailableException)
            {
                await Task.Yield();
            }
        }
    }

    private static async Task<double> CountAsync(TimeSeriesDatabase db)
    {
        using QueryResult result = await db.QueryAsync("count_over_time(disk[1h])", Start.AddMinutes(10));
        foreach (ResultSeries series in result.Series)
        {
            foreach (ResultPoint point in series)
            {
                return point.Value;
            }
        }

        return 0;
    }

    private sealed record Reading(DateTimeOffset Time, double Value);
}
