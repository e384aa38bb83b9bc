using System.Numerics;
using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Released;

/// <summary>The directory of an application, recorded since 0.5.0: named databases, and records with each type as a field and as a tag.</summary>
public sealed class ReleasedApplicationTests
{
    private static readonly DateTimeOffset Start = ReleasedDataRecorder.Start;
    private static readonly string[] Databases = ["tsdb", "home", "lab"];

    private static readonly IValue[] Values =
    [
        Of(-7L), Of(ulong.MaxValue), Of((byte)7), Of((Int128)long.MinValue), Of(new BigInteger(-7)), Of(0.1), Of(21.1f), Of((Half)0.1), Of(19.9m), Of(true),
        Of("süd, \"1\""), Of('ü'), Of(new Guid("0f8fad5b-d9cb-469f-a165-70867728950e")), Of(new Uri("https://example.org/a?b=c")), Of(new Version(1, 2, 3)),
        Of(new byte[] { 0, 255 }), Of(DayOfWeek.Monday), Of(FileShare.Read | FileShare.Delete), Of((ConsoleColor)99), Of(TimeSpan.FromTicks(-15_000_001)),
        Of(Start.UtcDateTime.AddTicks(1)), Of(Start.ToOffset(TimeSpan.FromHours(5.5))), Of(new DateOnly(2025, 6, 2)), Of(new TimeOnly(12, 30, 1, 5)),
    ];

    private interface IValue
    {
        Task WriteAsync(ITsdb database, string name, int minute);

        Task CheckAsync(ITsdb database, string name, int[] minutes);
    }

    private static IEnumerable<ReleasedData> Releases => ReleasedData.With("application");

    [TestCaseSource(nameof(Releases))]
    public async Task Open_AfterKillOrRestore_HasAllRecords_AndTheSameRecordsReplaceThem(ReleasedData release)
    {
        using var directory = new TemporaryDirectory();
        release.Unpack("application", directory["data"]);
        Assert.That(await BackupVerb.Create().Parse([directory["data"], directory["backups"]]).InvokeAsync(), Is.Zero);
        Assert.That(await RestoreVerb.Create().Parse([directory["backups"], directory["restored"]]).InvokeAsync(), Is.Zero);

        foreach (string path in (string[])[directory["data"], directory["restored"]])
        {
            await using TimeSeriesDatabase database = await OpenAsync(path);
            await CheckAsync(database, Databases);
            await WriteAsync(database, hour: 0);
            await database.CompactAsync();
            await CheckAsync(database, Databases);
        }
    }

    [TestCaseSource(nameof(Releases))]
    public async Task Delete_InTheDefaultDatabase_KeepsTheNamedOnes(ReleasedData release)
    {
        using var directory = new TemporaryDirectory();
        release.Unpack("application", directory.Path);
        await using TimeSeriesDatabase database = await OpenAsync(directory.Path);
        ITsdb db = database;

        await db.QueryInfluxQLAsync("DELETE FROM /.*/");

        Assert.That((await db.QueryInfluxQLAsync("SELECT * FROM /.*/")).Tables, Is.Empty);
        await CheckAsync(database, Databases[1..]);
    }

    /// <summary>Records this build as release <c>TSDB_RELEASE</c>. The first hour is in a block, and the second only in the WAL.</summary>
    [Test]
    [Explicit]
    public async Task RecordFolderOfApplication()
    {
        using var directory = new TemporaryDirectory();
        await using TimeSeriesDatabase database = await OpenAsync(directory.Path);
        await WriteAsync(database, hour: 0);
        await database.CompactAsync();
        await WriteAsync(database, hour: 1);
        await CheckAsync(database, Databases);
        ReleasedData.ToRecord().Pack("application", directory.Path);
    }

    private static Task<TimeSeriesDatabase> OpenAsync(string path) =>
        TimeSeriesDatabase.OpenAsync(path, new TimeSeriesDatabaseOptions { Storage = ReleasedDataRecorder.Options });

    // Each database has its own times.
    private static int MinuteOf(string name, int hour) => (60 * hour) + Array.IndexOf(Databases, name);

    private static async Task WriteAsync(ITsdb database, int hour)
    {
        foreach ((string name, IValue value) in from name in Databases from value in Values select (name, value))
        {
            await value.WriteAsync(database, name, MinuteOf(name, hour));
        }
    }

    private static async Task CheckAsync(ITsdb database, string[] names)
    {
        foreach ((string name, IValue value) in from name in names from value in Values select (name, value))
        {
            await value.CheckAsync(database, name, [MinuteOf(name, 0), MinuteOf(name, 1)]);
        }
    }

    private static Value<T> Of<T>(T value) => new(value);

    private sealed record Row<T>([property: TsdbTag] T Key, DateTimeOffset Time, T Value);

    private sealed class Value<T>(T value) : IValue
    {
        private static readonly string Measurement = typeof(T).Name;

        public Task WriteAsync(ITsdb database, string name, int minute) =>
            database.WriteRecordsAsync([new Row<T>(value, Start.AddMinutes(minute), value)], new() { Database = name, Measurement = Measurement });

        public async Task CheckAsync(ITsdb database, string name, int[] minutes)
        {
            // The filter finds the rows only if the tag has the text that this version would write.
            List<Row<T>> all = await database.ReadRecordsAsync<Row<T>>(new() { Database = name, Measurement = Measurement }).ToListAsync();
            int found = await database.ReadRecordsAsync<Row<T>>(new() { Database = name, Measurement = Measurement, Tags = { ["Key"] = value } }).CountAsync();

            Assert.That(all.Select(row => row.Time), Is.EqualTo(minutes.Select(minute => Start.AddMinutes(minute))), $"{Measurement} in {name}");
            Assert.That(all.SelectMany(row => new[] { row.Key, row.Value }), Is.All.EqualTo(value), $"{Measurement} in {name}");
            Assert.That(found, Is.EqualTo(minutes.Length), $"{Measurement} in {name}");
        }
    }
}
