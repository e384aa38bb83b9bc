using Tsdb.Model.Errors;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tombstones;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Tombstones;

/// <summary>Tombstones are stored in two files: after any corruption of one, all are recovered, the corruption is reported, and the file is repaired.</summary>
public sealed class TombstoneCorruptionTests
{
    private const string First = "/data/TOMBSTONES";
    private const string Second = "/data/TOMBSTONES.copy";

    private static readonly Tombstone[] Written = [.. Enumerable.Range(1, 4).Select(i =>
        new Tombstone(new SequenceNumber((ulong)i * 7), default, [new(MatchType.Equal, "host", $"h{i}")], new TimeRange(i, i * 1_000_000_000L)))];

    private static readonly int[] Ends = [.. Enumerable.Range(0, Written.Length + 1).Select(count => TombstoneFile.Encode(Written[..count]).Length)];

    [Test]
    public void Open_AnyBitFlippedInOneFile_RecoversAllAndReportsIt([Values(First, Second)] string path)
    {
        for (int bit = 0; bit < Ends[^1] * 8; bit++)
        {
            InMemoryFileSystem files = Write();
            Flip(files, path, bit);

            RequireRepaired(files, path, $"bit {bit}");
        }
    }

    [Test]
    public void Open_OneFileTruncatedAnywhere_RecoversAll([Values(First, Second)] string path)
    {
        for (int length = 0; length < Ends[^1]; length++)
        {
            InMemoryFileSystem files = Write();
            files.WriteAllBytes(path, files.ReadAllBytes(path).AsSpan(0, length).ToArray());

            // Truncation at a record boundary looks like a crash between the two writes.
            RequireRepaired(files, path, $"cut to {length} bytes", isReported: !Ends.Contains(length));
        }
    }

    [Test]
    public void Open_FirstFileMissing_RecoversAllAndReportsIt()
    {
        InMemoryFileSystem files = Write();
        files.DeleteFile(First);

        RequireRepaired(files, First, "gone");
    }

    // As in a directory from an earlier version, or after a crash between the two writes.
    [Test]
    public void Open_SecondFileMissing_CreatesIt()
    {
        InMemoryFileSystem files = Write();
        files.DeleteFile(Second);

        RequireRepaired(files, Second, "missing", isReported: false);
    }

    [Test]
    public void Open_DifferentRecordsCorruptInEach_RecoversAll()
    {
        InMemoryFileSystem files = Write();
        Flip(files, First, Ends[0] * 8);
        Flip(files, Second, Ends[2] * 8);

        using var store = TombstoneStore.Open(files, "/data");

        Assert.That(store.All.Select(Describe), Is.EqualTo(Written.Select(Describe)));
        Assert.That(store.Corruptions.Select(damage => damage.Path), Is.EqualTo([First, Second]));
    }

    [Test]
    public void Open_SameRecordCorruptInBoth_FailsWithItsOffset([Range(0, 3)] int record)
    {
        InMemoryFileSystem files = Write();
        Flip(files, First, Ends[record] * 8);
        Flip(files, Second, Ends[record + 1] * 8 - 1);

        Assert.That(
            () => TombstoneStore.Open(files, "/data"),
            Throws.TypeOf<CorruptionException>()
                .With.Message.Contains($"TOMBSTONES is corrupt at byte {Ends[record]}").And.Message.Contains("could reappear"));
    }

    [Test]
    public void Open_DiskFullWhileAFileIsCorrupt_OpensAndRepairsItLater()
    {
        InMemoryFileSystem disk = Write();
        Flip(disk, First, Ends[1] * 8);
        disk.DeleteFile(First + ".reserve");
        var files = new FaultyFileSystem(disk) { IsFull = true };
        using (var store = TombstoneStore.Open(files, "/data"))
        {
            Assert.That(store.All.Select(Describe), Is.EqualTo(Written.Select(Describe)));
            files.IsFull = false;
            store.Add([Written[0] with { Sequence = new SequenceNumber(99) }]);
            store.Record();
        }

        using var again = TombstoneStore.Open(disk, "/data");
        Assert.That((again.All.Length, again.Corruptions.Count), Is.EqualTo((Written.Length + 1, 0)));
    }

    private static void RequireRepaired(InMemoryFileSystem files, string path, string what, bool isReported = true)
    {
        using (var store = TombstoneStore.Open(files, "/data"))
        {
            Assert.That(store.All.Select(Describe), Is.EqualTo(Written.Select(Describe)), what);
            Assert.That(store.Corruptions.Select(damage => damage.Path), Is.EqualTo(isReported ? [path] : Array.Empty<string>()), what);
        }

        Assert.That(files.ReadAllBytes(First), Is.EqualTo(files.ReadAllBytes(Second)), what);
        Assert.That(TombstoneFile.Decode(files.ReadAllBytes(path), path), Has.Property("Error").Null.And.Property("HasUnreadEnd").False, what);
    }

    private static InMemoryFileSystem Write()
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory("/data");
        using var store = TombstoneStore.Open(files, "/data");
        foreach (Tombstone tombstone in Written)
        {
            store.Add([tombstone]);
            store.Record();
        }

        return files;
    }

    private static void Flip(InMemoryFileSystem files, string path, int bit)
    {
        byte[] bytes = files.ReadAllBytes(path);
        bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        files.WriteAllBytes(path, bytes);
    }

    private static string Describe(Tombstone tombstone) => $"{tombstone.Sequence.Value} {{{string.Join(',', tombstone.Matchers)}}} {tombstone.Range}";
}
