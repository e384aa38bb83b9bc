using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Recovery;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Head.Checkpoints;

/// <summary>A series table restored from a checkpoint finds the saved series, and no others, by their labels and by their pairs.</summary>
public sealed class SeriesRestoreTests
{
    private const string Directory = "/wal/0000";
    private const int Count = 180_000; // enough for several sections of each type

    [Test]
    public void Restore_PartOfALargeTable_FindsExactlyThatPart()
    {
        var original = new SeriesTable();
        uint[] slots = [.. Enumerable.Range(0, Count).Select(i => original.GetOrAdd(LabelsOf((uint)i).Canonical)).Where(IsSaved)];

        SeriesTable restored = ThroughCheckpoint(original, slots);

        var postings = new PostingBuffer();
        restored.CopyPostings("zone"u8, "é3"u8, postings);
        Assert.That(postings.Items.SequenceEqual([.. slots.Where(slot => slot % 7 == 3)]), Is.True);
        Assert.That(restored.CountPostings("pod"u8, "pod-0"u8), Is.Zero);
        Assert.That(restored.Count, Is.EqualTo(slots.Length));
        for (uint slot = 0; slot < Count; slot++)
        {
            uint found = restored.GetOrAdd(LabelsOf(slot).Canonical);
            if (IsSaved(slot) ? found != slot : found < Count)
            {
                Assert.Fail($"Series {slot} has slot {found}.");
            }
        }
    }

    private static bool IsSaved(uint slot) => slot % 5 != 0;

    private static LabelSet LabelsOf(uint slot) => LabelSet.OfMetric($"m{slot % 300}", ("pod", $"pod-{slot}"), ("zone", $"é{slot % 7}"));

    private static SeriesTable ThroughCheckpoint(SeriesTable original, uint[] slots)
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(Directory);
        var header = new CheckpointHeader(0, 1, 2, new SequenceNumber(1), new SequenceNumber(1), original.NextSlot);
        using (var writer = new CheckpointWriter(files.CreateFile(CheckpointName.PathOf(Directory, 2)), header))
        {
            writer.WriteSeries(original, slots);
            writer.Complete();
        }

        var replayer = new ShardReplayer(() => new ShardMemtable(), (_, _) => { });
        CheckpointReader.Read(files, Directory, shard: 0, firstSegment: 1, tailSegment: 2, replayer, CancellationToken.None);
        RecoveredShard recovered = replayer.Finish(0, default);
        recovered.Memtable.Release();
        return recovered.Series;
    }
}
