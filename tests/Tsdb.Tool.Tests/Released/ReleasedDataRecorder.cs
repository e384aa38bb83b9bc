using Tsdb.Embedded;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;
using MatchType = Tsdb.Model.Matching.MatchType; // also defined in System.IO

namespace Tsdb.Tool.Tests.Released;

/// <summary>
/// Records the on-disk data of this build, which all later builds must be able to open. Run it as part of a release: <c>dotnet test tests/Tsdb.Tool.Tests
/// --filter Name~RecordFolder</c>, with the version in <c>TSDB_RELEASE</c>.
/// </summary>
[Explicit]
public sealed class ReleasedDataRecorder
{
    /// <summary>The time of the first sample.</summary>
    public static readonly DateTimeOffset Start = new(2025, 6, 2, 0, 0, 0, TimeSpan.Zero);

    private static readonly long StartNs = Timestamps.FromDateTimeOffset(Start);
    private static readonly RollupRule Hourly = new([new LabelMatcher(MatchType.Equal, "site", "north")], TimeSpan.FromHours(1), null);

    /// <summary>The settings of the recorded directories.</summary>
    public static StorageOptions Options => new() { ShardCount = 2, MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20, RollupRules = [Hourly] };

    [Test]
    public async Task RecordFolder()
    {
        var release = ReleasedData.ToRecord();
        using var directory = new TemporaryDirectory();

        // The first run creates compacted blocks that use every codec, with rollups.
        await using (TimeSeriesDatabase database = await OpenAsync(directory["data"], shards: 1))
        {
            await database.WriteAsync(Days(0, 10));
            await database.CompactAsync();
            await database.WriteAsync(Days(10, 11));
        }

        // Starting with a different shard count flushes the samples in the WAL. This run also deletes samples of both runs, adds a histogram and metadata, and
        // writes checkpoints at shutdown.
        await using (TimeSeriesDatabase database = await OpenAsync(directory["data"], shards: 2))
        {
            await database.WriteAsync(Days(11, 12));
            await database.DeleteAsync([[new LabelMatcher(MatchType.Equal, "pump", "3")]], new TimeRange(StartNs + Hours(30), StartNs + Hours(40)));
            await database.DeleteAsync([[new LabelMatcher(MatchType.Equal, "pump", "4")]], TimeRange.All);
            database.Write(LabelSet.OfMetric("valve_seconds", ("site", "south")), Start.AddDays(12), AnyHistogram(7));
            database.Metadata.Set("pump_pressure"u8, MetricType.Gauge, "Pressure behind the pump, täglich geprüft."u8, "bar"u8);
            await database.Metadata.SaveAsync(CancellationToken.None);
        }

        // The last samples are only in the WAL, as after a kill, because the directory is copied while it is open.
        await using (TimeSeriesDatabase database = await OpenAsync(directory["data"], shards: 2))
        {
            await database.WriteAsync(Days(12, 13));
            database.Write(LabelSet.OfMetric("valve_seconds", ("site", "south")), Start.AddDays(13), AnyHistogram(8).ToFloat());
            await database.SyncAsync();
            release.Pack("folder", directory["data"]);
        }

        release.Unpack("folder", directory["copy"]);
        Assert.That(await BackupVerb.Create().Parse([directory["copy"], directory["backups"]]).InvokeAsync(), Is.Zero);
        release.Pack("backups", directory["backups"]);
        await using (TimeSeriesDatabase database = await OpenAsync(directory["copy"], shards: 2))
        {
            release.SaveContent(await ReleasedData.DescribeAsync(database));
        }

        await RecordTieredAsync(release, directory["tiered"], address: null);

        // The tool needs the real address of the tier, which a backup does not contain.
        await RecordTieredAsync(release, directory["source"], directory["source/bucket"]);
        Assert.That(await BackupVerb.Create().Parse([directory["source/data"], directory["tiered/backups"]]).InvokeAsync(), Is.Zero);
        release.Pack("tiered", directory["tiered"]);
    }

    private static async Task RecordTieredAsync(ReleasedData release, string directory, string? address)
    {
        release.Unpack("folder", Path.Combine(directory, "data"));
        await using TimeSeriesDatabase database = await ReleasedData.OpenTieredAsync(directory, address);
        await database.CompactAsync();
        await database.Storage.Tiering!.SyncAsync(CancellationToken.None);
        Assert.That(Directory.GetFiles(directory, "chunks.0", SearchOption.AllDirectories), Is.Not.Empty);
        Assert.That(await ReleasedData.DescribeAsync(database), Is.EqualTo(release.Content));
    }

    private static Task<TimeSeriesDatabase> OpenAsync(string path, int shards) =>
        TimeSeriesDatabase.OpenAsync(path, new TimeSeriesDatabaseOptions { Storage = Options with { ShardCount = shards } });

    private static long Hours(int hours) => hours * 3_600_000_000_000;

    // Returns one sample per 10 min for series that exercise every codec: constant, counter with resets, 2 decimals, full precision, and sparse special values.
    private static SampleBatch Days(int from, int to)
    {
        var batch = new SampleBatch();
        var random = new Random(from);
        for (int i = from * 144; i < to * 144; i++)
        {
            long timestampNs = StartNs + (i * 600_000_000_000);
            for (int pump = 0; pump < 5; pump++)
            {
                (string, string)[] labels = [("pump", $"{pump}"), ("site", pump % 2 == 0 ? "north" : "süd")];
                batch.Add(LabelSet.OfMetric("pump_on", labels), timestampNs, 1);
                batch.Add(LabelSet.OfMetric("pump_turns_total", labels), timestampNs, i % 500 * (pump + 7));
                batch.Add(LabelSet.OfMetric("pump_pressure", labels), timestampNs, Math.Round(4 + random.NextDouble(), 2));
                batch.Add(LabelSet.OfMetric("pump_phase", labels), timestampNs + random.Next(1_000_000), random.NextDouble());
            }

            if (i % 100 == 0)
            {
                double[] odd = [double.NaN, StalenessMarker.Value, double.PositiveInfinity, double.NegativeInfinity, -0.0, double.Epsilon, double.MaxValue];
                batch.Add(LabelSet.OfMetric("odd"), timestampNs, odd[i / 100 % odd.Length]);
            }
        }

        return batch;
    }

    private static IntegerHistogram AnyHistogram(int number) => new()
    {
        Schema = 3,
        ZeroThreshold = 1e-128,
        Sum = number * 1.5,
        Count = (ulong)number + 3,
        ZeroCount = 1,
        PositiveSpans = new[] { new HistogramSpan(-2, 2) },
        PositiveCounts = new ulong[] { 2, (ulong)number },
    };
}
