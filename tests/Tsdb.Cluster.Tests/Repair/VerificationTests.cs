using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Repair;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Repair;

/// <summary>Data nodes are compared by content, and only a node that is clearly in the minority is resynced.</summary>
public sealed class VerificationTests
{
    private const long DayNs = 86_400 * Timestamps.NsPerSecond;

    private readonly List<RepairNode> _nodes = []; // the primary first; it also runs the comparison
    private FakeTimeProvider _time = null!;

    [SetUp]
    public async Task StartThree()
    {
        _time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        for (int i = 0; i < 3; i++)
        {
            _nodes.Add(await RepairNode.StartAsync(_time, _nodes.FirstOrDefault()));
            _nodes[i].StartRepair();
        }

        _nodes[0].Peers = [_nodes[1].Address, _nodes[2].Address];
    }

    [TearDown]
    public async Task Stop()
    {
        foreach (RepairNode node in _nodes)
        {
            await node.DisposeAsync();
        }

        _nodes.Clear();
    }

    [Test]
    public async Task SameSamples_AreConsistentUpToAMinuteAgo()
    {
        long nowNs = Timestamps.FromDateTimeOffset(_time.GetUtcNow());
        await Task.WhenAll(_nodes.Select(node => node.WriteAsync("a", nowNs - (61 * Timestamps.NsPerSecond), 1)));
        await _nodes[1].WriteAsync("a", nowNs, 1);

        VerifyReport report = await VerifyAsync();

        Assert.That((report.IsConsistent, report.ComparedDays.Count), Is.EqualTo((true, 2)));
        Assert.That(
            report.Members.Select(member => (member.Digest, member.SampleCount)), Has.All.EqualTo((Verification.DigestOf(_nodes[0].Database), 101L)));
    }

    [TestCase(3, 0, 0)]
    [TestCase(3, 2, 2)]
    [TestCase(2, 0, 1)]
    public async Task OneNodeDiffers_TheMinorityOrTheReplicaIsResynced(int count, int changed, int resynced)
    {
        await _nodes[changed].WriteAsync("a", DayNs, 1);
        string address = _nodes[resynced].Address.Authority;

        VerifyReport report = await VerifyAsync(count);

        ContentDifference difference = report.Differences.Single();
        Assert.That((difference.Day, difference.Shards.Count, difference.Minority.Single()), Is.EqualTo((new DateOnly(1970, 1, 2), 1, address)));
        Assert.That((report.IsConsistent, report.Resyncing), Is.EqualTo((false, address)));
        Assert.That(_nodes.Where(node => !node.Resyncs.IsEmpty), Is.EqualTo(new[] { _nodes[resynced] }));
    }

    [Test]
    public async Task SchemaOfAReplicaDiffers_IsReportedAndResynced()
    {
        _nodes.ForEach(node => node.Database.Tenant.Schema.Register("db", "m", "f", FieldType.Text));
        _nodes[2].Database.Tenant.Schema.Register("db", "m", "f", FieldType.Bool);

        VerifyReport report = await VerifyAsync();

        Assert.That((report.IsConsistent, report.SchemaDifferences.Single()), Is.EqualTo((false, _nodes[2].Address.Authority)));
        Assert.That(report.Resyncing, Is.EqualTo(_nodes[2].Address.Authority));
    }

    [Test]
    public async Task TwoNodesDiffer_NoneIsResynced([Values("a", "b")] string otherHost)
    {
        await _nodes[1].WriteAsync("a", DayNs, 1);
        await _nodes[2].WriteAsync(otherHost, DayNs, 2);

        VerifyReport report = await VerifyAsync();

        Assert.That(report.RepairError, Does.StartWith("More than one node differs"));
        Assert.That(_nodes.SelectMany(node => node.Resyncs), Is.Empty);
    }

    [Test]
    public async Task OneNodeIsUnavailable_FailsWithoutResync()
    {
        await _nodes[1].WriteAsync("a", DayNs, 1);
        await _nodes[2].Repair.DisposeAsync();

        VerifyReport report = await VerifyAsync();

        Assert.That(report.Members[2].Error, Does.Contain("not open"));
        Assert.That(report.RepairError, Does.StartWith("Not every data node was compared"));
        Assert.That(_nodes.SelectMany(node => node.Resyncs), Is.Empty);
    }

    [Test]
    public async Task WritesInFlight_AreNotReported_AndDoNotHideOtherDifferences()
    {
        int pass = 0;
        await _nodes[2].WriteAsync("lost", DayNs, 1);
        await _nodes[0].WriteAsync("busy", DayNs, 0);
        _nodes[0].Replicated = () => _nodes[0].WriteAsync("busy", DayNs, ++pass); // the primary is ahead in every pass

        VerifyReport report = await VerifyAsync();

        Assert.That(report.Differences.Single().Minority, Is.EqualTo(new[] { _nodes[2].Address.Authority }));
        Assert.That(report.ChangingDays, Is.EqualTo(new[] { new DateOnly(1970, 1, 2) }));
    }

    [Test]
    public async Task DayContainingRetentionBoundary_IsSkipped()
    {
        await _nodes[1].WriteAsync("a", 1000 * Timestamps.NsPerSecond, 1);
        _nodes[2].Database.Tenant.Retention = _time.GetUtcNow() - DateTimeOffset.UnixEpoch.AddMinutes(1);

        VerifyReport report = await VerifyAsync();

        Assert.That((report.IsConsistent, report.RetentionDays.Single()), Is.EqualTo((true, new DateOnly(1970, 1, 1))));
    }

    private async Task<VerifyReport> VerifyAsync(int count = 3)
    {
        Task<VerifyReport> report = _nodes[0].Repair.VerifyAsync(
            _nodes.Take(count).Select((node, i) => new DataNode(node.Address, IsLocal: i == 0, IsPrimary: i == 0, IsInSync: true)),
            () => [.. _nodes.Select(node => node.Address)],
            repair: true,
            CancellationToken.None);
        await Eventually.HoldsAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(1));
                return Task.FromResult(report.IsCompleted);
            },
            Eventually.MaxWait,
            () => "The verification did not complete.");
        return await report;
    }
}
