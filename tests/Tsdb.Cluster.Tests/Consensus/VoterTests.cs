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
    private VoterFixture _fixture = null!;

    [SetUp]
    public void CreateFixture() => _fixture = new VoterFixture();

    [TearDown]
    public async Task DisposeFixture() => await _fixture.DisposeAsync();

    [Test]
    public async Task ProposeAsync_SingleVoter_IncrementsAndPersistsVersions()
    {
        await _fixture.StartAsync(1);
        ShardMap first = await _fixture.ProposeAsync(map => map.Join(A.Member("node-1")));
        ShardMap second = await _fixture.ProposeAsync(map => map.Join(A.Member("node-2")));
        ShardMap same = await _fixture.ProposeAsync(map => map.Join(A.Member("node-2")));
        string address = await _fixture.StopAsync(1);

        await _fixture.StartAsync(1, address);
        await _fixture.AwaitVersionAsync(second.Version);

        Assert.That((first.Version, second.Version, same.Version), Is.EqualTo((1, 2, 2)));
        Assert.That(_fixture.MapOf(1).Members, Is.EqualTo(second.Members));
    }

    [Test]
    public async Task ProposeAsync_ThreeVoters_AllApplyMap()
    {
        await _fixture.StartTogetherAsync(3);

        ShardMap committed = await _fixture.ProposeAsync(_ => A.Map(members: 3));

        await _fixture.AwaitVersionAsync(committed.Version);
        Assert.That(_fixture.MapOf(3).Groups, Is.EqualTo(committed.Groups));
    }

    [Test]
    public async Task Leader_ThreeVoters_IsKnownToAll()
    {
        await _fixture.StartTogetherAsync(3);
        int leader = await _fixture.FindLeaderAsync();
        ShardMap map = await _fixture.ProposeAsync(_ => Enumerable.Range(1, 3).Aggregate(
            ShardMap.Empty, (map, i) => map.Join(A.Member($"node-{i}") with { Address = _fixture.AddressOf(i) })));
        await _fixture.AwaitVersionAsync(map.Version);

        Assert.That(Enumerable.Range(1, 3).Select(i => _fixture[i].Leader), Has.All.EqualTo(A.Number(leader)));
    }

    [Test]
    public async Task ProposeAsync_NotLeader_Throws()
    {
        await _fixture.StartAsync(1);
        Voter second = await _fixture.StartAsync(2);

        Assert.That(async () => await second.ProposeAsync(_ => A.Map(members: 3), CancellationToken.None), Throws.TypeOf<NotRaftLeaderException>());
    }

    [Test]
    public async Task ProposeAsync_Concurrent_EachBuildsOnPrevious()
    {
        await _fixture.StartTogetherAsync(3);

        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => _fixture.ProposeAsync(map => map.Join(A.Member($"node-{i}")))));

        ShardMap last = await _fixture.ProposeAsync(map => map);
        Assert.That(last.Members, Has.Length.EqualTo(50));
        Assert.That(last.Version, Is.EqualTo(50));
    }

    [Test]
    public async Task LeaderStops_NewLeaderKeepsCommittedMaps()
    {
        await _fixture.StartTogetherAsync(3);
        ShardMap before = await _fixture.ProposeAsync(_ => A.Map(members: 3));
        int leader = await _fixture.FindLeaderAsync();
        string address = await _fixture.StopAsync(leader);

        ShardMap after = await _fixture.ProposeAsync(map => map.Drain(A.Number(1)));
        await _fixture.StartAsync(leader, address);

        Assert.That(after.Version, Is.EqualTo(before.Version + 1));
        await _fixture.AwaitVersionAsync(after.Version);
    }

    [Test]
    public async Task EndSnapshotLoopAsync_ResponseToASnapshotIsLate_FollowerCatchesUp()
    {
        await _fixture.StartTogetherAsync(3);
        int follower = await _fixture.FindLeaderAsync() == 3 ? 2 : 3;
        string address = await _fixture.StopAsync(follower);
        long version = 0;
        while (version < 110) // beyond the first snapshot
        {
            version = (await _fixture.ProposeAsync(_ => A.Map(3))).Version;
        }

        using var never = new ManualResetEventSlim();
        var slowDisk = new FaultyFileSystem(PhysicalFileSystem.Instance)
        {
            BeforeCall = (call, _) => never.Wait(TimeSpan.FromSeconds(call == FileCall.Rename ? 1.5 : 0)),
        };
        await _fixture.StartAsync(follower, address, files: slowDisk);

        await Eventually.HoldsAsync(
            async () =>
            {
                await _fixture[await _fixture.FindLeaderAsync()].EndSnapshotLoopAsync(CancellationToken.None);
                return _fixture.MapOf(follower).Version == version;
            },
            Eventually.MaxWait,
            () => $"The follower has map {_fixture.MapOf(follower).Version} of {version}.");
    }

    [Test]
    public async Task AllRestart_CommittedMapsSurvive()
    {
        await _fixture.StartTogetherAsync(3);
        ShardMap last = null!;
        for (int i = 0; i < 250; i++) // enough for snapshots and a log tail after them
        {
            last = await _fixture.ProposeAsync(map => map.Join(A.Member($"node-{i}")));
        }

        string[] addresses = [await _fixture.StopAsync(1), await _fixture.StopAsync(2), await _fixture.StopAsync(3)];
        await Task.WhenAll(addresses.Select((address, i) => _fixture.StartAsync(i + 1, address)));

        ShardMap again = await _fixture.ProposeAsync(map => map);
        Assert.That(again.Version, Is.EqualTo(last.Version));
        Assert.That(again.Members, Is.EqualTo(last.Members));
    }

    [Test]
    public async Task RemoveAsync_Voter_OthersCommitWithoutIt()
    {
        await _fixture.StartTogetherAsync(3);
        Voter leader = await LeaderAsync();

        Assert.That(await leader.RemoveAsync(_fixture.AddressOf(3), CancellationToken.None), Is.True);
        await _fixture.StopAsync(3);

        Assert.That(leader.Voters.Count(), Is.EqualTo(2));
        Assert.That((await _fixture.ProposeAsync(_ => A.Map(members: 2))).Version, Is.EqualTo(1));
    }

    [Test]
    public async Task ResignAsync_Leader_AnotherIsElected()
    {
        await _fixture.StartTogetherAsync(3);
        for (int i = 0; i < 3; i++)
        {
            int former = await _fixture.FindLeaderAsync();

            await _fixture[former].ResignAsync(CancellationToken.None);

            Assert.That(await _fixture.FindLeaderAsync(), Is.Not.EqualTo(former));
        }
    }

    [Test]
    public async Task AddAsync_JoinerMissesItsOwnAddition_StillElectsALeader()
    {
        await _fixture.StartAsync(1);
        ShardMap known = await _fixture.ProposeAsync(map => map.Join(A.Member("founder") with { Address = _fixture.AddressOf(1) }));
        await _fixture.StartAsync(2);
        await _fixture.AddAsync(_fixture[1], 2);
        string[] addresses = [await _fixture.StopAsync(1), await _fixture.StopAsync(2)];
        Directory.Delete(_fixture.DirectoryOf(2), recursive: true); // like a joiner that was too slow for the entry, it has no configuration

        await _fixture.StartAsync(1, addresses[0]);
        await _fixture.StartAsync(2, addresses[1], known: known);

        await _fixture.AwaitVersionAsync((await _fixture.ProposeAsync(map => map.Drain(A.Number(1)))).Version);
    }

    [Test]
    public async Task RemoveAsync_NonVoter_AllowsLaterChanges()
    {
        await _fixture.StartAsync(1);
        await _fixture.StartAsync(2);

        Assert.That(await _fixture[1].RemoveAsync(_fixture.AddressOf(2), CancellationToken.None), Is.False);
        await _fixture.AddAsync(_fixture[1], 2);

        Assert.That(_fixture[1].Voters.Count(), Is.EqualTo(2));
    }

    [Test]
    public async Task AddAsync_VoterAtNewAddress_ResumesFromItsDirectory()
    {
        await _fixture.StartTogetherAsync(3);
        await _fixture.ProposeAsync(_ => A.Map(members: 3));
        string former = await _fixture.StopAsync(3);
        await _fixture.StartAsync(3);
        Voter leader = await LeaderAsync();

        await leader.RemoveOthersAsync([_fixture.AddressOf(1), _fixture.AddressOf(2), _fixture.AddressOf(3)], CancellationToken.None);
        Assert.That(leader.Voters, Does.Not.Contain(VoterAddress.Of(former)));
        await _fixture.AddAsync(leader, 3);

        ShardMap committed = await _fixture.ProposeAsync(map => map.Drain(A.Number(1)));
        await _fixture.AwaitVersionAsync(committed.Version);
        Assert.That(leader.Voters.Count(), Is.EqualTo(3));
    }

    [Test]
    public async Task StartAsync_SoleVoterAtNewAddress_RemainsLeader()
    {
        await _fixture.StartAsync(1);
        ShardMap before = await _fixture.ProposeAsync(_ => A.Map(members: 3));
        await _fixture.StopAsync(1);

        await _fixture.StartAsync(1);
        await _fixture.StartAsync(2);
        await _fixture.AddAsync(_fixture[1], 2);

        Assert.That((await _fixture.ProposeAsync(map => map.Drain(A.Number(1)))).Version, Is.EqualTo(before.Version + 1));
        Assert.That(_fixture[1].Voters.Count(), Is.EqualTo(2));
    }

    [Test]
    public async Task StartAsync_RemovedVoterAtNewAddress_IsNotLeader()
    {
        await _fixture.StartTogetherAsync(2);
        Voter leader = await LeaderAsync();
        int other = leader == _fixture[1] ? 2 : 1;
        await leader.RemoveAsync(_fixture.AddressOf(other), CancellationToken.None);
        await _fixture.StopAsync(other);

        Voter again = await _fixture.StartAsync(other);

        Assert.That(again.LeadershipToken.IsCancellationRequested, Is.True);
        Assert.That(again.Voters, Does.Not.Contain(VoterAddress.Of(_fixture.AddressOf(other))));
    }

    [Test]
    public async Task AddAsync_VoterWithForeignCertificate_ReturnsFalse()
    {
        Voter leader = await _fixture.StartAsync(1);
        using VoterTls foreign = VoterTls.Create();
        await _fixture.StartAsync(2, tls: foreign);

        Assert.That(await leader.AddAsync(_fixture.AddressOf(2), CancellationToken.None), Is.False);
    }

    [Test]
    public async Task StartAsync_CorruptLog_ThrowsWithRemedy()
    {
        await _fixture.StartAsync(1);
        await _fixture.ProposeAsync(_ => A.Map(members: 3));
        string address = await _fixture.StopAsync(1);
        string file = Directory.EnumerateFiles(Path.Combine(_fixture.DirectoryOf(1), "log", "data")).Single();
        byte[] bytes = File.ReadAllBytes(file);
        bytes[5000] ^= 1;
        File.WriteAllBytes(file, bytes);

        Assert.That(async () => await _fixture.StartAsync(1, address), Throws.TypeOf<CorruptionException>().With.Message.Contains("rejoin this node"));
    }

    private async Task<Voter> LeaderAsync() => _fixture[await _fixture.FindLeaderAsync()];
}
