using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Membership;

/// <summary>Two members with real Raft logs, sockets and disks.</summary>
public sealed class WayOutTests
{
    private const long BulkWalBytes = 6_500_000; // at least, on each member

    private readonly List<TestMember> _members = [];
    private TemporaryDirectory _directory = null!;
    private SmallDisk? _disk;
    private int[] _ports = [];
    private string _lastRejection = "";

    [SetUp]
    public void Prepare() => (_directory, _disk, _ports) = (new TemporaryDirectory(), null, NewPorts());

    [TearDown]
    public async Task CleanUp()
    {
        await StopAsync();
        _disk?.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Recover_BothAddressesChanged_StartsALogThatSurvivesARestart()
    {
        await FormAsync();
        await StopAsync();
        _ports = NewPorts();
        await StartBothAsync();

        Assert.That((await _members[0].Member.RecoverAsync(acceptsLoss: true, CancellationToken.None)).Removed, Is.Empty);

        await AtPrimaryAsync(primary => primary.WriteAsync("m", 2));
        await StopAsync();
        await StartBothAsync();
        await AtPrimaryAsync(primary => primary.WriteAsync("m", 3));
        await AssertSamplesAsync(1, 2, 3);
        Assert.That(_members.Select(one => one.Member.Voter!.Committed.Generation), Has.All.EqualTo(1));
    }

    [Test]
    public async Task AllDisksFull_MembersRestartAndAcceptDeletionsButNoSamples()
    {
        _disk = SmallDisk.TryMount(_directory["disk"], mebibytes: 256) ?? throw new IgnoreException("Needs the permission to mount a tmpfs.");
        await FormAsync();
        await StopAsync();
        _disk.Fill();

        await StartBothAsync();
        await AssertSamplesAsync(1);
        await AtPrimaryAsync(primary => primary.Database!.DeleteAsync("m"));
        await _members[0].Member.Commands.SetAsync([new("Storage:Retention", ["1d"])], [], CancellationToken.None);

        await AssertSamplesAsync();
        await AtPrimaryAsync(async primary =>
        {
            UnavailableException rejection = (await Assert.CatchAsync<UnavailableException>(() => primary.WriteAsync("m", 2)))!;
            Assert.That(rejection.IsFailover ? throw rejection : rejection.Message, Does.Contain("is full"));
        });
        _disk.Free();
        await AtPrimaryAsync(primary => primary.WriteAsync("m", 3));
        await AssertSamplesAsync(3);
    }

    [Test]
    public async Task AllDisksFull_WalOfFlushedOrDeletedSamples_IsFreed([Values] bool isFlushed)
    {
        _disk = SmallDisk.TryMount(_directory["disk"], mebibytes: 64) ?? throw new IgnoreException("Needs the permission to mount a tmpfs.");
        await FormAsync();
        await WriteBulkAsync();
        foreach (TestMember one in _members.Where(_ => isFlushed))
        {
            _ = one.Database!.Storage.Log.Hold(from: null); // as for a replica that is behind
            await one.Database.Storage.FlushAsync(CancellationToken.None);
        }

        await StopAsync(); // frees the preallocated space
        Assert.That(Math.Min(WalBytes(0), WalBytes(1)), Is.GreaterThan(BulkWalBytes), "There must be WAL to free.");
        _disk.Fill();
        await StartBothAsync();

        await (isFlushed ? Task.CompletedTask : AtPrimaryAsync(primary => primary.Database!.DeleteAsync("bulk")));

        await AtPrimaryAsync(primary => primary.WriteAsync("m", 2));
        await AssertSamplesAsync(1, 2);
    }

    [Test]
    public async Task AllDisksFull_NewPrimaryHasAcknowledgedNoWrite_FreesTheWalFromBeforeItsTerm()
    {
        // So large that it still counts as full without the WAL, and no further failover occurs.
        _disk = SmallDisk.TryMount(_directory["disk"], mebibytes: 256) ?? throw new IgnoreException("Needs the permission to mount a tmpfs.");
        await FormAsync();
        await WriteBulkAsync();
        await _members[0].Member.Commands.ChangeAsync(address: null, leaves: false, CancellationToken.None);
        await Eventually.HoldsAsync(() => Task.FromResult(_members[1].AcceptsWrites), Eventually.MaxWait, () => "The drained member is still the primary.");
        await Task.WhenAll(_members.Select(one => one.Database!.Storage.CompactAsync(CancellationToken.None)));
        Assert.That(WalBytes(1), Is.GreaterThan(BulkWalBytes), "There must be WAL to free.");

        _disk.Fill();
        await Eventually.HoldsAsync(() => Task.FromResult(WalBytes(1) < 1_000_000), Eventually.MaxWait, () => $"The primary retains {WalBytes(1)} bytes.");
    }

    private static int[] NewPorts() => [PeerProcess.FreePortPair(), PeerProcess.FreePortPair()];

    private Task<TestMember> StartAsync(int index, string? token = null) => TestMember.StartAsync(
        Path.Combine(_directory["disk"], $"{index}"), _ports[index], NullLoggerFactory.Instance,
        index == 0 ? null : new Uri($"https://127.0.0.1:{_ports[0]}"), token, minCopies: 2);

    private async Task FormAsync()
    {
        _members.Add(await StartAsync(0));
        _members.Add(await StartAsync(1, _members[0].Node.CreateToken()));
        await AtPrimaryAsync(primary => primary.WriteAsync("m", 1));
    }

    private async Task WriteBulkAsync()
    {
        var random = new Random(1);
        for (int series = 0; series < 10; series++)
        {
            (SampleBatch batch, LabelSet labels) = (new(), LabelSet.OfMetric("bulk", ("i", $"{series}")));
            Enumerable.Range(0, 100_000).ToList().ForEach(i => batch.Add(labels, i, random.NextDouble()));
            await AtPrimaryAsync(async primary => await primary.Database!.WriteAsync(batch));
        }
    }

    private long WalBytes(int index) =>
        new DirectoryInfo(Path.Combine(_directory["disk"], $"{index}", "wal")).GetFiles("*.log", SearchOption.AllDirectories)
            .Sum(segment => segment.Exists ? segment.Length : 0); // the member may just have deleted it

    private async Task StartBothAsync() => _members.AddRange(await Task.WhenAll(StartAsync(0), StartAsync(1)));

    private async Task StopAsync()
    {
        await Task.WhenAll(_members.Select(one => one.DisposeAsync().AsTask()));
        _members.Clear();
    }

    private async Task AssertSamplesAsync(params double[] values) =>
        Assert.That(await Task.WhenAll(_members.Select(one => one.ReadAsync("m"))), Has.All.EqualTo(values));

    // Retries, as a client does after a 503.
    private Task AtPrimaryAsync(Func<TestMember, Task> change) => Eventually.HoldsAsync(
        async () =>
        {
            try
            {
                await change(_members.Find(one => one.AcceptsWrites) ?? _members[0]);
                return true;
            }
            catch (UnavailableException rejection)
            {
                _lastRejection = rejection.Message;
                return false;
            }
        },
        Eventually.MaxWait,
        () => $"No member accepts the change. {_lastRejection} {string.Join(' ', _members.Select(one => one.Member.NotReadyReason))}");
}
