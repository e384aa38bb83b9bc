using System.Globalization;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// Injects faults into some or all nodes of a 3-node cluster under load, and compares the cluster with an external ledger of acknowledged writes.
/// </summary>
/// <remarks>
/// By default, each fault of the short form hits the primary once. The long form cycles through all kinds, for TSDB_CLUSTER_FAULTS faults, and needs an
/// otherwise idle machine: the test then also checks client wait times, and that no unaffected server failed a request. TSDB_CLUSTER_FAULT_KINDS selects kinds.
/// </remarks>
[Platform("Linux")]
[NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
public sealed class ClusterFaultTests
{
    private static readonly int[] All = [1, 2, 3];

    // In the short form, all servers are killed for the WAL fault.
    private static readonly ClusterFault[] ShortForm =
        [ClusterFault.Stop, ClusterFault.Cut, ClusterFault.FullDisk, ClusterFault.WalFlip, ClusterFault.CorruptBlock];
    private static readonly ClusterFault[] OfflineFaults =
        [ClusterFault.WalFlip, ClusterFault.WalTailFlip, ClusterFault.CorruptBlock, ClusterFault.Revert, ClusterFault.Wipe];

    private readonly List<ClusterIncident> _incidents = [];
    private readonly ClusterLedger _ledger = new();
    private readonly Random _random = new(TestSize.Seed);
    private ClusterHarness _cluster = null!;
    private ClusterClients _clients = null!;
    private ClusterReaders _readers = null!;

    [Test]
    public async Task AnyFault_UnderLoad_LosesNoAcknowledgedWriteAndWritesResume()
    {
        using PrivateNetwork? network = PrivateNetwork.TryCreate(ClusterFaultInjector.CloneNumber, out string networkError);
        await using ClusterHarness cluster = _cluster = new ClusterHarness(network);
        cluster.MountDisks(All);
        (ClusterFault Fault, string Missing)[] selected = [.. SelectKinds().Select(fault => (fault, FindMissing(fault, network, networkError)))];
        ClusterFault[] kinds = [.. selected.Where(kind => kind.Missing.Length == 0).Select(kind => kind.Fault)];
        await cluster.StartAsync(All, "--storage-wal-segment-bytes", "1MiB"); // so that a full disk is detected quickly
        var cold = new ColdBlock(cluster);
        await cold.WriteAsync(_random);
        await cluster.WaitUntilInSyncAsync();
        _clients = new ClusterClients(cluster, _ledger);
        _readers = new ClusterReaders(cluster, _ledger);
        var injector = new ClusterFaultInjector(cluster, network, _clients, cold, _random) { HasBriefFaults = TestSize.IsLong };
        using var stop = new CancellationTokenSource();
        Task load = Task.WhenAll(_clients.RunAsync(stop.Token), _readers.RunAsync(stop.Token));
        try
        {
            int count = kinds.Length == 0 ? 0 : TestSize.Of(quick: kinds.Length, full: 40, "TSDB_CLUSTER_FAULTS");
            for (int i = 0; i < count; i++)
            {
                await RunAsync(injector, Plan(kinds[i % kinds.Length], await cluster.FindPrimaryAsync()));
            }
        }
        finally
        {
            await stop.CancelAsync();
            Report();
        }

        await load;
        await CompareAsync(isFinal: true);
        await Task.WhenAll(All.Select(cold.ReadUntilCompleteAsync));
        Assert.That(await cluster.AdminAsync(1, "cluster/verify"), Does.Contain("\"isConsistent\":true"), cluster.Describe);
        Assert.That(_readers.Violations, Is.Empty, cluster.Describe);
        if (TestSize.IsLong)
        {
            CheckLongForm();
        }

        if (selected.Where(kind => kind.Missing.Length > 0).ToArray() is [_, ..] untested)
        {
            throw new IgnoreException($"The other faults passed, but these were not tested: {string.Join(", ", untested)}.");
        }
    }

    private static ClusterFault[] SelectKinds() => Environment.GetEnvironmentVariable("TSDB_CLUSTER_FAULT_KINDS") switch
    {
        null or "" => TestSize.IsLong ? Enum.GetValues<ClusterFault>() : ShortForm,
        "storage" => [ClusterFault.FullDisk, ClusterFault.MovedDirectory, ClusterFault.Clone, .. OfflineFaults],
        string names => [.. names.Split(',').Select(name => Enum.Parse<ClusterFault>(name, ignoreCase: true))],
    };

    // Returns the missing prerequisite of a fault, or an empty string if the fault can be injected.
    private string FindMissing(ClusterFault fault, PrivateNetwork? network, string networkError) => fault switch
    {
        ClusterFault.Cut or ClusterFault.Mute or ClusterFault.Deaf => networkError,
        ClusterFault.Delay or ClusterFault.Loss => network?.NetemError ?? networkError,
        ClusterFault.FullDisk when _cluster.Disks.Count < All.Length => "no permission to mount a file system",
        _ => "",
    };

    // The primary is the first victim in two of three faults. One in four storage faults has a second victim, and one server always stays intact.
    private ClusterIncident Plan(ClusterFault fault, int primary)
    {
        if (fault == ClusterFault.KillAll)
        {
            return new(fault, All, primary, KillsAll: true);
        }

        if (!TestSize.IsLong)
        {
            return new(fault, [primary], primary, KillsAll: fault == ClusterFault.WalFlip);
        }

        bool isOffline = OfflineFaults.Contains(fault);
        int first = _random.Next(2) == 0 ? primary : All[_random.Next(All.Length)];
        int second = All.Where(server => server != first).ElementAt(_random.Next(2));
        bool hasSecond = (isOffline || fault is ClusterFault.FullDisk or ClusterFault.MovedDirectory) && _random.Next(4) == 0;
        return new(fault, hasSecond ? [first, second] : [first], primary, KillsAll: isOffline && _random.Next(4) == 0)
        {
            SecondFault = isOffline ? OfflineFaults[_random.Next(OfflineFaults.Length)] : fault,
        };
    }

    private async Task RunAsync(ClusterFaultInjector injector, ClusterIncident incident)
    {
        int[] affected = incident.Fault is ClusterFault.Delay or ClusterFault.Loss ? [] : incident.LeavesQuorum ? incident.Victims : All;
        Log($"{_incidents.Count + 1}: {incident}");
        _clients.BeginFault(affected);
        await injector.RunAsync(incident);
        await _clients.WaitForWritesAsync();
        await CompareAsync(isFinal: false);
        _clients.EndFault(affected);
        (incident.Pause, incident.LongestResponse) = (_clients.LongestPause, _clients.LongestResponse);
        _incidents.Add(incident);
        incident.StrayPaths.ForEach(path => Log($"created while the data directory was away: {path}"));
        Log($"writes paused {Seconds([incident.Pause])}; so far {_clients.Errors.Count} errors, {_readers.Violations.Count} incomplete responses");
    }

    // First waits until all 3 nodes are in sync, so that the cluster can tolerate the next fault.
    private async Task CompareAsync(bool isFinal)
    {
        await _cluster.WaitUntilInSyncAsync();
        foreach ((int number, ServerProcess server) in _cluster.Servers)
        {
            string mismatch = "";
            await Eventually.HoldsAsync(
                async () => (mismatch = await FindMismatchAsync(server, isFinal)).Length == 0,
                TimeSpan.FromMinutes(1),
                () => $"Server {number} {mismatch}.\n{_cluster.Describe()}");
        }
    }

    private async Task<string> FindMismatchAsync(ServerProcess server, bool isFinal)
    {
        try
        {
            return await _ledger.CompareAsync(server, isFinal);
        }
        catch (HttpRequestException failure)
        {
            return $"does not respond: {failure.Message}"; // during a full resync
        }
    }

    private void Report()
    {
        foreach (IGrouping<string, ClusterIncident> kind in _incidents.GroupBy(incident => $"{incident.Fault}, {incident.Scope}").OrderBy(kind => kind.Key))
        {
            TestContext.Out.WriteLine($"{kind.Key}, {kind.Count()} times: writes paused {Seconds(kind.Select(incident => incident.Pause))}");
        }

        TestContext.Out.WriteLine($"Corrupt blocks were repaired {Seconds(_incidents.SelectMany(incident => incident.Repairs))} after their first read");
        TestContext.Out.WriteLine($"{_ledger.SampleCount} samples and {_ledger.DeletionCount} deletions acknowledged, {_clients.Errors.Count} errors");
        TestContext.Out.WriteLine($"{_readers.Checks} reads, {_readers.Violations.Count} incomplete without a warning");
        TestContext.Out.WriteLine(string.Join('\n', _clients.Errors.Concat(_readers.Violations)));
    }

    private void CheckLongForm()
    {
        TestContext.Out.WriteLine(_cluster.Describe());
        Assert.Multiple(() =>
        {
            Assert.That(_ledger.DeletionCount, Is.Positive);
            Assert.That(_clients.Errors, Is.Empty, "errors from unaffected servers");
            Assert.That(_incidents.SelectMany(incident => incident.StrayPaths), Is.Empty, "created while the data directory was away");
            Assert.That(ShareWithin(ClusterFault.Kill, 4, incident => incident.LongestResponse), Is.GreaterThanOrEqualTo(0.99), "kills");
            Assert.That(ShareWithin(ClusterFault.Cut, 8, incident => incident.LongestResponse), Is.GreaterThanOrEqualTo(0.99), "cuts");
            Assert.That(ShareWithin(ClusterFault.FullDisk, 10, incident => incident.Pause), Is.EqualTo(1), "full disks");
            Assert.That(ShareWithin(ClusterFault.MovedDirectory, 10, incident => incident.Pause), Is.EqualTo(1), "moved directories");
            Assert.That(_incidents.SelectMany(incident => incident.Repairs), Is.All.LessThanOrEqualTo(TimeSpan.FromSeconds(30)), "block repairs");
        });
    }

    private double ShareWithin(ClusterFault kind, int seconds, Func<ClusterIncident, TimeSpan> time) =>
        _incidents.Where(incident => incident.Fault == kind && incident.LeavesQuorum).Select(incident => time(incident).TotalSeconds <= seconds ? 1.0 : 0.0)
            .DefaultIfEmpty(1).Average();

    private static string Seconds(IEnumerable<TimeSpan> times) =>
        $"{string.Join(' ', times.Order().Select(time => time.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture)).DefaultIfEmpty("-"))} s";

    private static void Log(string text) =>
        TestContext.Progress.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{TimeProvider.System.GetUtcNow():HH:mm:ss.f} {text}"));
}
