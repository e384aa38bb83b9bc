using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using static Tsdb.Storage.Tests.Repair.ReplicaPair;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Repair;

/// <summary>Repairs in a database with rollups and retention.</summary>
public sealed class RollupRepairTests
{
    private const long HourNs = 3600 * Timestamps.NsPerSecond;

    private FakeTimeProvider _time = null!;
    private ReplicaPair _pair = null!;

    [SetUp]
    public async Task WriteThreeDays()
    {
        _time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(3));
        var options = new StorageOptions
        {
            WalSegmentBytes = 1 << 20,
            WalSyncInterval = TimeSpan.FromMinutes(1), // the fake clock fires every timer tick that it skips
            Retention = TimeSpan.FromDays(3),
            RollupRules = [new RollupRule([new LabelMatcher(MatchType.Equal, "host", "a")], TimeSpan.FromHours(1), Retention: null)],
        };
        _pair = new ReplicaPair(options, _time);
        await _pair.OpenAsync();
        await _pair.OnBothAsync(async harness =>
        {
            await harness.WriteAsync([.. Enumerable.Range(1, 71).Select(hour => (Host("a"), hour * HourNs, (double)hour))]);
            await harness.Engine.CompactAsync(CancellationToken.None);
        });
    }

    [TearDown]
    public async Task Close() => await _pair.DisposeAsync();

    [Test]
    public async Task Heal_PartlyExpiredBlockThatIsRolledUp_StaysRolledUpWithoutTheExpiredSamples()
    {
        BlockMeta before = OldestBlock(ofRollups: false);
        await _pair.CorruptAsync($"/data/blocks/{before.Id}", wholeBlock: true);
        _time.Advance(TimeSpan.FromHours(26)); // series with rollups are removed by whole days
        await _pair.Peer.Engine.ReclaimAsync(CancellationToken.None); // the peer omits only what a logged decision has expired

        await _pair.HealAsync();

        BlockMeta after = OldestBlock(ofRollups: false);
        Assert.That(after.RolledUp, Is.EqualTo(before.RolledUp));
        Assert.That((after.Range, after.SampleCount), Is.EqualTo((before.Range with { MinTimeNs = 25 * HourNs }, before.SampleCount - 24)));
        await _pair.AssertRepairedAsync();
    }

    [Test]
    public async Task FindKnown_CorruptRollups_AreNotHealable([Values] bool wholeBlock)
    {
        await _pair.CorruptAsync($"/data/blocks/{OldestBlock(ofRollups: true).Id}", wholeBlock);

        Assert.That(_pair.Corrupt.Single().IsHealable, Is.False);
        Assert.That(await _pair.HealAsync(), Is.Null);
    }

    private BlockMeta OldestBlock(bool ofRollups) => _pair.LocalDisk.List("/data/blocks")
        .Select(id => BlockMetaFile.Read(_pair.LocalDisk, $"/data/blocks/{id}/meta.json"))
        .Where(meta => (meta.RollupNs > 0) == ofRollups)
        .MinBy(meta => meta.Range.MinTimeNs)!;
}
