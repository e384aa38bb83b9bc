using Microsoft.Extensions.Logging;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Recovery;

/// <summary>
/// Flips single bits anywhere in a data directory: it opens, returns no wrong or deleted sample, and loses and reports only data of the corrupt file.
/// </summary>
public sealed class DirectoryBitFlipTests
{
    private const long SecondNs = 1_000_000_000;
    private static readonly string Flipped = Environment.GetEnvironmentVariable("TSDB_FLIPPED_FILES") ?? ""; // part of their names
    private static readonly int Flips = TestSize.Of(quick: 60, full: 20_000, "TSDB_BIT_FLIPS");

    [Test]
    public async Task Open_AnyBitFlipped_LosesOnlyThatFilesDataAndReportsIt()
    {
        var random = new Random(TestSize.Seed);
        InMemoryFileSystem written = await PopulatedDirectory.WriteAsync(WriteAsync);
        string[] paths = [.. PopulatedDirectory.FilesIn(written, "/data").Where(path => path.Contains(Flipped, StringComparison.Ordinal))];
        (Dictionary<(LabelSet, long), double> expected, _) = await PopulatedDirectory.ReadAsync(written.Crash(CrashSurvivors.Everything), new ReadingNotes());
        Assert.That(expected, Has.Count.EqualTo(400));
        var lossy = new SortedDictionary<string, int>(StringComparer.Ordinal);
        for (int flip = 0; flip < Flips; flip++)
        {
            string path = paths[flip % paths.Length];
            InMemoryFileSystem disk = written.Crash(CrashSurvivors.Everything);
            byte[] bytes = disk.ReadAllBytes(path);
            // WAL segments end with preallocated zeros.
            int at = random.Next(random.Next(8) == 0 ? bytes.Length : bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
            bytes[at] ^= (byte)(1 << random.Next(8));
            disk.WriteAllBytes(path, bytes);
            var notes = new ReadingNotes();

            (Dictionary<(LabelSet, long), double> found, ListLogger log) = await PopulatedDirectory.ReadAsync(disk, notes);

            string place = $"byte {at} of {path}";
            Assert.That(found.Where(sample => !expected.TryGetValue(sample.Key, out double value) || !value.Equals(sample.Value)), Is.Empty, place);
            string[] losers = [.. expected.Keys.Where(sample => !found.ContainsKey(sample)).Select(sample => sample.Item1["place"]).Distinct()];
            if (losers.Length > 0)
            {
                Assert.That(losers, Has.Length.EqualTo(1), $"{place}: samples of other files are missing");
                bool isTold = notes.Warnings.Count > 0 || log.Messages.Any(message => message.Level >= LogLevel.Information && message.Message.Contains(path));
                Assert.That(isTold, Is.True, $"{place}: missing samples were not reported");
                lossy[Path.GetExtension(path)] = lossy.GetValueOrDefault(Path.GetExtension(path)) + 1;
            }
        }

        TestContext.Out.WriteLine($"{Flips} flips in {paths.Length} files; missing samples were reported after: "
            + $"{string.Join(", ", lossy.Select(kind => $"{kind.Value} in {kind.Key}"))}");
    }

    private static async Task WriteAsync(EngineHarness harness, string place)
    {
        for (int request = 0; request < 4; request++)
        {
            int first = request * 5;
            await harness.WriteAsync([.. Enumerable.Range(0, 25).Select(i =>
                (LabelSet.OfMetric("m", ("place", place), ("i", $"{i % 5}")), (first + (i / 5)) * SecondNs, (i % 5) == 0 ? (first + i) / 7.0 : first + i))]);
            await harness.WriteAsync((LabelSet.OfMetric("m", ("place", place), ("i", "deleted")), first * SecondNs, 1));
        }
    }
}
