using System.Diagnostics;
using System.Globalization;
using Tsdb.Cluster.Placement;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>Kills voter processes and cuts their power, and checks that no committed map is lost or replaced.</summary>
public sealed class VoterFaultTests
{
    private const int ChangesPerFault = 50;

    private TemporaryDirectory _directory = null!;
    private PowerCutDisk _disk = null!;

    private static int ChangeCount => TestSize.Of(quick: 300, full: 10_000, "TSDB_MAP_CHANGES");

    [SetUp]
    public void CreateDisk()
    {
        _directory = new TemporaryDirectory();
        _disk = new PowerCutDisk(_directory["mounted"]);
    }

    [TearDown]
    public void DeleteDisk()
    {
        _disk.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task ManyChanges_UnderFaults_NoneIsLostOrReverted()
    {
        bool canCutPower = _disk.TryCreate();
        string? disk = canCutPower ? _directory["mounted"] : null;
        var ledger = new MapLedger();
        var random = new Random(TestSize.Seed);
        var pauses = new List<TimeSpan>();
        await using (VoterGroup group = await VoterGroup.StartAsync(ledger, disk, disk, disk))
        {
            for (int fault = 0; ledger.Count < ChangeCount; fault++)
            {
                for (int i = 0; i < ChangesPerFault; i++)
                {
                    int counter = random.Next(1024);
                    ledger.RecordResponse(counter, await group.ChangeAsync(counter));
                }

                if (await InjectFaultAsync(group, canCutPower ? fault % 5 : fault % 4) is { } pause)
                {
                    pauses.Add(pause);
                }
            }

            ledger.Check(await group.ShowAsync());
        }

        TestContext.Out.WriteLine($"{ledger.Count} changes; the longest recovery after a kill took {pauses.Max().TotalSeconds:f1} s.");
        if (!canCutPower)
        {
            throw new IgnoreException("The other faults passed, but power loss was not tested: this user may not mount a disk.");
        }
    }

    [Test]
    public async Task CommittedMap_BothFollowersLosePower_SurvivesWithoutLeader()
    {
        if (!_disk.TryCreate())
        {
            throw new IgnoreException("This user may not mount a disk.");
        }

        await using VoterGroup group = await VoterGroup.StartAsync(new MapLedger(), null, _directory["mounted"], _directory["mounted"]);
        using SlowWrites? second = await SlowWrites.TryAttachAsync(group[1]);
        using SlowWrites? third = await SlowWrites.TryAttachAsync(group[2]);
        if (second is null || third is null)
        {
            throw new IgnoreException("strace is missing, or this user may not trace the voters.");
        }

        string? committed = null;
        await Eventually.HoldsAsync(
            async () => (committed = await group.ChangeAsync(counter: 7)) is not (null or "unknown"), Eventually.MaxWait, () => "No map was committed.");
        Assert.That(group.Leader, Is.Zero, "the leader must be the voter that is not restarted");
        _disk.Cut();
        await group.KillAsync(0, 1, 2);
        _disk.Restore();
        await group.RestartAsync(1, 2);

        ShardMap map = await group.ShowAsync();

        Assert.That(map.Version, Is.GreaterThanOrEqualTo(long.Parse(committed!.Split(' ')[0], CultureInfo.InvariantCulture)));
    }

    // Returns how long the other two voters took to recover, if only one was killed.
    private async Task<TimeSpan?> InjectFaultAsync(VoterGroup group, int kind)
    {
        int leader = group.Leader;
        int follower = (leader + 1) % 3;
        int[] all = [0, 1, 2];
        switch (kind)
        {
            case 0 or 1:
                int one = kind == 0 ? leader : follower;
                await group.KillAsync(one);
                long start = Stopwatch.GetTimestamp();
                await group.ShowAsync();
                TimeSpan pause = Stopwatch.GetElapsedTime(start);
                await group.RestartAsync(one);
                return pause;
            case 2:
                await group.KillAsync(all);
                await group.RestartAsync(all);
                return null;
            case 3:
                await group.KillAsync(leader, follower);
                await group.RestartAsync(follower, leader);
                return null;
            default:
                _disk.Cut();
                await group.KillAsync(all);
                _disk.Restore();
                await group.RestartAsync(all);
                return null;
        }
    }
}
