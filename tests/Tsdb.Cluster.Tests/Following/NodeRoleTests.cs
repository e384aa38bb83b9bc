using Tsdb.Cluster.Following;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Following;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class NodeRoleTests
{
    private static readonly string Golden = Read("role-1.json");

    private readonly ClusterDirectory _directory = new(new InMemoryFileSystem(), "data");

    [Test]
    public void Version1_IsReadAndWrittenAsVersion3()
    {
        _directory.Write("role.json", Golden);

        NodeRole role = NodeRole.TryRead(_directory)!;
        role.Write(_directory);

        Assert.That(role.Follows, Is.EqualTo("https://first:9202/"));
        Assert.That(_directory.TryRead("role.json"), Does.StartWith(Golden[..^3].Replace("\"version\": 1", "\"version\": 3", StringComparison.Ordinal)));
    }

    [TestCase("role-2.json")]
    [TestCase("role-3.json")]
    public void Versions2And3_AreReadAndWrittenAsVersion3(string golden)
    {
        _directory.Write("role.json", Read(golden));

        NodeRole role = NodeRole.TryRead(_directory)!;
        role.Write(_directory);

        Assert.That((role.Trail[0].IsOwn, role.Trail[0].Term, role.IsCatchingUp), Is.EqualTo((true, 6ul, true)));
        Assert.That(_directory.TryRead("role.json"), Is.EqualTo(Read("role-3.json")));
    }

    [Test]
    public void AnyFlippedBit_IsRejected()
    {
        string golden = Read("role-3.json");
        for (int i = 0; i < golden.Length; i++)
        {
            _directory.Write("role.json", golden[..i] + (char)(golden[i] ^ (1 << (i % 7))) + golden[(i + 1)..]);

            Assert.That(() => NodeRole.TryRead(_directory), Throws.TypeOf<DataFolderException>(), $"character {i}");
        }
    }

    [Test]
    public void NewerVersion_IsRejected()
    {
        _directory.Write("role.json", Golden.Replace("\"version\": 1", "\"version\": 4", StringComparison.Ordinal));

        Assert.That(() => NodeRole.TryRead(_directory), Throws.TypeOf<DataFolderException>().With.Message.Contains("newer release"));
    }

    [Test]
    public void TruncatedFile_IsRejectedWithItsPath()
    {
        _directory.Write("role.json", Golden[..100]);

        Assert.That(() => NodeRole.TryRead(_directory), Throws.TypeOf<DataFolderException>().With.Message.Contains("role.json is corrupt"));
    }

    private static string Read(string name) =>
        File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Following", name)).ReplaceLineEndings("\n");
}
