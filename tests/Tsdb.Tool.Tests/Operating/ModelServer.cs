using System.CommandLine;
using System.Globalization;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.ObjectStorage;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Operating;

/// <summary>An engine on a real directory, and the series that it must not lose. Each series is written once, and is known by its number.</summary>
/// <param name="path">The data directory.</param>
/// <param name="bucket">The directory of the tier; null for none.</param>
internal sealed class ModelServer(string path, string? bucket) : IAsyncDisposable
{
    public const int Windows = 4;

    private const int SamplesPerSeries = 20;

    private static readonly TimeSpan ShortGrace = TimeSpan.FromMilliseconds(4); // the loops wait a quarter of it, and would spin below 1 ms
    private static readonly DateTimeOffset First = DateTimeOffset.UnixEpoch.AddDays((((DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch).Days / 8) - 50) * 8);

    private TimeSeriesDatabase? _database;

    /// <summary>A retention that expires the first two windows.</summary>
    public static TimeSpan ShortRetention => DateTimeOffset.UtcNow - First.AddDays(15);

    public string Path => path;

    /// <summary>The series that it has tiered, and has not deleted or expired.</summary>
    public HashSet<int> Tiered { get; } = [];

    /// <summary>The same for its backups.</summary>
    public HashSet<int> BackedUp { get; } = [];

    /// <summary>Settings of the next start. Without a short grace period, none ends during a test.</summary>
    public (bool HasShortGrace, TimeSpan? Retention) Settings { get; set; }

    public TimeSeriesDatabase Database => _database!;

    public TierWorker Tiering => Database.Storage.Tiering!;

    /// <summary>Runs a verb of the tool, and returns its exit code.</summary>
    public static async Task<int> RunAsync(Command verb, params string[] arguments)
    {
        ParseResult parsed = verb.Parse(arguments);
        Assert.That(parsed.Errors, Is.Empty);
        try
        {
            return await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
        }
        catch (TsdbException)
        {
            return 1;
        }
    }

    /// <summary>Waits until the times of new files are more than a short grace period later.</summary>
    public static Task PauseAsync() => Task.Delay(12);

    /// <summary>Starts the engine unless it runs. A directory that is refused is repaired first, as the error advises.</summary>
    public async Task<ModelServer> StartAsync()
    {
        try
        {
            _database ??= await OpenAsync();
        }
        catch (TsdbException refusal) when (refusal.Message.Contains("tsdb repair", StringComparison.Ordinal))
        {
            await RunAsync(RepairVerb.Create(), path);
            _database = await OpenAsync();
        }

        return this;
    }

    public async Task WriteAsync(int series)
    {
        for (int i = 0; i < SamplesPerSeries; i++)
        {
            Database.Write("m", First.AddDays(series % Windows * 8).AddMinutes(i + 1), series + i, ("n", $"{series}"));
        }

        await Database.SyncAsync();
    }

    /// <summary>Does what <c>tsdb tier sync</c> does, before and after a short grace period.</summary>
    public async Task SyncAsync()
    {
        await Database.CompactAsync();
        await Tiering.SyncAsync(CancellationToken.None);
        await PauseAsync();
        await Tiering.SyncAsync(CancellationToken.None);
        if (Directory.GetFiles(System.IO.Path.Combine(path, "blocks"), "chunks.dat", SearchOption.AllDirectories) is [])
        {
            Tiered.UnionWith(Read());
        }
    }

    /// <summary>Returns the series that are complete, and fails if any sample has a wrong value.</summary>
    public HashSet<int> Read()
    {
        var complete = new HashSet<int>();
        using ISeriesCursor cursor = Database.SeriesSource.Select(new SeriesSelection([], TimeRange.All) { Notes = new() }, CancellationToken.None);
        while (cursor.MoveNext())
        {
            int series = int.Parse(LabelSet.FromTrusted(cursor.Labels)["n"]!, CultureInfo.InvariantCulture);
            var values = new List<double>();
            while (cursor.Columns.MoveNext())
            {
                double[] column = new double[cursor.Columns.Current.Count];
                cursor.Columns.Read(new long[column.Length], column);
                values.AddRange(column);
            }

            Assert.That(values, Is.Empty.Or.EqualTo(Enumerable.Range(series, SamplesPerSeries)));
            complete.UnionWith(values.Count > 0 ? [series] : []);
        }

        return complete;
    }

    /// <summary>Removes series from the model, because this server deletes or expires them.</summary>
    public void GiveUp(Predicate<int> isGone)
    {
        Tiered.RemoveWhere(isGone);
        BackedUp.RemoveWhere(isGone);
    }

    /// <summary>Stops the engine if it runs.</summary>
    public async ValueTask DisposeAsync()
    {
        await (_database?.DisposeAsync() ?? ValueTask.CompletedTask);
        _database = null;
    }

    private Task<TimeSeriesDatabase> OpenAsync()
    {
        TimeSpan grace = Settings.HasShortGrace ? ShortGrace : TierOptions.DefaultGrace;
        TierOptions? tier = bucket is null ? null : new(new TierAddress(bucket), _ => new DirectoryStore(PhysicalFileSystem.Instance, bucket))
        {
            Grace = grace,
            Owner = $"{Environment.MachineName}:{path}",
        };
        var storage = new StorageOptions { Tier = tier, Retention = Settings.Retention, RetentionGrace = grace, ShardCount = 1, WalSegmentBytes = 1 << 20 };
        return TimeSeriesDatabase.OpenAsync(path, new TimeSeriesDatabaseOptions { Storage = storage, TimeProvider = new ClockWithoutTimers() });
    }

    // Background work then runs once at the start and on request, so that the seed determines the sequence.
    private sealed class ClockWithoutTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
