using Microsoft.Extensions.Logging;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Storage.Tests.Recovery;

/// <summary>
/// Makes any page of a data directory unreadable: it opens, returns no wrong sample, and loses and reports only data in that page. Blocks lose nothing, because
/// they have parity.
/// </summary>
public sealed class LostPagesTests
{
    private const long SecondNs = 1_000_000_000;
    private const int SeriesCount = 120;
    private const int Requests = 40;
    private const int RequestsInAPage = 6; // at most, in the WAL: each takes about 1 KB

    private static InMemoryFileSystem _written = null!;
    private static Dictionary<(LabelSet, long), double> _expected = null!;

    [OneTimeSetUp]
    public static async Task WriteFolder()
    {
        _written = await PopulatedDirectory.WriteAsync(WriteAsync);
        _expected = (await PopulatedDirectory.ReadAsync(Disk(), new ReadingNotes())).Found;
        Assert.That(_expected, Has.Count.EqualTo(4 * SeriesCount * Requests));
    }

    [TestCase("blocks")]
    [TestCase("wal")]
    [TestCase("MANIFEST")]
    [TestCase("METADATA")]
    [TestCase("TOMBSTONES")]
    public async Task Open_AnyPageLost_LosesOnlyThatPagesDataAndReportsIt(string kind)
    {
        int tried = 0;
        foreach (string path in PopulatedDirectory.FilesIn(_written, "/data").Where(path => path.StartsWith($"/data/{kind}", StringComparison.Ordinal)))
        {
            for (int offset = 0; offset < _written.ReadAllBytes(path).Length && offset < 128 << 10; offset += BadSectorFileSystem.PageBytes, tried++)
            {
                BadSectorFileSystem disk = Disk();
                disk.Lose(path, offset);
                var notes = new ReadingNotes();

                (Dictionary<(LabelSet, long), double> found, ListLogger log) = await PopulatedDirectory.ReadAsync(disk, notes);

                string place = $"byte {offset} of {path}";
                Assert.That(found.Where(sample => !_expected.TryGetValue(sample.Key, out double value) || !value.Equals(sample.Value)), Is.Empty, place);
                (LabelSet Labels, long TimestampNs)[] missing = [.. _expected.Keys.Where(sample => !found.ContainsKey(sample))];
                bool isTold = notes.Warnings.Count > 0 || log.Messages.Any(message => message.Level >= LogLevel.Warning && message.Message.Contains(path));
                Assert.That(missing.Length == 0 || isTold, Is.True, $"{place}: missing samples were not reported");
                if (path.EndsWith(BlockNames.Chunks, StringComparison.Ordinal))
                {
                    BlockRepairer.Repair(disk, Path.GetDirectoryName(path)!);
                    Assert.That(
                        (await PopulatedDirectory.ReadAsync(disk, new ReadingNotes())).Found, Has.Count.EqualTo(_expected.Count), $"{place}: it has parity");
                }
                else if (path.EndsWith(".log", StringComparison.Ordinal))
                {
                    long[] times = [.. missing.Select(sample => sample.TimestampNs).Distinct().Order()];
                    Assert.That(missing.All(sample => sample.Labels["place"] == "log"), Is.True, place);
                    Assert.That(times, Has.Length.LessThanOrEqualTo(RequestsInAPage), $"{place}: the WAL lost records outside the page");
                }
                else
                {
                    Assert.That(missing, Is.Empty, place);
                }
            }
        }

        Assert.That(tried, Is.Positive);
    }

    [Test]
    public async Task Read_PageLostSinceItWasChecked_IsNeverReadAsZeros([Values(BlockNames.Chunks, BlockNames.Index)] string name)
    {
        string path = PopulatedDirectory.FilesIn(_written, "/data/blocks").First(path => path.EndsWith(name, StringComparison.Ordinal));
        for (int offset = 0; offset < _written.ReadAllBytes(path).Length; offset += BadSectorFileSystem.PageBytes)
        {
            BadSectorFileSystem disk = Disk();
            await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1))
            {
                harness.Notes = new ReadingNotes();
                Assert.That(PopulatedDirectory.ReadAll(harness), Has.Count.EqualTo(_expected.Count));

                disk.Lose(path, offset);

                Dictionary<(LabelSet, long), double> found = PopulatedDirectory.ReadAll(harness);
                Assert.That(found.Where(sample => !_expected[sample.Key].Equals(sample.Value)), Is.Empty, $"byte {offset}");
                Assert.That(found.Count == _expected.Count || harness.Notes.Warnings.Count > 0, Is.True, $"byte {offset}: missing samples were not reported");
                await harness.Engine.CompactAsync(CancellationToken.None); // must not spread it
            }

            foreach (string block in disk.List("/data/blocks"))
            {
                BlockRepairer.Repair(disk, $"/data/blocks/{block}");
            }

            Assert.That((await PopulatedDirectory.ReadAsync(disk, new ReadingNotes())).Found, Has.Count.EqualTo(_expected.Count), $"byte {offset}");
        }
    }

    [Test]
    public async Task Snapshot_PageOfMetadataLost_IsReportedOnOpen()
    {
        BadSectorFileSystem disk = Disk();
        string snapshot;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1))
        {
            for (int family = 0; family < 3; family++)
            {
                harness.Engine.Metadata.Set([(byte)('a' + family)], MetricType.Gauge, new byte[3000], default);
                await harness.Engine.Metadata.SaveAsync(CancellationToken.None);
            }

            await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None); // writes the file
            disk.Lose("/data/METADATA", BadSectorFileSystem.PageBytes);
            snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        }

        using var logging = new ListLoggerFactory();
        await using EngineHarness copy = await EngineHarness.OpenAsync(disk, shards: 1, folder: snapshot, logging: logging);
        Assert.That(PopulatedDirectory.ReadAll(copy), Has.Count.EqualTo(_expected.Count));
        Assert.That(logging.Logger.Messages.Select(entry => entry.Message), Has.One.Contains("Metric metadata is missing"));
    }

    private static BadSectorFileSystem Disk() => new(_written.Crash(CrashSurvivors.Everything));

    private static async Task WriteAsync(EngineHarness harness, string place)
    {
        var random = new Random(place.Length);
        await harness.WriteAsync((LabelSet.OfMetric("m", ("place", place), ("i", "deleted")), 0, 1));
        for (int request = 0; request < Requests; request++)
        {
            await harness.WriteAsync([.. Enumerable.Range(0, SeriesCount)
                .Select(i => (LabelSet.OfMetric("m", ("place", place), ("i", $"{i}")), request * SecondNs, random.NextDouble()))]);
        }
    }
}
