using Tsdb.Model.Labels;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>
/// Simulates power loss before every disk change during writes, deletions, flushes and compactions: no deleted sample reappears, and no other is lost.
/// </summary>
public sealed class DeletionCrashTests
{
    private const int Steps = 24;

    [Test]
    public async Task Crash_BeforeEachCall_KeepsWhatWasAcknowledged([Values] CrashSurvivors survivors)
    {
        var history = new DeletionHistory(seed: 1 + (int)survivors);
        var images = new List<(string Call, int Begun, int Done, InMemoryFileSystem Disk)>();
        int begun = 0;
        int done = 0;
        var disk = new InMemoryFileSystem();
        disk.BeforeCall = (call, path) =>
            images.Add(($"{call} {path}", Volatile.Read(ref begun), Volatile.Read(ref done), disk.Crash(survivors, images.Count)));
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk))
        {
            Task compaction = Task.CompletedTask;
            for (int step = 0; step < Steps; step++)
            {
                Volatile.Write(ref begun, step + 1);
                await history.RunAsync(harness, step);
                Volatile.Write(ref done, step + 1);
                if (step % 5 == 4)
                {
                    await compaction;
                    compaction = harness.Engine.CompactAsync(CancellationToken.None); // concurrent with the next steps
                }
            }

            await compaction;
        }

        disk.BeforeCall = null;
        Assert.That(images, Has.Count.GreaterThan(100));
        foreach ((string call, int begunThen, int doneThen, InMemoryFileSystem image) in TestSize.Sample(images))
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(image);
            Check(DeletionHistory.Read(harness), history, begunThen, doneThen, $"after a crash before: {call}, in step {begunThen - 1}, with {survivors}");
        }
    }

    // An unacknowledged step is applied fully or not at all; a write to several shards may also be applied partly.
    private static void Check(Dictionary<(LabelSet Labels, long TimestampNs), double> found, DeletionHistory history, int begun, int done, string when)
    {
        Dictionary<(LabelSet Labels, long TimestampNs), double> least = history.After(done);
        Dictionary<(LabelSet Labels, long TimestampNs), double> most = history.After(begun);
        if (begun > done && !history.IsDeletion(done))
        {
            foreach ((LabelSet Labels, long TimestampNs) key in most.Keys.Where(key => found.TryGetValue(key, out double value) && value.Equals(most[key])))
            {
                least[key] = most[key];
            }

            most = least;
        }

        if (!IsSame(found, least) && !IsSame(found, most))
        {
            Assert.That(found, Is.EquivalentTo(least).Or.EquivalentTo(most), when); // slow, but reports the difference
        }
    }

    private static bool IsSame(
        Dictionary<(LabelSet Labels, long TimestampNs), double> found, Dictionary<(LabelSet Labels, long TimestampNs), double> expected) =>
        found.Count == expected.Count && found.All(sample => expected.TryGetValue(sample.Key, out double value) && value.Equals(sample.Value));
}
