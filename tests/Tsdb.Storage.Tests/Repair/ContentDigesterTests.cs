using Tsdb.Model.Time;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Tests.Engine;
using static Tsdb.Storage.Tests.Repair.ReplicaPair;

namespace Tsdb.Storage.Tests.Repair;

/// <summary>A digest depends only on the visible samples.</summary>
public sealed class ContentDigesterTests
{
    private const long DayNs = 86_400 * Timestamps.NsPerSecond;

    private ReplicaPair _pair = null!;

    [SetUp]
    public async Task Write()
    {
        _pair = new ReplicaPair();
        await _pair.OpenAsync();
        await _pair.OnBothAsync(async harness =>
        {
            await harness.WriteAsync((Host("a"), -1, 0.0), (Host("a"), 0, BitConverter.UInt64BitsToDouble(0x7FF0000000000002)), (Host("b"), 30 * DayNs, -0.0));
            await harness.WriteHistogramsAsync((Host("c"), DayNs - 1, AnyHistogram.Of(1)), (Host("c"), DayNs, AnyHistogram.Of(2)));
        });
    }

    [TearDown]
    public async Task Close() => await _pair.DisposeAsync();

    [Test]
    public async Task Digest_SameSamplesStoredDifferently_IsEqual()
    {
        await _pair.Local.WriteAsync((Host("a"), -1, 5), (Host("gone"), 7, 7));
        await _pair.Local.Engine.CompactAsync(CancellationToken.None);
        await DeleteAsync(_pair.Local, "gone", TimeRange.All);
        await _pair.Local.WriteAsync((Host("a"), -1, 0.0));

        ContentDigest digest = DigestOf(_pair.Local);

        Assert.That(digest.Days, Is.EquivalentTo(DigestOf(_pair.Peer).Days));
        Assert.That(digest.Days.Select(day => (day.Key, day.Value.SampleCount)), Is.EquivalentTo(new[] { (-1L, 1L), (0, 2), (1, 1), (30, 1) }));
        Assert.That($"{digest.Root:x32}", Is.EqualTo("9716acd09c5044d73619e7e4d5961d80"), "nodes of different versions compare it");
    }

    [Test]
    public async Task Digest_AnyChange_Differs()
    {
        var roots = new List<UInt128> { DigestOf(_pair.Local).Root };
        foreach (Func<EngineHarness, Task> change in new Func<EngineHarness, Task>[]
        {
            harness => harness.WriteAsync((Host("a"), -1, -0.0)),
            harness => harness.WriteHistogramsAsync((Host("c"), DayNs, AnyHistogram.Of(4))),
            harness => DeleteAsync(harness, "b", TimeRange.All),
            harness => harness.WriteAsync((Host("d"), 30 * DayNs, -0.0)),
        })
        {
            await change(_pair.Local);
            roots.Add(DigestOf(_pair.Local).Root);
        }

        Assert.That(roots, Is.Unique);
    }

    [Test]
    public async Task Digest_TenantRetention_HidesSamplesInMemoryAndInBlocks()
    {
        await _pair.Local.Engine.CompactAsync(CancellationToken.None);
        foreach (EngineHarness harness in new[] { _pair.Local, _pair.Peer })
        {
            harness.Engine.Tenant(default).Retention = TimeSpan.FromDays(1);

            ContentDigest digest = DigestOf(harness);

            Assert.That((digest.Days.Count, digest.RetentionEdges.Count), Is.EqualTo((0, 1)));
        }
    }

    private static ContentDigest DigestOf(EngineHarness harness) => harness.Engine.Repair.Digester.Digest(TimeRange.All, CancellationToken.None);
}
