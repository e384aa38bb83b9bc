using System.Globalization;
using System.Net;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>Runs numbered in-process voters over real sockets and directories.</summary>
internal sealed class VoterFixture : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly VoterTls _tls = VoterTls.Create();
    private readonly Dictionary<int, (Voter Voter, LatestMap Latest, string Address)> _voters = [];

    /// <summary>A running voter.</summary>
    public Voter this[int number] => _voters[number].Voter;

    /// <summary>The address of a voter.</summary>
    public string AddressOf(int number) => _voters[number].Address;

    /// <summary>The directory of a voter.</summary>
    public string DirectoryOf(int number) => _directory[$"{number}"];

    /// <summary>The newest map that a voter knows.</summary>
    public ShardMap MapOf(int number) => _voters[number].Latest.Value;

    /// <summary>Starts or restarts a voter. Voter 1 is the founder.</summary>
    public async Task<Voter> StartAsync(int number, string? address = null, VoterTls? tls = null, IFileSystem? files = null, ShardMap? known = null)
    {
        int port = address is null ? PeerProcess.FreePort() : ((IPEndPoint)VoterAddress.Of(address)).Port;
        string memberAddress = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port - 1}");
        var latest = new LatestMap(known ?? ShardMap.Empty);
        var options = new VoterOptions
        {
            DirectoryPath = DirectoryOf(number),
            MemberAddress = memberAddress,
            Listen = new IPEndPoint(IPAddress.Loopback, port),
            IsFounder = number == 1,
            ServerTls = (tls ?? _tls).Server,
            ClientTls = (tls ?? _tls).Client,
        };
        Voter voter = await Voter.StartAsync(options, latest, files ?? PhysicalFileSystem.Instance, CancellationToken.None);
        _voters[number] = (voter, latest, memberAddress);
        return voter;
    }

    /// <summary>Starts voters 1 to <paramref name="count"/>, and adds them to one Raft group.</summary>
    public async Task StartTogetherAsync(int count)
    {
        Voter first = await StartAsync(1);
        for (int number = 2; number <= count; number++)
        {
            await StartAsync(number);
            await AddAsync(first, number);
        }
    }

    /// <summary>Adds a voter, and retries until it is reachable.</summary>
    public Task AddAsync(Voter leader, int number) => WaitUntilAsync(
        async () => leader.Voters.Contains(VoterAddress.Of(AddressOf(number))) || await leader.AddAsync(AddressOf(number), CancellationToken.None),
        $"{number} is a voter");

    /// <summary>Stops a voter, and returns the address it had.</summary>
    public async Task<string> StopAsync(int number)
    {
        _voters.Remove(number, out (Voter Voter, LatestMap Latest, string Address) stopped);
        await stopped.Voter.DisposeAsync();
        return stopped.Address;
    }

    /// <summary>Waits for a Raft leader, and returns its number.</summary>
    public async Task<int> FindLeaderAsync()
    {
        await WaitUntilAsync(() => Task.FromResult(_voters.Values.Any(voter => !voter.Voter.LeadershipToken.IsCancellationRequested)), "a leader is elected");
        return _voters.First(voter => !voter.Value.Voter.LeadershipToken.IsCancellationRequested).Key;
    }

    /// <summary>Commits a map at the current leader.</summary>
    public async Task<ShardMap> ProposeAsync(Func<ShardMap, ShardMap> change)
    {
        while (true)
        {
            try
            {
                return await _voters[await FindLeaderAsync()].Voter.ProposeAsync(change, CancellationToken.None);
            }
            catch (NotRaftLeaderException)
            {
                // Retry at the new leader. The changes in these tests are idempotent.
            }
        }
    }

    /// <summary>Waits until all running voters know a map version.</summary>
    public Task AwaitVersionAsync(long version) =>
        WaitUntilAsync(() => Task.FromResult(_voters.Values.All(voter => voter.Latest.Value.Version >= version)), $"all voters have map {version}");

    public async ValueTask DisposeAsync()
    {
        foreach (int number in _voters.Keys.ToArray())
        {
            await StopAsync(number);
        }

        _tls.Dispose();
        _directory.Dispose();
    }

    private static Task WaitUntilAsync(Func<Task<bool>> condition, string what) =>
        Eventually.HoldsAsync(condition, Eventually.MaxWait, () => $"Timed out waiting until {what}.");
}
