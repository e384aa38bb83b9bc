using System.Runtime.CompilerServices;
using System.Text;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Tests.LineProtocol;

public sealed class SeriesKeyCacheTests
{
    private static readonly FieldTemplate OneField = new("v="u8, [2], [FieldKind.Float]);

    [Test]
    public void TryFind_ManyPrefixes_FindsEachWithItsHandles()
    {
        var cache = new SeriesKeyCache(new(new FakeAppender(), 64 << 20));
        for (uint i = 0; i < 20_000; i++)
        {
            cache.AddGroup(Prefix(i), CacheScope.None, OneField, [Handle(i)]);
        }

        for (uint i = 0; i < 20_000; i++)
        {
            if (!Find(cache, Prefix(i), CacheScope.None, out SeriesGroup group) || group.Handles[0] != Handle(i))
            {
                Assert.Fail($"prefix {i} is not found with its handle");
            }
        }

        Assert.That(Find(cache, Prefix(20_000), CacheScope.None, out _), Is.False);
    }

    [Test]
    public void TryFind_OtherScope_IsAnotherSeries()
    {
        var cache = new SeriesKeyCache(new(new FakeAppender(), 1 << 20));
        cache.AddGroup("m"u8, new CacheScope("a"), OneField, [Handle(1)]);

        Assert.That(Find(cache, "m"u8, CacheScope.None, out _), Is.False);
        Assert.That(Find(cache, "m"u8, new CacheScope("b"), out _), Is.False);
        Assert.That(Find(cache, "m"u8, new CacheScope("a"), out _), Is.True);
    }

    [Test]
    public void TryFindNext_OrderOfAddition_FindsAllButTheFirst()
    {
        const uint Count = 20_000; // several pages
        var cache = new SeriesKeyCache(new(new FakeAppender(), 64 << 20));
        var scope = new CacheScope("a");
        for (uint i = 0; i < Count; i++)
        {
            cache.AddGroup(Prefix(i), scope, OneField, [Handle(i)]);
        }

        CacheCursor cursor = default;
        Assert.That(cache.TryFind(Prefix(0), scope, ref cursor, out _), Is.True);
        for (uint i = 1; i < Count; i++)
        {
            byte[] line = [.. Prefix(i), .. " v=1"u8];
            if (!cache.TryFindNext(line, scope, ref cursor, out int length, out SeriesGroup group)
                || length != Prefix(i).Length || group.Handles[0] != Handle(i))
            {
                Assert.Fail($"prefix {i} is not found after the one before it");
            }
        }

        Assert.That(cache.TryFindNext("m v=1"u8, scope, ref cursor, out _, out _), Is.False, "the last entry has no successor");
    }

    [TestCase("m,a=b v=1", true)]
    [TestCase("m,a=b\\ c v=1", false)]
    [TestCase("m,a=bc v=1", false)]
    [TestCase("m,a=b", false)]
    [TestCase("m,a= v=1", false)]
    public void TryFindNext_Text_MustBeginWithThePrefixAndASpace(string text, bool isFound)
    {
        var cache = new SeriesKeyCache(new(new FakeAppender(), 1 << 20));
        cache.AddGroup("first"u8, CacheScope.None, OneField, [Handle(1)]);
        cache.AddGroup("m,a=b"u8, CacheScope.None, OneField, [Handle(2)]);
        CacheCursor cursor = default;
        cache.TryFind("first"u8, CacheScope.None, ref cursor, out _);

        Assert.That(cache.TryFindNext(Encoding.UTF8.GetBytes(text), CacheScope.None, ref cursor, out _, out _), Is.EqualTo(isFound));
        Assert.That(cache.TryFindNext(Encoding.UTF8.GetBytes(text), new CacheScope("x"), ref cursor, out _, out _), Is.False);
    }

    [TestCase(null, "d", "m,a=1\nd v=5 2")]
    [TestCase("x", "d\nx", "m,a=1\nd v=5 2")]
    public void Write_LineWithoutFieldsBeforeTheNameOfAnotherDatabase_IsNotThatDatabasesSeries(string? database, string other, string text)
    {
        using var fixture = new WriterFixture();
        LineProtocolRequest request = WriterFixture.Request with { DatabaseLabel = database };
        fixture.Write("first v=1 1", request);
        fixture.Write("m,a=1 v=1 1", WriterFixture.Request with { DatabaseLabel = other });

        WriteReport report = fixture.Write($"first v=1 1\n{text}", request);

        Assert.That(report.Errors.Select(error => (error.Line, error.Text)), Is.EqualTo(new[] { (2L, "m,a=1") }));
        Assert.That(fixture.Appender.Samples[^1], Does.StartWith("d_v").And.EndsWith(" 5@2"));
    }

    [Test]
    public void Follow_IdleSession_KeepsNoDroppedGenerationAlive()
    {
        var engine = new FakeAppender();
        var cache = new SeriesKeyCache(new(engine, 1 << 20));
        var session = new LineSession(engine, new LineProtocolOptions(), cache);
        WeakReference generation = WriteAndRest(session, engine, cache);
        engine.Forgettings += 2;
        cache.CheckEvictions();

        GC.Collect();

        Assert.That(generation.IsAlive, Is.False);
        GC.KeepAlive(session);
    }

    [Test]
    public void Follow_UsedPrefix_StaysAndIdleOneGoes()
    {
        var engine = new FakeAppender(shardCount: 1);
        var cache = new SeriesKeyCache(new(engine, 1 << 20));
        cache.AddGroup("used"u8, CacheScope.None, OneField, [Handle(1)]);
        cache.AddGroup("idle"u8, CacheScope.None, OneField, [Handle(2)]);
        Find(cache, "used"u8, CacheScope.None, out SeriesGroup before);
        ulong id = before.Id;
        cache.AddField(id, "loose"u8, FieldKind.Float, Handle(3));

        for (int i = 0; i < 3; i++)
        {
            engine.Forgettings++;
            cache.CheckEvictions();
            Assert.That(Find(cache, "used"u8, CacheScope.None, out SeriesGroup used), Is.True);
            Assert.That(used.Id, Is.EqualTo(id), "the id is used to look up fields outside the template");
            Assert.That(used.Handles[0], Is.EqualTo(Handle(1)));
            Assert.That(cache.TryFindField(id, "loose"u8, FieldKind.Float, out SeriesHandle loose), Is.True);
            Assert.That(loose, Is.EqualTo(Handle(3)));
        }

        Assert.That(Find(cache, "idle"u8, CacheScope.None, out _), Is.False);
    }

    [Test]
    public void Follow_EvictedSeries_AreDroppedWithTheirGroup()
    {
        var engine = new FakeAppender();
        var cache = new SeriesKeyCache(new(engine, 1 << 20));
        cache.AddGroup("kept"u8, CacheScope.None, OneField, [Handle(1)]);
        cache.AddGroup("left"u8, CacheScope.None, OneField, [Handle(2)]);
        Find(cache, "kept"u8, CacheScope.None, out SeriesGroup kept);
        cache.AddField(kept.Id, "loose"u8, FieldKind.Float, Handle(3));
        engine.Forgotten.UnionWith([Handle(2), Handle(3)]);
        engine.Forgettings++;

        cache.CheckEvictions();

        Assert.That(Find(cache, "kept"u8, CacheScope.None, out _), Is.True);
        Assert.That(Find(cache, "left"u8, CacheScope.None, out SeriesGroup left), Is.False);
        Assert.That(left.Id, Is.Zero);
        Assert.That(cache.TryFindField(kept.Id, "loose"u8, FieldKind.Float, out _), Is.False);
    }

    [Test]
    public void Follow_TwoEvictionsBetweenCalls_DropsEverything()
    {
        var engine = new FakeAppender();
        var cache = new SeriesKeyCache(new(engine, 1 << 20));
        cache.AddGroup("used"u8, CacheScope.None, OneField, [Handle(1)]);
        engine.Forgettings += 2;

        cache.CheckEvictions();

        Assert.That(Find(cache, "used"u8, CacheScope.None, out _), Is.False);
    }

    [Test]
    public void AddGroup_MoreThanFit_StaysWithinTheLimit()
    {
        var cache = new SeriesKeyCache(new(new FakeAppender(), 1 << 20));
        long largest = 0;
        for (uint i = 0; i < 50_000; i++)
        {
            cache.AddGroup(Prefix(i), CacheScope.None, OneField, [Handle(i)]);
            largest = Math.Max(largest, cache.Shared.SizeBytes);
        }

        Assert.That(largest, Is.LessThan(2 << 20), "a new page or a doubled slot array may exceed the limit");
        Assert.That(Find(cache, Prefix(0), CacheScope.None, out _), Is.True, "a full cache keeps its entries");
    }

    [Test]
    public void AddGroup_VeryLongOrTooWide_IsCachedOrLoose()
    {
        var cache = new SeriesKeyCache(new(new FakeAppender(), 16 << 20));
        cache.AddGroup(new byte[200_000], CacheScope.None, OneField, [Handle(1)]);
        Assert.That(Find(cache, new byte[200_000], CacheScope.None, out _), Is.True);

        byte[] keys = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 2000).Select(i => $"f{i:0000}=")));
        var wide = new FieldTemplate(keys, [.. Enumerable.Range(1, 2000).Select(i => i * 6)], new FieldKind[2000]);
        cache.AddGroup("wide"u8, CacheScope.None, wide, new SeriesHandle[2000]);
        Assert.That(Find(cache, "wide"u8, CacheScope.None, out SeriesGroup group), Is.True);
        Assert.That(group.Handles.Length, Is.Zero);
    }

    [Test]
    public void TryFind_WhileOthersAdd_NeverGivesAWrongHandle()
    {
        var cache = new SeriesKeyCache(new(new FakeAppender(), 2 << 20)); // small: generations change all the time
        Parallel.For(0, 4, worker =>
        {
            var random = new Random(worker);
            for (int i = 0; i < 40_000; i++)
            {
                uint key = (uint)random.Next(10_000);
                if (!Find(cache, Prefix(key), CacheScope.None, out SeriesGroup group))
                {
                    cache.AddGroup(Prefix(key), CacheScope.None, OneField, [Handle(key)]);
                }
                else if (group.Handles[0] != Handle(key) || !group.Template.KeyAt(0).SequenceEqual("v="u8))
                {
                    throw new InvalidOperationException($"key {key} returned {group.Handles[0]}");
                }
            }
        });
    }

    [Test]
    public void Write_FieldsInAnyOrderAndNumber_FindTheirOwnSeries()
    {
        using var fixture = new WriterFixture();
        var random = new Random(1);
        for (int line = 0; line < 2000; line++)
        {
            string[] fields = [.. Enumerable.Range(0, 40).Where(_ => random.Next(3) > 0).OrderBy(_ => random.Next(4)).Select(f => $"f{f}={f}")];
            if (fields.Length > 0)
            {
                fixture.Write($"m,host=h{random.Next(5)} {string.Join(',', fields)} {line}");
            }
        }

        Assert.That(fixture.Appender.Samples.Where(s => !IsOwn(s)), Is.Empty);
        Assert.That(fixture.Appender.ResolveCount, Is.LessThanOrEqualTo(400), "at most once in template order and once out of order");

        // m_f12{host="h1"} 12@345
        static bool IsOwn(string sample) => sample[3..sample.IndexOf('{')] == sample[(sample.IndexOf(' ') + 1)..sample.IndexOf('@')];
    }

    // In a method of its own, so that no local of the test keeps the generation alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference WriteAndRest(LineSession session, FakeAppender engine, SeriesKeyCache cache)
    {
        session.Begin(WriterFixture.Request, new LineProtocolTarget(engine));
        session.Finish("m v=1 1\nm v=2 2\n"u8);
        session.End();
        CacheCursor cursor = default;
        Assert.That(cache.TryFind("m"u8, CacheScope.None, ref cursor, out _), Is.True);
        return new WeakReference(cursor.Generation);
    }

    private static bool Find(SeriesKeyCache cache, ReadOnlySpan<byte> prefix, CacheScope scope, out SeriesGroup group)
    {
        CacheCursor cursor = default;
        return cache.TryFind(prefix, scope, ref cursor, out group);
    }

    private static byte[] Prefix(uint i) => Encoding.UTF8.GetBytes($"m,host=host_{i},region=eu");

    private static SeriesHandle Handle(uint i) => new((ushort)(i % 7), new SeriesRef(i));
}
