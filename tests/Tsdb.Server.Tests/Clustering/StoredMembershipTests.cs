using System.Net;
using Tsdb.Cluster.Joining;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Server.Tests.Clustering;

/// <summary>The data directory, not the flags, determines cluster membership.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class StoredMembershipTests : IDisposable
{
    private const string Golden = """{"version":1,"listen":"10.0.0.1:9202","zone":"rack-1","isWitness":false,"minCopies":3}""" + "\n";
    private const string StandbyRole = """{"version":1,"term":1,"follows":"https://first:9202/"}""";

    private static readonly IPEndPoint Stored = IPEndPoint.Parse("10.0.0.1:9202");

    private readonly TemporaryDirectory _data = new();

    public StoredMembershipTests() => Directory.CreateDirectory(_data["cluster"]);

    public void Dispose() => _data.Dispose();

    [Test]
    public void StartupFile_Version1_IsReadAndWrittenAsDocumented()
    {
        var settings = new StartupFile(Stored, "rack-1", IsWitness: false, MinCopies: 3);

        settings.Write(PhysicalFileSystem.Instance, _data.Path);

        Assert.That(File.ReadAllText(StartupFile.PathIn(_data.Path)), Is.EqualTo(FormatDocument.Fenced("```json startup\n")));
        Assert.That(StartupFile.TryRead(PhysicalFileSystem.Instance, _data.Path), Is.EqualTo(settings));
    }

    [Test]
    public void StartupFile_WithOptionalFields_MatchesItsGoldenFile()
    {
        string golden = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Clustering", "startup-1-optional.json"));
        var settings = new StartupFile(Stored, "rack-1", IsWitness: false, MinCopies: 3, new DnsEndPoint("first.example.org", 7000), InitialNodes: 2);

        settings.Write(PhysicalFileSystem.Instance, _data.Path);

        Assert.That(File.ReadAllText(StartupFile.PathIn(_data.Path)), Is.EqualTo(golden));
        Assert.That(StartupFile.TryRead(PhysicalFileSystem.Instance, _data.Path), Is.EqualTo(settings));
    }

    [Test]
    public void Standby_AnyBitFlippedInItsRoleOrSettings_DoesNotStart([Values("role.json", "startup.json")] string name)
    {
        new StartupFile(Stored, "rack-1", IsWitness: false, MinCopies: 3).Write(PhysicalFileSystem.Instance, _data.Path);
        File.Copy(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Following", "role-3.json"), Path.Combine(_data["cluster"], "role.json"));
        ServerOptions options = SettingTests.Read([("DataDirectory", _data.Path)]);
        string path = Path.Combine(_data["cluster"], name);
        byte[] intact = File.ReadAllBytes(path);
        StoredMembership.Apply(options, PhysicalFileSystem.Instance);

        foreach (int bit in TestSize.Sample(Enumerable.Range(0, intact.Length * 8)))
        {
            byte[] flipped = [.. intact];
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            File.WriteAllBytes(path, flipped);
            Assert.That(() => StoredMembership.Apply(options, PhysicalFileSystem.Instance), Throws.TypeOf<CorruptionException>(), $"bit {bit}");
        }
    }

    [Test]
    public void Member_WithoutFlags_UsesStoredSettings()
    {
        Store(("member", "2\n"), ("role.json", StandbyRole), ("startup.json", Golden));

        var expected = new ClusterOptions(Stored, Follow: null, Token: null) { IsMember = true, Zone = "rack-1", MinCopies = 3, InitialNodes = 1 };
        Assert.That(Start(), Is.EqualTo(expected));
    }

    [TestCase("First.example.org", "first.example.org", 0)]
    [TestCase("10.0.0.7:7000", "10.0.0.7", 7000)]
    [TestCase("fd00::7", "[fd00::7]", 0)]
    [TestCase("[fd00::7]:7000", "[fd00::7]", 7000)]
    public void AdvertiseAddress_IsKeptUntilTheListenAddressChanges(string text, string host, int port)
    {
        DnsEndPoint? address = Start(("Cluster:Init", "true"), ("Cluster:Advertise", text)).Advertise;
        Store(("member", "2\n"));
        new StartupFile(Stored, "", IsWitness: false, MinCopies: null, address).Write(PhysicalFileSystem.Instance, _data.Path);

        Assert.That(Start().Advertise, Is.EqualTo(new DnsEndPoint(host, port)));
        Assert.That(Start(("Cluster:Listen", "10.0.0.2:9202")).Advertise, Is.Null);
    }

    [Test]
    public void AdvertiseAddress_Unusable_IsRejected([Values("", "0.0.0.0", "::", "a:", "a:0", "a:443", "a:65535", "https://a", "a b")] string text) =>
        Assert.That(ClusterOptions.TryParseAdvertise(text, out _), Is.False);

    [Test]
    public void InterruptedJoin_StartsOnlyAsAJoin()
    {
        Store(("joining", "1 000102030405060708090a0b0c0d0e0f https://first:9202/\n"));

        Assert.That(new PendingJoin(PhysicalFileSystem.Instance, _data.Path).Seeds, Is.EqualTo([new Uri("https://first:9202")]));
        Assert.That(() => Start(), Throws.Exception.With.Message.Contains("has not finished joining"));
        Assert.That(() => Start(("Cluster:Init", "true")), Throws.Exception.With.Message.Contains("has not finished joining"));
        Assert.That(Start(("Cluster:Join", "first:9202")).IsMember);
    }

    [Test]
    public void Member_WithSomeFlags_FlagsTakePrecedence()
    {
        Store(("member", "2\n"), ("startup.json", Golden));

        ClusterOptions options = Start(("Cluster:Listen", "10.0.0.2:9202"), ("Cluster:MinCopies", "1"));

        Assert.That((options.IsMember, $"{options.Listen}", options.Zone, options.MinCopies), Is.EqualTo((true, "10.0.0.2:9202", "rack-1", (int?)1)));
    }

    [TestCase("Cluster:Init", "true")]
    [TestCase("Cluster:Join", "first:9202")]
    public void Member_RestartedWithInitOrJoin_KeepsStoredSettings(string key, string value)
    {
        Store(("startup.json", Golden));
        Assert.That($"{Start((key, value)).Listen}", Is.EqualTo("0.0.0.0:9202"), "It is not a member yet.");
        Store(("member", "2\n"));

        ClusterOptions options = Start((key, value));

        Assert.That((options.Listen, options.Zone, options.MinCopies), Is.EqualTo((Stored, "rack-1", (int?)3)));
        File.Delete(StartupFile.PathIn(_data.Path));
        Assert.That($"{Start((key, value)).Listen}", Is.EqualTo("0.0.0.0:9202"), "Release 0.2.0 stored no address.");
    }

    [Test]
    public void PrimaryWithStandby_WithoutFlags_UsesStoredListenAddress()
    {
        Store(("role.json", """{"version":1,"term":1,"followers":["https://second:9202/"]}"""));
        Assert.That(Start().Listen, Is.Null, "Release 0.2.0 stored no address.");
        Store(("startup.json", Golden));

        ClusterOptions options = Start();

        Assert.That((options.IsMember, options.Listen, options.Follow), Is.EqualTo((false, Stored, (Uri?)null)));
    }

    [Test]
    public void Standby_WithoutFlags_FollowsItsPrimary()
    {
        Store(("role.json", StandbyRole), ("startup.json", Golden));

        ClusterOptions options = Start();

        Assert.That((options.IsMember, options.Listen, options.Follow), Is.EqualTo((false, Stored, new Uri("https://first:9202"))));
    }

    [TestCase("member", "2\n")]
    [TestCase("role.json", StandbyRole)]
    public void DataDirectoryFrom020_RequiresClusterListen(string file, string text)
    {
        Store((file, text));

        Assert.That(() => Start(), Throws.TypeOf<SettingException>().With.Message.Contains("--cluster-listen"));
        Assert.That(Start(("Cluster:Listen", "10.0.0.1:9202")).IsMember, Is.EqualTo(file == "member"));
    }

    [TestCase("""{"version":2}""", "newer release")]
    [TestCase("""{"version":1,"listen":"10.0""", "startup.json is corrupt")]
    [TestCase("""{"version":1,"listen":"first"}""", "startup.json is corrupt")]
    public void Member_UnusableStartupFile_DoesNotStart(string text, string message)
    {
        Store(("member", "2\n"), ("startup.json", text));

        Assert.That(() => Start(), Throws.Exception.With.Message.Contains(message));
    }

    [Test]
    public void Member_WithFollow_DoesNotStart()
    {
        Store(("member", "2\n"));

        Assert.That(
            () => Start(("Cluster:Listen", "10.0.0.1:9202"), ("Follow", "first:9202")),
            Throws.TypeOf<SettingException>().With.Message.Contains("without --follow"));
    }

    [TestCase("member", "2\n", "left")]
    [TestCase("role.json", """{"version":1,"term":2,"followers":[]}""", "tokens")]
    public void FormerMemberOrPrimaryWithoutStandby_WithoutFlags_RunsStandalone(string file, string text, string other)
    {
        Store((file, text), (other, ""), ("startup.json", Golden));

        Assert.That(Start().Listen, Is.Null);
    }

    [Test]
    public void WaitingFounder_RestartedWithOtherFlags_KeepsWaitingUnlessTheNumberIsLowered()
    {
        Store(("member", "1\n"));
        new StartupFile(Stored, "", IsWitness: false, MinCopies: null, InitialNodes: 2).Write(PhysicalFileSystem.Instance, _data.Path);

        Assert.That(Start().InitialNodes, Is.EqualTo(2));
        Assert.That(Start(("Cluster:Join", "second:9202")).InitialNodes, Is.EqualTo(2));
        Assert.That(Start(("Cluster:Init", "true")).InitialNodes, Is.EqualTo(2));
        Assert.That(Start(("Cluster:Init", "true"), ("Cluster:InitialNodes", "1")).InitialNodes, Is.EqualTo(1));
    }

    [Test]
    public void Founder_WithAnEmptyDirectory_WaitsForASecondNode() => Assert.That(Start(("Cluster:Init", "true")).InitialNodes, Is.EqualTo(2));

    [Test]
    public void ClusterOfOne_ThatHasServed_NeverWaitsAgain([Values] bool hasStartupFile)
    {
        Store(("member", "1\n"));
        Store(hasStartupFile ? [("startup.json", Golden)] : []);

        Assert.That(Start(("Cluster:Init", "true")).InitialNodes, Is.EqualTo(1));
        Assert.That(Start(("Cluster:Init", "true"), ("Cluster:InitialNodes", "2")).InitialNodes, Is.EqualTo(1));
    }

    private void Store(params (string Name, string Text)[] files) =>
        Array.ForEach(files, file => File.WriteAllText(Path.Combine(_data["cluster"], file.Name), file.Text));

    private ClusterOptions Start(params (string, string)[] flags)
    {
        ServerOptions options = SettingTests.Read([("DataDirectory", _data.Path), .. flags]);
        Assert.That(StoredMembership.IsRelevant(options, PhysicalFileSystem.Instance));
        return StoredMembership.Apply(options, PhysicalFileSystem.Instance);
    }
}
