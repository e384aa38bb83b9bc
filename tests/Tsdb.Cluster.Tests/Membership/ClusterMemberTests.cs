using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Membership;

/// <summary>Tests in-process cluster members over real sockets.</summary>
public sealed class ClusterMemberTests
{
    private readonly Dictionary<string, (TestMember Member, int Port)> _members = [];
    private TemporaryDirectory _directory = null!;
    private ListLoggerFactory _log = null!;

    [SetUp]
    public void SetUp()
    {
        _directory = new TemporaryDirectory();
        _log = new ListLoggerFactory();
    }

    [TearDown]
    public async Task Stop()
    {
        foreach (string name in _members.Keys.ToArray())
        {
            await StopAsync(name);
        }

        _directory.Dispose();
        _log.Dispose();
    }

    [Test]
    public async Task PrimaryStops_ReplicaTakesOver_NothingIsLost()
    {
        await StartThreeAsync();
        TestMember first = await PrimaryAsync();
        for (int i = 0; i < 50; i++)
        {
            await first.WriteAsync("cpu", i);
        }

        foreach ((TestMember member, _) in _members.Values)
        {
            Assert.That(await member.ReadAsync("cpu"), Has.Length.EqualTo(50), "An acknowledged write must be on every node.");
        }

        string stopped = _members.Single(member => member.Value.Member == first).Key;
        int port = await StopAsync(stopped);
        TestMember second = await PrimaryAsync();
        for (int i = 50; i < 100; i++)
        {
            await WriteAsync(second, i);
        }

        await StartAsync(stopped, port, join: null);
        await Eventually.HoldsAsync(
            async () => (await Task.WhenAll(_members.Values.Select(member => member.Member.ReadAsync("cpu")))).All(samples => samples.Length == 100),
            TimeSpan.FromSeconds(30),
            () => "A node lacks samples.");
    }

    [Test]
    public async Task RaftLogIsRevertedOnAMajority_TheLostMapIsCommittedAgain_AndFailoverWorks()
    {
        await StartThreeAsync();
        Dictionary<string, int> ports = new() { ["a"] = await StopAsync("a"), ["b"] = await StopAsync("b"), ["c"] = await StopAsync("c") };
        Dictionary<string, byte[]> earlier = VoteFiles().ToDictionary(path => path, File.ReadAllBytes);
        await RestartAsync("a", "b", "c");
        for (int i = 0; i < 20; i++)
        {
            await _members["c"].Member.Member.Commands.SetAsync([new ClusterSetting("key", [$"{i}"])], [], CancellationToken.None);
        }

        foreach (string name in ports.Keys)
        {
            await StopAsync(name);
        }

        VoteFiles().ToList().ForEach(File.Delete);
        earlier.ToList().ForEach(file => File.WriteAllBytes(file.Key, file.Value));
        await RestartAsync("a", "b");
        long reverted = _members["a"].Member.Member.Map.Version;

        await RestartAsync("c");

        long lost = _members["c"].Member.Member.Map.Version; // the recovered version: the commit index can lag behind the last map the node knew
        Assert.That(lost, Is.GreaterThan(reverted + 10));

        // Gossip delivers the map before Raft has it again. Until then, each entry that needs the vote of c takes a heartbeat per conflicting entry.
        await Eventually.HoldsAsync(
            () => Task.FromResult(_members.Values.All(one => one.Member.Member is { StaleReason: null, Voter: { } voter } && voter.Committed.Version >= lost)),
            TimeSpan.FromSeconds(60),
            () => $"Map {lost} is not committed. {Describe()}");
        TestMember primary = await PrimaryAsync();
        await StopAsync(_members.Single(member => member.Value.Member == primary).Key);
        await WriteAsync(await PrimaryAsync(), 1).WaitAsync(TimeSpan.FromSeconds(30));

        IEnumerable<string> VoteFiles() => ((string[])["a", "b"])
            .SelectMany(name => Directory.GetFiles(Path.Combine(_directory[name], "cluster", "votes"), "*", SearchOption.AllDirectories)
                .Append(Path.Combine(_directory[name], "cluster", "peers")));

        async Task RestartAsync(params string[] names)
        {
            TestMember[] started = await Task.WhenAll(names.Select(name => TestMember.StartAsync(_directory[name], ports[name], _log)));
            names.Zip(started).ToList().ForEach(member => _members.Add(member.First, (member.Second, ports[member.First])));
        }
    }

    [Test]
    public async Task Proposal_FirstMemberIsPaused_ARetryReachesTheLeader()
    {
        TestMember leader = await StartAsync("a", FreePort(), join: null);
        await PrimaryAsync();
        using var paused = new TcpListener(IPAddress.Loopback, 0);
        paused.Start();
        Uri[] members = [new($"https://{paused.LocalEndpoint}"), leader.Node.Listener.Address];
        var calls = new RaftLeaderClient(new LatestMap(ShardMap.Empty), () => members, leader.Node.Channels, TimeProvider.System);

        ShardMap? committed = null;
        for (int attempt = 0; attempt < 6 && committed is null; attempt++)
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(2)); // shorter than the call timeout for one member
            Task<ShardMap> proposal = calls.ProposeAsync((client, options) => client.ReportCopyAsync(new(), options), timeout.Token);
            await ((Task)proposal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            committed = proposal.IsCompletedSuccessfully ? await proposal : null;
        }

        Assert.That(committed?.Version, Is.Positive);
    }

    [Test]
    public async Task Founder_DialedByAnotherClusterLater_RejectsWrites()
    {
        int port = FreePort();
        TestMember founder = await StartAsync("a", port, join: null);
        await PrimaryAsync();
        using var peer = new TcpClient();
        await peer.ConnectAsync(IPAddress.Loopback, port + 1);
        await using var tls = new SslStream(peer.GetStream());

        Assert.That(() => tls.AuthenticateAsClientAsync("member"), Throws.InstanceOf<AuthenticationException>());

        Assert.That(founder.Member.NotReadyReason, Does.Contain("another cluster treats it as a member"));
        Assert.That(founder.AcceptsWrites, Is.False);
    }

    [Test]
    public async Task Founder_DialedByAnotherClusterAfterARestartAndAJoin_StaysFencedUntilTheOperatorDecides()
    {
        await using var other = new ClusterFixture();
        ClusterNode stranger = await other.StartAsync("other");
        await StartAsync("a", FreePort(), join: null);
        TestMember founder = await StartAsync("a", await StopAsync("a"), join: null);
        TestMember second = await StartAsync("b", FreePort(), founder.Node.Listener.Address, founder.Node.CreateToken());
        await PrimaryAsync();

        await Eventually.HoldsAsync(
            async () =>
            {
                await SilentMemberDialer.DialAsync(stranger, founder.Node.Listener.Address.Authority, TimeProvider.System);
                return founder.Member.Voter is null;
            },
            TimeSpan.FromSeconds(30),
            Describe);

        Assert.That(founder.AcceptsWrites || second.AcceptsWrites, Is.False);
        Assert.That((await founder.Member.ReadStatusAsync(default)).Missing, Is.EqualTo([founder.Member.NotReadyReason]));
        await Assert.ThatAsync(() => founder.Member.RecoverAsync(acceptsLoss: true, default), Throws.TypeOf<ClusterException>());
        int port = await StopAsync("a");
        Assert.That(() => StartAsync("a", port, join: null), Throws.TypeOf<ClusterException>().With.Message.Contains("contested"));
        File.Delete(Path.Combine(_directory["a"], "cluster", "contested"));
        await StartAsync("a", port, join: null);
        await PrimaryAsync();
    }

    [Test]
    public async Task Founder_AtTheAddressOfAVoterWhoseClusterReturns_IsFenced()
    {
        TestMember first = await StartAsync("a", FreePort(), join: null);
        await StartAsync("b", FreePort(), first.Node.Listener.Address, first.Node.CreateToken());
        await PrimaryAsync();
        (int lostPort, int firstPort) = (await StopAsync("b"), await StopAsync("a"));
        TestMember founder = await StartAsync("c", lostPort, join: null);
        await StartAsync("d", FreePort(), founder.Node.Listener.Address, founder.Node.CreateToken());
        await PrimaryAsync();

        await StartAsync("a", firstPort, join: null);

        await Eventually.HoldsAsync(() => Task.FromResult(founder.Member.Voter is null), TimeSpan.FromSeconds(30), Describe);
        Assert.That(founder.AcceptsWrites, Is.False);
    }

    [Test]
    public async Task RunningMember_IsRemoved_LearnsItAndDoesNotStartAlone()
    {
        TestMember first = await StartAsync("a", FreePort(), join: null);
        TestMember second = await StartAsync("b", FreePort(), first.Node.Listener.Address, first.Node.CreateToken());

        await first.Member.Commands.ChangeAsync(second.Node.Listener.Address.Authority, leaves: true, default);

        await Eventually.HoldsAsync(() => Task.FromResult(second.Member.Voter is null), TimeSpan.FromSeconds(30), Describe);
        Assert.That((await second.Member.ReadStatusAsync(default)).Missing, Is.EqualTo([Removal.Reason]));
        await StopAsync("a");
        int port = await StopAsync("b");
        await Assert.ThatAsync(() => StartAsync("b", port, join: null), Throws.TypeOf<ClusterException>().With.Message.EqualTo(Removal.Reason));
    }

    [Test]
    public async Task Founder_HasLostItsDiskBeforeTheLastJoinerVotes_FoundsNoSecondCluster()
    {
        TestMember founder = await StartAsync("a", FreePort(), join: null);
        var hasVoter = new TaskCompletionSource();
        using var stop = new CancellationTokenSource();
        Task joining = TestMember.StartAsync(
            _directory["b"], FreePort(), _log, founder.Node.Listener.Address, founder.Node.CreateToken(),
            configure: options => options with { StartVoter = StartOutOfReachAsync }, cancellationToken: stop.Token);
        await hasVoter.Task.WaitAsync(Eventually.MaxWait);
        var address = new IPEndPoint(IPAddress.Loopback, await StopAsync("a"));

        Task founding = FoundingGuard.CheckAsync(new InMemoryFileSystem(), "/data", address, new FakeTimeProvider());

        await Task.WhenAny(founding, joining);
        await stop.CancelAsync();
        await joining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.That(founding.Exception?.InnerException, Is.TypeOf<ClusterException>(), Describe);

        // The founder cannot reach this voter, which therefore never learns of its addition.
        Task<IVoter> StartOutOfReachAsync(VoterOptions options, LatestMap latest, IFileSystem files, CancellationToken cancellationToken)
        {
            hasVoter.TrySetResult();
            return RestartingVoter.StartAsync(options with { Listen = new IPEndPoint(IPAddress.Loopback, FreePort()) }, latest, files, cancellationToken);
        }
    }

    [Test]
    public async Task NonVoter_HasLostItsDisk_FoundsNoSecondCluster()
    {
        TestMember leader = await StartAsync("a", FreePort(), join: null);
        var address = new IPEndPoint(IPAddress.Loopback, FreePort());
        Member lost = A.Member("lost") with { Address = $"{address}", IsNonVoter = true };
        await leader.Member.Voter!.ProposeAsync(map => map.Join(lost, new GroupRequest("2")), CancellationToken.None);

        Task founding = FoundingGuard.CheckAsync(new InMemoryFileSystem(), "/data", address, new FakeTimeProvider());

        Assert.That(() => founding.WaitAsync(TimeSpan.FromSeconds(30)), Throws.TypeOf<ClusterException>());
    }

    [Test]
    public async Task Members_ChangeTheirAdvertiseAddressesInTurn_KeepTheirNumbersAndData()
    {
        Assume.That(NetworkInterface.GetAllNetworkInterfaces().SelectMany(one => one.GetIPProperties().UnicastAddresses)
            .Any(one => one.Address.Equals(IPAddress.IPv6Loopback)), "This machine has no IPv6.");
        await StartThreeAsync();
        await WriteAsync(await PrimaryAsync(), at: 1);

        foreach ((string name, string host) in new[] { ("c", "[::1]"), ("b", "localhost"), ("a", "127.0.0.1") })
        {
            int port = await StopAsync(name);
            TestMember moved = await TestMember.StartAsync(_directory[name], port, _log, listen: IPAddress.IPv6Any, advertise: host);
            _members.Add(name, (moved, port));
            await Eventually.HoldsAsync(() => Task.FromResult(moved.Member.NotReadyReason is null), TimeSpan.FromSeconds(60), Describe);

            Assert.That(moved.Member.Map.Members[name[0] - 'a'].Address, Is.EqualTo($"{host}:{port}"));
            Assert.That(moved.Member.WhenRestartNeeded.IsCompleted, Is.False);
            Assert.That(await moved.ReadAsync("cpu"), Is.EqualTo([1.0]));
        }
    }

    [Test]
    public async Task Status_EveryMemberRespondsButWritesAreBlocked_ReportsReason()
    {
        int port = FreePort();
        TestMember primary = await TestMember.StartAsync(_directory["a"], port, _log, minCopies: 2);
        _members.Add("a", (primary, port));
        int witnessPort = FreePort();
        TestMember witness = await TestMember.StartAsync(
            _directory["b"], witnessPort, _log, primary.Node.Listener.Address, primary.Node.CreateToken(), isWitness: true);
        _members.Add("b", (witness, witnessPort));
        await AwaitProblemAsync("Too few nodes are in sync: 1, and writes need 2");

        await witness.Member.Voter!.DisposeAsync(); // closes its Raft port only

        await AwaitProblemAsync($"{port} has no quorum");

        async Task AwaitProblemAsync(string problem)
        {
            string status = "";
            await Eventually.HoldsAsync(
                async () => (status = string.Join('\n', (await witness.Member.ReadStatusAsync(CancellationToken.None)).Missing))
                    .Contains(problem, StringComparison.Ordinal),
                TimeSpan.FromSeconds(30),
                () => status);
        }
    }

    private async Task StartThreeAsync()
    {
        TestMember first = await StartAsync("a", FreePort(), join: null);
        await StartAsync("b", FreePort(), first.Node.Listener.Address, first.Node.CreateToken());
        await StartAsync("c", FreePort(), first.Node.Listener.Address, first.Node.CreateToken());
        await Eventually.HoldsAsync(
            () =>
            {
                ReplicaSet replicas = _members["a"].Member.Member.Map.Home.Group.ReplicaSet;
                return Task.FromResult(replicas.Count == 3 && Enumerable.Range(0, 3).All(i => replicas.IsInSync(replicas[i])));
            },
            TimeSpan.FromSeconds(30),
            () => "The replicas are not in sync.");
    }

    private async Task<TestMember> PrimaryAsync()
    {
        TestMember? primary = null;
        await Eventually.HoldsAsync(
            () => Task.FromResult((primary = _members.Values.Select(one => one.Member).FirstOrDefault(member => member.AcceptsWrites)) is not null),
            TimeSpan.FromSeconds(30),
            () => $"No node accepts writes. {Describe()}");
        return primary!;
    }

    private string Describe() => string.Join('\n', _members
        .Select(one => $"{one.Key}: {one.Value.Member.Member.NotReadyReason} {one.Value.Member.Node.Local.Describe().Member}")
        .Concat(_log.Logger.Messages.Where(entry => entry.Level >= LogLevel.Warning).Select(entry => entry.Message).Distinct()));

    // Retries, as a client would.
    private static async Task WriteAsync(TestMember member, int at)
    {
        while (true)
        {
            try
            {
                await member.WriteAsync("cpu", at);
                return;
            }
            catch (UnavailableException)
            {
                await Task.Delay(100);
            }
        }
    }

    private async Task<TestMember> StartAsync(string name, int port, Uri? join, string? token = null)
    {
        TestMember member = await TestMember.StartAsync(_directory[name], port, _log, join, token);
        _members.Add(name, (member, port));
        return member;
    }

    private async Task<int> StopAsync(string name)
    {
        _members.Remove(name, out (TestMember Member, int Port) stopped);
        await stopped.Member.DisposeAsync();
        return stopped.Port;
    }

    // Finds a port whose successor, the Raft port, is also free.
    private static int FreePort()
    {
        while (true)
        {
            using var one = new TcpListener(IPAddress.Loopback, 0);
            one.Start();
            int port = ((IPEndPoint)one.LocalEndpoint).Port;
            try
            {
                using var next = new TcpListener(IPAddress.Any, port + 1);
                next.Start();
                return port;
            }
            catch (SocketException)
            {
                // The next port is in use; try another pair.
            }
        }
    }
}
