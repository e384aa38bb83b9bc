using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>Tests Raft voters with no faults other than clean stops.</summary>
public sealed class VoterTests
{
    private VoterFixture _bed = null!;

    [SetUp]
    public void CreateFixture() => _bed = new VoterFixture();

    [TearDown]
    public async Task DisposeFixture() => await _bed.DisposeAsync();

    [Test]
    public async Task ProposeAsync_SingleVoter_IncrementsAndPersistsVersions()
    {
        await _bed.StartAsync(1);
        ShardMap first = await _bed.ProposeAsync(map => map.Join(A.Member("node-1"), replicationFactor: 3));
        ShardMap second = await _bed.ProposeAsync(map => map.Join(A.Member("node-2"), replicationFactor: 3));
        ShardMap same = await _bed.ProposeAsync(map => map.Join(A.Member("node-2"), replicationFactor: 3));
        string address = await _bed.StopAsync(1);

        await _bed.StartAsync(1, address);
        await _bed.AwaitVersionAsync(second.Version);

        Assert.That((first.Version, second.Version, same.Version), Is.EqualTo((1, 2, 2)));
        Assert.That(_bed.MapOf(1).Members, Is.EqualTo(second.Members));
    }

    [Test]
    public async Task ProposeAsync_ThreeVoters_AllApplyMap()
    {
        await _bed.StartTogetherAsync(3);

        ShardMap decided = await _bed.ProposeAsync(_ => A.Map(members: 3));

        await _bed.AwaitVersionAsync(decided.Version);
        Assert.That(_bed.MapOf(3).Shards, Is.EqualTo(decided.Shards));
    }

    [Test]
    public async Task Leader_ThreeVoters_IsKnownToAll()
    {
        await _bed.StartTogetherAsync(3);
        int leader = await _bed.FindLeaderAsync();
        ShardMap map = await _bed.ProposeAsync(_ => Enumerable.Range(1, 3).Aggregate(
            ShardMap.Empty, (map, i) => map.Join(A.Member($"node-{i}") with { Address = _bed.AddressOf(i) }, replicationFactor: 3)));
        await _bed.AwaitVersionAsync(map.Version);

        Assert.That(Enumerable.Range(1, 3).Select(i => _bed[i].Leader), Has.All.EqualTo(A.Number(leader)));
    }

    [Test]
    public async Task ProposeAsync_NotLeader_Throws()
    {
        await _bed.StartAsync(1);
        Voter second = await _bed.StartAsync(2);

        Assert.That(async () => await second.ProposeAsync(_ => A.Map(members: 3), CancellationToken.None), Throws.TypeOf<NotRaftLeaderException>());
    }

    [Test]
    public async Task ProposeAsync_Concurrent_EachBuildsOnPrevious()
    {
        await _bed.StartTogetherAsync(3);

        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => _bed.ProposeAsync(map => map.Join(A.Member($"node-{i}"), replicationFactor: 3))));

        ShardMap last = await _bed.ProposeAsync(map => map);
        Assert.That(last.Members, Has.Length.EqualTo(50));
        Assert.That(last.Version, Is.EqualTo(50));
    }

    [Test]
    public async Task LeaderStops_NewLeaderKeepsCommittedMaps()
    {
        await _bed.StartTogetherAsync(3);
        ShardMap before = await _bed.ProposeAsync(_ => A.Map(members: 3));
        int leader = await _bed.FindLeaderAsync();
        string address = await _bed.StopAsync(leader);

        ShardMap after = await _bed.ProposeAsync(map => map.Drain(A.Number(1)));
        await _bed.StartAsync(leader, address);

        Assert.That(after.Version, Is.EqualTo(before.Version + 1));
        await _bed.AwaitVersionAsync(after.Version);
    }

    [Test]
    public async Task EndSnapshotLoopAsync_ResponseToASnapshotIsLate_FollowerCatchesUp()
    {
        await _bed.StartTogetherAsync(3);
        int follower = await _bed.FindLeaderAsync() == 3 ? 2 : 3;
        string address = await _bed.StopAsync(follower);
        long version = 0;
        while (version < 110) // beyond the first snapshot
        {
            version = (await _bed.ProposeAsync(_ => A.Map(3))).Version;
        }

        using var never = new ManualResetEventSlim();
        var slowDisk = new FaultyFileSystem(PhysicalFileSystem.Instance)
        {
            BeforeCall = (call, _) => never.Wait(TimeSpan.FromSeconds(call == FileCall.Rename ? 1.5 : 0)),
        };
        await _bed.StartAsync(follower, address, files: slowDisk);

        await Eventually.HoldsAsync(
            async () =>
            {
                await _bed[await _bed.FindLeaderAsync()].EndSnapshotLoopAsync(CancellationToken.None);
                return _bed.MapOf(follower).Version == version;
            },
            Eventually.MaxWait,
            () => $"The follower has map {_bed.MapOf(follower).Version} of {version}.");
    }

    [Test]
    public async Task AllRestart_CommittedMapsSurvive()
    {
        await _bed.StartTogetherAsync(3);
        ShardMap last = null!;
        for (int i = 0; i < 250; i++) // enough for snapshots and a log tail after them
        {
            last = await _bed.ProposeAsync(map => map.Join(A.Member($"node-{i}"), replicationFactor: 3));
        }

        string[] addresses = [await _bed.StopAsync(1), await _bed.StopAsync(2), await _bed.StopAsync(3)];
        await Task.WhenAll(addresses.Select((address, i) => _bed.StartAsync(i + 1, address)));

        ShardMap again = await _bed.ProposeAsync(map => map);
        Assert.That(again.Version, Is.EqualTo(last.Version));
        Assert.That(again.Members, Is.EqualTo(last.Members));
    }

    [Test]
    public async Task RemoveAsync_Voter_OthersCommitWithoutIt()
    {
        await _bed.StartTogetherAsync(3);
        Voter leader = await LeaderAsync();

        Assert.That(await leader.RemoveAsync(_bed.AddressOf(3), CancellationToken.None), Is.True);
        await _bed.StopAsync(3);

        Assert.That(leader.Voters.Count(), Is.EqualTo(2));
        Assert.That((await _bed.ProposeAsync(_ => A.Map(members: 2))).Version, Is.EqualTo(1));
    }

    [Test]
    public async Task ResignAsync_Leader_AnotherIsElected()
    {
        await _bed.StartTogetherAsync(3);
        for (int i = 0; i < 3; i++)
        {
            int former = await _bed.FindLeaderAsync();

            await _bed[former].ResignAsync(CancellationToken.None);

            Assert.That(await _bed.FindLeaderAsync(), Is.Not.EqualTo(former));
        }
    }

    [Test]
    public async Task RemoveAsync_NonVoter_AllowsLaterChanges()
    {
        await _bed.StartAsync(1);
        await _bed.StartAsync(2);

        Assert.That(await _bed[1].RemoveAsync(_bed.AddressOf(2), CancellationToken.None), Is.False);
        await _bed.AddAsync(_bed[1], 2);

        Assert.That(_bed[1].Voters.Count(), Is.EqualTo(2));
    }

    [Test]
    public async Task AddAsync_VoterAtNewAddress_ResumesFromItsDirectory()
    {
        await _bed.StartTogetherAsync(3);
        await _bed.ProposeAsync(_ => A.Map(members: 3));
        string former = await _bed.StopAsync(3);
        await _bed.StartAsync(3);
        Voter leader = await LeaderAsync();

        await leader.RemoveMovedAsync([_bed.AddressOf(1), _bed.AddressOf(2), _bed.AddressOf(3)], CancellationToken.None);
        Assert.That(leader.Voters, Does.Not.Contain(VoterAddress.Of(former)));
        await _bed.AddAsync(leader, 3);

        ShardMap decided = await _bed.ProposeAsync(map => map.Drain(A.Number(1)));
        await _bed.AwaitVersionAsync(decided.Version);
        Assert.That(leader.Voters.Count(), Is.EqualTo(3));
    }

    [Test]
    public async Task StartAsync_SoleVoterAtNewAddress_RemainsLeader()
    {
        await _bed.StartAsync(1);
        ShardMap before = await _bed.ProposeAsync(_ => A.Map(members: 3));
        await _bed.StopAsync(1);

        await _bed.StartAsync(1);
        await _bed.StartAsync(2);
        await _bed.AddAsync(_bed[1], 2);

        Assert.That((await _bed.ProposeAsync(map => map.Drain(A.Number(1)))).Version, Is.EqualTo(before.Version + 1));
        Assert.That(_bed[1].Voters.Count(), Is.EqualTo(2));
    }

    [Test]
    public async Task StartAsync_RemovedVoterAtNewAddress_IsNotLeader()
    {
        await _bed.StartTogetherAsync(2);
        Voter leader = await LeaderAsync();
        int other = leader == _bed[1] ? 2 : 1;
        await leader.RemoveAsync(_bed.AddressOf(other), CancellationToken.None);
        await _bed.StopAsync(other);

        Voter again = await _bed.StartAsync(other);

        Assert.That(again.LeadershipToken.IsCancellationRequested, Is.True);
        Assert.That(again.Voters, Does.Not.Contain(VoterAddress.Of(_bed.AddressOf(other))));
    }

    [Test]
    public async Task AddAsync_VoterWithForeignCertificate_ReturnsFalse()
    {
        Voter leader = await _bed.StartAsync(1);
        using VoterTls foreign = VoterTls.Create();
        await _bed.StartAsync(2, tls: foreign);

        Assert.That(await leader.AddAsync(_bed.AddressOf(2), CancellationToken.None), Is.False);
    }

    [Test]
    public async Task StartAsync_CorruptLog_ThrowsWithRemedy()
    {
        await _bed.StartAsync(1);
        await _bed.ProposeAsync(_ => A.Map(members: 3));
        string address = await _bed.StopAsync(1);
        string file = Directory.EnumerateFiles(Path.Combine(_bed.DirectoryOf(1), "log", "data")).Single();
        byte[] bytes = File.ReadAllBytes(file);
        bytes[5000] ^= 1;
        File.WriteAllBytes(file, bytes);

        Assert.That(async () => await _bed.StartAsync(1, address), Throws.TypeOf<CorruptionException>().With.Message.Contains("rejoin this node"));
    }

    private async Task<Voter> LeaderAsync() => _bed[await _bed.FindLeaderAsync()];
}
