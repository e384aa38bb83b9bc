namespace Tsdb.Server.Tests.Endpoints.RemoteWrite;

/// <summary>The senders a and b scrape targets that have a replica or cluster label of their own.</summary>
[TestFixture(false)]
[TestFixture(true)]
public sealed class HaOwnLabelTests(bool isV2)
{
    private HaServer _ha = null!;

    [SetUp]
    public async Task StartAsync() => _ha = await new HaServer(isV2).StartAsync();

    [TearDown]
    public async Task StopAsync() => await _ha.DisposeAsync();

    [Test]
    public async Task OwnReplicaLabel_IsStoredAndNeverElected()
    {
        for (; _ha.Now <= 150; _ha.Now += 25)
        {
            await (_ha.Now == 50 ? _ha.StartAsync() : Task.CompletedTask);
            foreach (string sender in _ha.Now <= 75 ? ["a", "b"] : (string[])["b"])
            {
                Assert.That(await SendAsync("lag c x", "size c x", "lag c y", $"up c {sender}"), Is.EqualTo(204));
            }
        }

        Assert.That((await _ha.ReadAsync("up"), await _ha.ElectedAsync()), Is.EqualTo(("a0 a25 a50 a75 b125 b150", "c=b")));
        Assert.That(await _ha.ReadAsync("lag{replica='y'}"), Is.EqualTo("y0 y25 y50 y75 y100 y125 y150"));
        Assert.That(_ha.Log, Has.Exactly(2).Contains("replica=x have no stored twin"), "once per start");
    }

    [Test]
    public async Task OwnReplicaLabel_ArrivesFirst_IsReplacedByTheSender([Values("up", "load")] string metric)
    {
        await SendAsync("lag c x");
        for (; _ha.Now <= 20; _ha.Now += 10)
        {
            Assert.That(await SendAsync("lag c x", $"{metric} c a", "m c a"), Is.EqualTo(204));
        }

        Assert.That(await SendAsync("lag c x", $"{metric} c b", "m c b"), Is.EqualTo(204));
        Assert.That((await _ha.ReadAsync(), await _ha.ElectedAsync()), Is.EqualTo(("a0 a10 a20", "c=a")));
        Assert.That(await _ha.ReadAsync("lag{replica='x'}"), Does.EndWith("x10 x20 x30"));
    }

    [Test]
    public async Task OwnClusterLabel_NamesAnotherSite_BothKeepTheirSeries()
    {
        for (; _ha.Now <= 75; _ha.Now += 25)
        {
            Assert.That(await SendAsync("up c a", "health d a"), Is.EqualTo(_ha.Now is 25 or 50 ? 503 : 204));
            Assert.That(await SendAsync("up d p"), Is.EqualTo(204));
        }

        Assert.That((await _ha.ReadAsync("up{cluster='c'}"), await _ha.ReadAsync("up{cluster='d'}")), Is.EqualTo(("a0 a25 a50 a75", "p0 p25 p50 p75")));
        Assert.That(await _ha.ReadAsync("health{replica='a'}"), Is.EqualTo("a75"));
    }

    [Test]
    public async Task BothOwnLabels_LookLikeARelayedPair_Warns()
    {
        await SendAsync("up c a", "up c b", "lag d x", "lag d y");

        Assert.That(_ha.Log.Where(line => line.Contains("discarded wrongly", StringComparison.Ordinal)), Has.One.Contains("x and y of HA cluster d"));
    }

    [Test]
    public async Task NewPair_StartsWithDifferentTargets_WaitsForTheTwinInItsTenant()
    {
        await _ha.Server.PostFormAsync("/api/v1/admin/tenants", ("name", "other"));
        await SendAsync("n c a");
        foreach ((string metric, string sender, int status) in new[] { ("m", "a", 204), ("n", "b", 503), ("n", "a", 204), ("n", "b", 204) })
        {
            Assert.That((await _ha.WriteAsync([(metric, "c", sender, [0])], "other")).Status, Is.EqualTo(status));
        }

        Assert.That(_ha.Log, Has.None.Contains("twin"));
    }

    [Test]
    public async Task Standby_HasAnotherTarget_WarnsUnlessTheElectedFollows([Values] bool follows)
    {
        for (; _ha.Now <= 75; _ha.Now += 25)
        {
            await (follows && _ha.Now > 0 ? SendAsync("m c a", "extra c a") : SendAsync("m c a"));
            await SendAsync("m c b", "extra c b");
        }

        Assert.That(_ha.Log, Has.Exactly(follows ? 0 : 1).Match("discards series of replica b that have no stored twin, such as .*extra"));
    }

    // Each series is its metric, cluster and replica.
    private async Task<int> SendAsync(params string[] series) =>
        (await _ha.WriteAsync([.. series.Select(text => text.Split(' ')).Select(names => (names[0], names[1], names[2], new[] { _ha.Now }))])).Status;
}
