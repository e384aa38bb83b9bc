using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Security;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Security;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class IssuedTokensTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 12, 20, 12, 0, 0, TimeSpan.Zero));
    private readonly ClusterDirectory _directory = new(new InMemoryFileSystem(), "data");

    [Test]
    public void Redeem_BitFlippedInTheExpiry_IsRejected()
    {
        var disk = new InMemoryFileSystem();
        var tokens = new IssuedTokens(new ClusterDirectory(disk, "data"), _time);
        byte[] secret = tokens.Issue();
        byte[] bytes = disk.ReadAllBytes("data/cluster/tokens");
        bytes[bytes.AsSpan().IndexOf(" 2026"u8) + 4] ^= 1;
        disk.WriteAllBytes("data/cluster/tokens", bytes);
        _time.Advance(TimeSpan.FromDays(1));

        Assert.That(tokens.Redeem(secret), Is.Not.Null);
    }

    [Test]
    public void Redeem_TwiceAndAcrossRestarts_WorksOnce()
    {
        byte[] secret = new IssuedTokens(_directory, _time).Issue();

        Assert.That(new IssuedTokens(_directory, _time).Redeem(secret), Is.Null);
        Assert.That(new IssuedTokens(_directory, _time).Redeem(secret), Does.Contain("was already used"));
    }

    [Test]
    public void Redeem_AfterOneHour_ReportsExpiry()
    {
        var tokens = new IssuedTokens(_directory, _time);
        byte[] secret = tokens.Issue();
        _time.Advance(TimeSpan.FromHours(1));

        Assert.That(tokens.Redeem(secret), Does.Contain("expired at 2026-12-20 13:00:00 UTC"));
    }

    [Test]
    public void Redeem_SeveralTokens_AreIndependent()
    {
        var tokens = new IssuedTokens(_directory, _time);
        byte[][] secrets = [tokens.Issue(), tokens.Issue()];

        Assert.That(secrets.Select(secret => tokens.Redeem(secret)), Is.All.Null);
    }

    [Test]
    public void Redeem_GoldenFile_AcceptsAUsedTokenOnlyWithItsNonce()
    {
        const string nonce = "000102030405060708090a0b0c0d0e0f";
        string golden = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Security", "tokens-1"));
        _directory.Write("tokens", golden);
        var tokens = new IssuedTokens(_directory, _time);

        Assert.That(tokens.Redeem([.. "used"u8], nonce), Does.Contain("was already used"));
        Assert.That(tokens.Redeem([.. "repeatable"u8], "another"), Does.Contain("was already used"));
        Assert.That(tokens.Redeem([.. "repeatable"u8]), Does.Contain("was already used"));
        Assert.That(tokens.Redeem([.. "repeatable"u8], nonce), Is.Null);
        Assert.That(_directory.TryRead("tokens"), Is.EqualTo(golden), "written again");
        Assert.That(tokens.Redeem([.. "open"u8]), Is.Null);
    }

    [Test]
    public void Issue_TokenFile_ContainsNoSecret()
    {
        byte[] secret = new IssuedTokens(_directory, _time).Issue();

        Assert.That(_directory.TryRead("tokens"), Does.Not.Contain(Convert.ToHexStringLower(secret)));
    }
}
