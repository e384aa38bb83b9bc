using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Recovery;

/// <summary>
/// A data directory with every kind of file, for corruption tests: a compacted block, a flushed block, a checkpoint, a WAL tail, metadata, and tombstones that
/// affect each.
/// </summary>
internal static class PopulatedDirectory
{
    /// <summary>Writes the directory /data.</summary>
    /// <param name="writeAsync">Writes series whose place label names where they will be stored. Series with i="deleted" are deleted.</param>
    public static async Task<InMemoryFileSystem> WriteAsync(Func<EngineHarness, string, Task> writeAsync)
    {
        var files = new InMemoryFileSystem();
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1));
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1, time: time))
        {
            await writeAsync(harness, "merged");
            await harness.Engine.CompactAsync(CancellationToken.None);
            await writeAsync(harness, "flushed");
            while (harness.Engine.Statistics.HeadSamples > 0)
            {
                time.Advance(TimeSpan.FromHours(1));
                await Task.Yield();
            }

            Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(2));
            await writeAsync(harness, "checkpoint");
            harness.Engine.Metadata.Set("m"u8, MetricType.Gauge, "What it is."u8, "seconds"u8);
            await harness.Engine.Metadata.SaveAsync(CancellationToken.None);
        }

        await using EngineHarness again = await EngineHarness.OpenAsync(files, shards: 1);
        await writeAsync(again, "log");
        await again.Engine.DeleteAsync([[new(MatchType.Equal, "i", "deleted")]], TimeRange.All, CancellationToken.None);
        await again.Engine.DeleteAsync(
            [[new(MatchType.Equal, "i", "deleted")], [new(MatchType.Equal, "i", "none")]], new TimeRange(0, 1), CancellationToken.None);
        return files.Crash(CrashSurvivors.Everything);
    }

    /// <summary>The paths of all files in a directory that have any bytes.</summary>
    public static IEnumerable<string> FilesIn(InMemoryFileSystem files, string directory) =>
        files.List(directory).Select(name => $"{directory}/{name}").SelectMany(path =>
            files.DirectoryExists(path) ? FilesIn(files, path) : files.ReadAllBytes(path).Length > 0 ? [path] : []);

    /// <summary>Opens the directory and returns all samples and the log messages.</summary>
    public static async Task<(Dictionary<(LabelSet, long), double> Found, ListLogger Log)> ReadAsync(IFileSystem disk, ReadingNotes notes)
    {
        using var logging = new ListLoggerFactory();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1, logging: logging);
        harness.Notes = notes;
        return (ReadAll(harness), logging.Logger);
    }

    /// <summary>All samples of an open engine, by series and time.</summary>
    public static Dictionary<(LabelSet, long), double> ReadAll(EngineHarness harness) =>
        harness.ReadAll()
            .SelectMany(one => one.Value.Select(sample => ((one.Key, sample.TimestampNs), sample.Value)))
            .ToDictionary(sample => sample.Item1, sample => sample.Value);
}
