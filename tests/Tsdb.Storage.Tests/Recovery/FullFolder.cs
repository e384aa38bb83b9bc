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
internal static class FullFolder
{
    /// <summary>Writes the directory /data.</summary>
    /// <param name="writeAsync">Writes series whose place label names where they will be stored. Series with i="deleted" are deleted.</param>
    public static async Task<InMemoryFileSystem> WriteAsync(Func<EngineBed, string, Task> writeAsync)
    {
        var files = new InMemoryFileSystem();
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1));
        await using (EngineBed bed = await EngineBed.OpenAsync(files, shards: 1, time: time))
        {
            await writeAsync(bed, "merged");
            await bed.Engine.CompactAsync(CancellationToken.None);
            await writeAsync(bed, "flushed");
            while (bed.Engine.Statistics.HeadSamples > 0)
            {
                time.Advance(TimeSpan.FromHours(1));
                await Task.Yield();
            }

            Assert.That(bed.Engine.Statistics.Blocks, Is.EqualTo(2));
            await writeAsync(bed, "checkpoint");
            bed.Engine.Metadata.Set("m"u8, MetricType.Gauge, "What it is."u8, "seconds"u8);
            await bed.Engine.Metadata.SaveAsync(CancellationToken.None);
        }

        await using EngineBed again = await EngineBed.OpenAsync(files, shards: 1);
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
        await using EngineBed bed = await EngineBed.OpenAsync(disk, shards: 1, logging: logging);
        bed.Notes = notes;
        return (ReadAll(bed), logging.Logger);
    }

    /// <summary>All samples of an open engine, by series and time.</summary>
    public static Dictionary<(LabelSet, long), double> ReadAll(EngineBed bed) =>
        bed.ReadAll()
            .SelectMany(one => one.Value.Select(sample => ((one.Key, sample.TimestampNs), sample.Value)))
            .ToDictionary(sample => sample.Item1, sample => sample.Value);
}
