using System.Net;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>A voter recovers from a full disk as soon as space is free.</summary>
public sealed class LastingVoterTests
{
    [Test]
    public async Task DecideAsync_DiskWasFull_GoesOnByItself()
    {
        using var folder = new TemporaryDirectory();
        using SmallDisk? disk = SmallDisk.TryMount(folder["disk"], mebibytes: 16);
        if (disk is null)
        {
            throw new IgnoreException("This user may not mount a file system.");
        }

        using var tls = VoterTls.Create();
        int port = PeerProcess.FreePort();
        var options = new VoterOptions
        {
            Folder = Path.Combine(folder["disk"], "votes"),
            MemberAddress = $"127.0.0.1:{port - 1}",
            Listen = new IPEndPoint(IPAddress.Loopback, port),
            IsFirst = true,
            ServerTls = tls.Server,
            ClientTls = tls.Client,
        };
        await using IVoter voter = await LastingVoter.StartAsync(options, new LatestMap(ShardMap.Empty), PhysicalFileSystem.Instance, CancellationToken.None);
        await DecideAsync(voter, _ => A.Map(1));

        disk.Fill();
        await Eventually.HoldsAsync(
            async () => await TryDecideAsync(voter, map => map with { Members = map.Members }) is null,
            Eventually.Patience,
            () => "Proposals still succeed on the full disk.");
        disk.Free();

        Assert.That((await DecideAsync(voter, map => map.Join(A.Member("node-2"), copyCount: 3))).Members, Has.Length.EqualTo(2));
    }

    private static async Task<ShardMap> DecideAsync(IVoter voter, Func<ShardMap, ShardMap> change)
    {
        ShardMap? decided = null;
        await Eventually.HoldsAsync(
            async () => (decided = await TryDecideAsync(voter, change)) is not null, Eventually.Patience, () => "The voter commits nothing.");
        return decided!;
    }

    private static async Task<ShardMap?> TryDecideAsync(IVoter voter, Func<ShardMap, ShardMap> change)
    {
        try
        {
            return await voter.DecideAsync(change, CancellationToken.None);
        }
        catch (NotLeadingException)
        {
            return null;
        }
    }
}
