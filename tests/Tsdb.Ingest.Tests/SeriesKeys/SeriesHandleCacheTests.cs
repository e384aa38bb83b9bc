using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Tests.SeriesKeys;

public sealed class SeriesHandleCacheTests
{
    private static readonly SeriesHandle One = new(1, new SeriesRef(1));
    private static readonly SeriesHandle Two = new(0, new SeriesRef(2));

    private FakeAppender _engine = null!;

    [SetUp]
    public void NewEngine() => _engine = new FakeAppender(shardCount: 1);

    [Test]
    public void TryFind_AddedKeys_GivesTheirHandles()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        cache.Add("one"u8, One);
        cache.Add("two"u8, Two);
        Assert.That(Find(cache, "one"), Is.EqualTo(One));
        Assert.That(Find(cache, "two"), Is.EqualTo(Two));
        Assert.That(Find(cache, "tw"), Is.Null);
    }

    [Test]
    public void TryFindNext_KeysInTheOrderTheyWereAddedIn_FollowTheCursor()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        cache.Add("one"u8, One);
        cache.Add("two"u8, Two);
        SeriesHandleCursor cursor = default;
        Assert.That(cache.TryFindNext("one."u8, (byte)'.', ref cursor, out _, out _), Is.False, "there is no prediction initially");
        cache.TryFind("one"u8, ref cursor, out _);

        Assert.That(cache.TryFindNext("two,"u8, (byte)'.', ref cursor, out _, out _), Is.False, "the terminator differs");
        Assert.That(cache.TryFindNext("two.more"u8, (byte)'.', ref cursor, out int length, out SeriesHandle handle));
        Assert.That((length, handle), Is.EqualTo((3, Two)));
    }

    [Test]
    public void TryFindNext_KeysInAnotherOrder_FollowTheCursorTheSecondTime()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        cache.Add("one"u8, One);
        cache.Add("two"u8, Two);
        Assert.That(IsOneExpectedAfterTwo(), Is.False, "they were added in the other order");
        SeriesHandleCursor cursor = default;
        cache.TryFind("two"u8, ref cursor, out _);
        cache.TryFind("one"u8, ref cursor, out _);
        Assert.That(IsOneExpectedAfterTwo());

        bool IsOneExpectedAfterTwo()
        {
            SeriesHandleCursor after = default;
            return cache.TryFind("two"u8, ref after, out _) && cache.TryFindNext("one."u8, (byte)'.', ref after, out _, out _);
        }
    }

    [Test]
    public void Follow_EngineEvicts_KeepsUsedKeysAndDropsIdleOnes()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        cache.Add("one"u8, One);
        cache.Add("two"u8, Two);
        _engine.Forgettings++;
        cache.CheckEvictions();
        Assert.That(Find(cache, "one"), Is.EqualTo(One), "still in the old generation, and now in the young one");
        _engine.Forgettings++;
        cache.CheckEvictions();
        Assert.That(Find(cache, "one"), Is.EqualTo(One));
        Assert.That(Find(cache, "two"), Is.Null);
    }

    [Test]
    public void TryFind_EvictedSeries_IsNotFound()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        cache.Add("one"u8, One);
        _engine.Forgettings++;
        _engine.Forgotten.Add(One);
        cache.CheckEvictions();
        Assert.That(Find(cache, "one"), Is.Null);
        cache.Add("one"u8, Two);
        Assert.That(Find(cache, "one"), Is.EqualTo(Two));
    }

    [Test]
    public void Follow_TwoEvictionsBetweenCalls_DropsEverything()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        cache.Add("one"u8, One);
        _engine.Forgettings += 2;
        cache.CheckEvictions();
        Assert.That(Find(cache, "one"), Is.Null);
    }

    [Test]
    public void Add_MoreThanFits_StaysWithinItsMemory()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        for (int i = 0; i < 100_000; i++)
        {
            cache.Add(Encoding.UTF8.GetBytes($"a key of some length, number {i}"), One);
        }

        Assert.That(cache.Shared.SizeBytes, Is.LessThan(2 << 20));
    }

    [Test]
    public void CheckEvictions_EachShardEvictsBetweenTwoScrapes_KeepsEveryLiveKey()
    {
        var engine = new FakeAppender(shardCount: 8);
        var cache = new SeriesHandleCache(new(engine, 1 << 20));
        Scan(cache, "key", 1000);
        for (int shard = 0; shard < 8; shard++)
        {
            engine.Forgettings++;
            cache.CheckEvictions();
        }

        Assert.That(Scan(cache, "key", 1000), Is.EqualTo(1000));
    }

    [Test]
    public void TryFind_EvictedBeforeTheCacheRotates_IsNotFoundAndCanBeAdded([Values] bool isPredicted)
    {
        var engine = new FakeAppender(shardCount: 8);
        var cache = new SeriesHandleCache(new(engine, 1 << 20));
        cache.Add("one"u8, One);
        cache.Add("two"u8, Two);
        engine.Forgettings++;
        engine.Forgotten.Add(Two);
        cache.CheckEvictions();

        SeriesHandleCursor cursor = default;
        Assert.That(cache.TryFind("one"u8, ref cursor, out _));
        Assert.That(isPredicted ? cache.TryFindNext("two."u8, (byte)'.', ref cursor, out _, out _) : cache.TryFind("two"u8, ref cursor, out _), Is.False);
        cache.Add("two"u8, One);
        Assert.That((Find(cache, "one"), Find(cache, "two")), Is.EqualTo(((SeriesHandle?)One, (SeriesHandle?)One)));
    }

    [Test]
    public void Add_LongKeys_TakeNoMoreMemoryThanShortOnes()
    {
        var cache = new SeriesHandleCache(new(_engine, 64 << 20));
        Assert.That(Scan(cache, new string('x', 500), 100_000), Is.Zero);
        Assert.That(Scan(cache, new string('x', 500), 100_000), Is.EqualTo(100_000));
        Assert.That(cache.Shared.SizeBytes / 100_000, Is.LessThan(60));
    }

    [Test]
    public void TryFind_CyclicScanLargerThanTheCache_KeepsHitting()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20)); // about 10,000 keys per generation
        int[] hits = [.. Enumerable.Range(0, 20).Select(_ => Scan(cache, "key", 40_000))];
        Assert.That(hits[1..], Is.All.GreaterThan(8_000));
    }

    [Test]
    public void TryFind_FullCacheAndOtherKeys_AdoptsThem()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20));
        Scan(cache, "old", 40_000);
        int[] hits = [.. Enumerable.Range(0, 25).Select(_ => Scan(cache, "new", 5_000))];
        Assert.That((hits[1], hits[^1]), Is.EqualTo((0, 5_000)));
    }

    [Test]
    public void TryFind_OtherScope_IsAnotherKey()
    {
        var cache = new SeriesHandleCache(new(_engine, 1 << 20)) { Scope = KeyDigest.ScopeOf("a"u8) };
        cache.Add("b"u8, One);
        Assert.That(Find(cache, "b"), Is.EqualTo(One));
        cache.Scope = KeyDigest.ScopeOf("b"u8);
        Assert.That((Find(cache, "a"), Find(cache, "b")), Is.EqualTo(((SeriesHandle?)null, (SeriesHandle?)null)));
    }

    // Looks up each key, adds the missing ones, and returns the number of hits.
    private static int Scan(SeriesHandleCache cache, string prefix, int count)
    {
        int hits = 0;
        for (uint i = 0; i < count; i++)
        {
            var expected = new SeriesHandle(0, new SeriesRef(i));
            if (Find(cache, prefix + i) is { } found)
            {
                hits += found == expected ? 1 : throw new InvalidOperationException($"Key {i} has the handle {found}.");
            }
            else
            {
                cache.Add(Encoding.UTF8.GetBytes(prefix + i), expected);
            }
        }

        return hits;
    }

    private static SeriesHandle? Find(SeriesHandleCache cache, string key)
    {
        SeriesHandleCursor cursor = default;
        return cache.TryFind(Encoding.UTF8.GetBytes(key), ref cursor, out SeriesHandle handle) ? handle : null;
    }
}
