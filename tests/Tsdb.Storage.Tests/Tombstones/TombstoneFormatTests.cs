using System.Text.RegularExpressions;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tombstones;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Tombstones;

/// <summary>The worked examples of TOMBSTONES in docs/formats/blocks.md: version 2 must be written, and both must always stay readable.</summary>
public sealed partial class TombstoneFormatTests
{
    private const string Folder = "/data";
    private const string FilePath = "/data/TOMBSTONES";

    private static readonly Tombstone[] Written =
    [
        new(
            new SequenceNumber(300), default, [new(MatchType.Equal, "__name__", "up"), new(MatchType.NotMatches, "host", "a|b")], new TimeRange(
                -1, 1_000_000_000)),
        new(new SequenceNumber(301), default, [], TimeRange.All),
    ];

    private static readonly Tombstone OfShards = new(new SequenceNumber(302), default, [], TimeRange.All)
    {
        Shards = ShardSet.Of(Enumerable.Range(0, 128).Append(300).Select(shard => new VirtualShard((ushort)shard))),
    };

    [Test]
    public void Open_Example_ReadsTheDocumentedTombstones()
    {
        using TombstoneStore store = Open(Example());

        Assert.That(store.All.Select(Describe), Is.EqualTo(Written.Select(Describe)));
        Assert.That((store.Last.Value, store.TornBytes), Is.EqualTo((301ul, 0L)));
    }

    [Test]
    public void Open_CutAnywhere_KeepsTheWholeRecords()
    {
        byte[] example = Example();
        int first = example.Length - TombstoneFile.EncodeRecords(Written[1..], 0).Length;
        for (int length = 16; length < example.Length; length++)
        {
            using TombstoneStore store = Open(example[..length]);
            Assert.That(store.All, Has.Length.EqualTo(length < first ? 0 : 1), $"cut to {length} bytes");
            Assert.That(store.TornBytes, Is.EqualTo(length - (length < first ? 16 : first)));
        }
    }

    [Test]
    public void Remove_SomeTombstones_KeepsTheOthersAfterReopening()
    {
        InMemoryFileSystem files = NewDisk();
        using (var store = TombstoneStore.Open(files, Folder))
        {
            store.Add(Written);
            store.Remove([Written[0]]);
            Assert.That(store.All, Is.EqualTo(Written[1..]));
        }

        using var reopened = TombstoneStore.Open(files, Folder);
        Assert.That(reopened.All.Select(Describe), Is.EqualTo(Written[1..].Select(Describe)));
    }

    [Test]
    public void Record_Example_WritesTheDocumentedBytes([Values] bool reopen)
    {
        InMemoryFileSystem files = NewDisk();
        using var first = TombstoneStore.Open(files, Folder);
        first.Add([Written[1]]);
        first.Record();
        using TombstoneStore? second = reopen ? TombstoneStore.Open(files = files.Crash(), Folder) : null;

        (second ?? first).Add([OfShards]);
        (second ?? first).Record();

        Assert.That(files.ReadAllBytes(FilePath), Is.EqualTo(Golden(2)).And.EqualTo(Example("TOMBSTONES version 2")));
        Assert.That(files.ReadAllBytes(FilePath + ".copy"), Is.EqualTo(Golden(2)));
    }

    [Test]
    public void Open_Version2_ReadsTheShardSet()
    {
        using TombstoneStore store = Open(Golden(2));

        Assert.That(store.All.Select(Describe), Is.EqualTo(new[] { Written[1], OfShards }.Select(Describe)));
    }

    [Test]
    public void Record_ShardSetInAFileOfVersion1_IsReadWithTheEarlierRecords()
    {
        InMemoryFileSystem files = NewDisk();
        files.WriteAllBytes(FilePath, Example());
        using var store = TombstoneStore.Open(files, Folder);

        store.Add([OfShards]);
        store.Record();

        TombstoneFileContent content = TombstoneFile.Decode(files.ReadAllBytes(FilePath), FilePath);
        Assert.That(content.Tombstones.Select(Describe), Is.EqualTo(Written.Append(OfShards).Select(Describe)));
    }

    [Test]
    public void Record_FirstShardSetWithAPlacement_RaisesTheVersion()
    {
        RowPlacement partial = RowPlacement.BySeries.Gather(OfShards.Shards!, ShardSet.All.Except(OfShards.Shards!));
        Tombstone[] placed = [.. from one in ((RowPlacement[])[partial, RowPlacement.ByRow]).Index()
                                 select OfShards with { Sequence = new SequenceNumber(303 + (ulong)one.Index), Shards = OfShards.Shards!.In(one.Item) }];
        InMemoryFileSystem files = NewDisk();
        files.WriteAllBytes(FilePath, Golden(2));
        using var store = TombstoneStore.Open(files, Folder);

        foreach (Tombstone tombstone in placed)
        {
            store.Add([tombstone]);
            store.Record();
        }

        Assert.That(files.ReadAllBytes(FilePath), Is.EqualTo(Golden(3)));
        Assert.That(Golden(3)[8], Is.EqualTo(3));
        Assert.That(TombstoneFile.Decode(Golden(3), FilePath).Tombstones.Skip(2).Select(read => read.Shards), Is.EqualTo(placed.Select(one => one.Shards)));
    }

    private static byte[] Golden(int version) =>
        File.ReadAllBytes(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Storage.Tests", "Tombstones", $"tombstones-{version}.bin"));

    private static string Describe(Tombstone tombstone) =>
        $"{tombstone.Sequence.Value} {tombstone.Tenant.Value} {{{string.Join(',', tombstone.Matchers)}}} {tombstone.Range} {tombstone.Shards}";

    private static InMemoryFileSystem NewDisk()
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(Folder);
        return files;
    }

    private static TombstoneStore Open(byte[] bytes)
    {
        InMemoryFileSystem files = NewDisk();
        files.WriteAllBytes(FilePath, bytes);
        return TombstoneStore.Open(files, Folder);
    }

    private static byte[] Example(string name = "TOMBSTONES")
    {
        string document = FormatDocument.Text;
        int start = document.IndexOf($"```text {name}\n", StringComparison.Ordinal);
        Assert.That(start, Is.Positive, "docs/formats/blocks.md must contain the example");
        int end = document.IndexOf("```", start + 3, StringComparison.Ordinal);
        IEnumerable<string> lines = document[start..end].Split('\n').Skip(1).Select(line => Address().Replace(line, ""));
        return Convert.FromHexString(string.Concat(lines).Replace(" ", "", StringComparison.Ordinal));
    }

    [GeneratedRegex("^[0-9a-f]{4}  ")]
    private static partial Regex Address();
}
