using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Snapshots;

/// <summary>Simulates power loss before every disk change while snapshots are created: the data directory and every remaining snapshot are intact.</summary>
public sealed class SnapshotCrashTests
{
    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 4).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];

    [Test]
    public async Task Crash_WhileSnapshotsAreMade_LeavesWholeOnesOrNone([Values] CrashSurvivors survivors)
    {
        var images = new List<(string Call, int Acknowledged, InMemoryFileSystem Disk)>();
        int acknowledged = 0;
        var disk = new InMemoryFileSystem();
        disk.BeforeCall = (call, path) => images.Add(($"{call} {path}", Volatile.Read(ref acknowledged), disk.Crash(survivors, images.Count)));
        var leastIn = new Dictionary<string, int>(); // requests that a snapshot must have
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk))
        {
            for (int request = 0; request < 6; request++)
            {
                await harness.WriteAsync([.. Series.Select(labels => (labels, (long)request, (double)request))]);
                Interlocked.Increment(ref acknowledged);
                if (request == 1)
                {
                    await harness.Engine.CompactAsync(CancellationToken.None);
                }

                if (request is 2 or 4)
                {
                    leastIn.Add(Path.GetFileName(await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None)), request + 1);
                }
            }
        }

        disk.BeforeCall = null;
        int found = 0;
        foreach ((string call, int written, InMemoryFileSystem image) in TestSize.Sample(images))
        {
            await CheckAsync(image, "/data", written, call);
            foreach (string name in image.DirectoryExists("/data/snapshots") ? image.List("/data/snapshots") : [])
            {
                Assert.That(leastIn.Keys, Does.Contain(name), $"left by a crash before: {call}");
                await CheckAsync(image, $"/data/snapshots/{name}", leastIn[name], call);
                found++;
            }
        }

        Assert.That(found, Is.GreaterThan(10));
    }

    private static async Task CheckAsync(InMemoryFileSystem image, string folder, int least, string call)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(image, folder: folder);
        Dictionary<LabelSet, Sample[]> found = harness.ReadAll();
        foreach (LabelSet labels in Series)
        {
            Sample[] samples = found.GetValueOrDefault(labels, []);
            Assert.That(samples, Has.Length.GreaterThanOrEqualTo(least), $"{folder} after a crash before: {call}");
            Assert.That(samples, Is.EqualTo(Enumerable.Range(0, samples.Length).Select(i => new Sample(i, i))), $"{folder} after a crash before: {call}");
        }
    }
}
