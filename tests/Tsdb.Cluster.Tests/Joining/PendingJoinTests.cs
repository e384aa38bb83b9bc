using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Security;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Joining;

public sealed class PendingJoinTests
{
    private const string Nonce = "000102030405060708090a0b0c0d0e0f";

    private static readonly Uri Seed = new("https://first:9202");
    private static readonly string Golden = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Joining", "joining-1"));

    [Test]
    public async Task Run_GoldenFile_RepeatsItsNonceAndWritesTheSameLine()
    {
        var disk = new InMemoryFileSystem();
        var directory = new ClusterDirectory(disk, "data");
        directory.Write("joining", Golden);
        var pending = new PendingJoin(disk, "data");

        Assert.That(pending.Seeds, Is.EqualTo([Seed]));
        Assert.That(await pending.RunAsync(Seed, Task.FromResult), Is.EqualTo(Nonce));
        Assert.That(directory.TryRead("joining"), Is.EqualTo(Golden));
    }

    [Test]
    public async Task Run_NewerVersion_IsAJoinWithoutANonceOrASeed()
    {
        var disk = new InMemoryFileSystem();
        new ClusterDirectory(disk, "data").Write("joining", $"2{Golden[1..]}");
        var pending = new PendingJoin(disk, "data");

        Assert.That((pending.Exists, pending.Seeds.Length), Is.EqualTo((true, 0)));
        Assert.That(await pending.RunAsync(Seed, Task.FromResult), Is.Not.EqualTo(Nonce));
    }
}
