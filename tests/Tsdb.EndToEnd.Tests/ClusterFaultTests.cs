using System.Globalization;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// Injects faults into some or all nodes of a 3-node cluster under load, and compares the cluster with an external ledger of acknowledged writes.
/// </summary>
/// <remarks>
/// By default, each fault of the short form hits the primary once. TSDB_CLUSTER_FAULTS sets a number of faults, cycling through all kinds, and needs an
/// otherwise idle machine: the test then also checks client wait times, and that no unaffected server failed a request. TSDB_CLUSTER_FAULT_KINDS selects kinds.
/// </remarks>
[Platform("Linux")]
[NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
public sealed class ClusterFaultTests
{
    private static readonly int[] All = [1, 2, 3];
    private static readonly string? Asked = Environment.GetEnvironmentVariable("TSDB_CLUSTER_FAULTS");

    // In the short form, all servers are killed for the WAL fault.
    private static readonly ClusterFault[] ShortForm =
        [ClusterFault.Stop, ClusterFault.Cut, ClusterFault.FullDisk, ClusterFault.WalFlip, ClusterFault.CorruptBlock];
    private static readonly ClusterFault[] OfflineFaults =
        [ClusterFault.WalFlip, ClusterFault.WalTailFlip, ClusterFault.CorruptBlock, ClusterFault.Revert, ClusterFault.Wipe];

    private readonly List<ClusterIncident> _incidents = [];
    private readonly ClusterLedger _ledger = new();
    private readonly Random _random = new();
    private ClusterBed _bed = null!;
    private ClusterClients _clients = null!;
    private ClusterReaders _readers = null!;

    [Test]
    public async Task AnyFault_NothingAcknowledgedIsLost_AndWritesGoOn()
    {
        using PrivateNetwork? network = PrivateNetwork.TryCreate(ClusterFaultInjector.CloneNumber, out string noNetwork);
        await using ClusterBed bed = _bed = new ClusterBed(network);
        bed.MountDisks(All);
        (ClusterFault Fault, string Missing)[] selected = [.. SelectKinds().Select(fault => (fault, FindMissing(fault, network, noNetwork)))];
        ClusterFault[] kinds = [.. selected.Where(kind => kind.Missing.Length == 0).Select(kind => kind.Fault)];
        await bed.StartAsync(All, "--storage-wal-segment-bytes", "1MiB"); // so that a full disk is detected quickly
        var cold = new ColdBlock(bed);
        await cold.WriteAsync(_random);
        await bed.WaitUntilInSyncAsync();
        _clients = new ClusterClients(bed, _ledger);
        _readers = new ClusterReaders(bed, _ledger);
        var injector = new ClusterFaultInjector(bed, network, _clients, cold, _random) { HasBriefFaults = Asked is not null };
        using var stop = new CancellationTokenSource();
        Task load = Task.WhenAll(_clients.RunAsync(stop.Token), _readers.RunAsync(stop.Token));
        try
        {
            int count = Asked is null || kinds.Length == 0 ? kinds.Length : int.Parse(Asked, CultureInfo.InvariantCulture);
            for (int i = 0; i < count; i++)
            {
                await RunAsync(injector, Plan(kinds[i % kinds.Length], await bed.FindPrimaryAsync()));
            }
        }
        finally
        {
            await stop.CancelAsync();
            Report();
        }

        await load;
        await CompareAsync(isOver: true);
        await Task.WhenAll(All.Select(cold.ReadUntilCompleteAsync));
        Assert.That(await bed.AdminAsync(1, "cluster/verify"), Does.Contain("\"isConsistent\":true"), bed.Describe);
        Assert.That(_readers.Violations, Is.Empty, bed.Describe);
        if (Asked is not null)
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
        null or "" => Asked is null ? ShortForm : Enum.GetValues<ClusterFault>(),
        "storage" => [ClusterFault.FullDisk, ClusterFault.MovedDirectory, ClusterFault.Clone, .. OfflineFaults],
        string names => [.. names.Split(',').Select(name => Enum.Parse<ClusterFault>(name, ignoreCase: true))],
    };

    // Returns the missing prerequisite of a fault, or an empty string if the fault can be injected.
    private string FindMissing(ClusterFault fault, PrivateNetwork? network, string noNetwork) => fault switch
    {
        ClusterFault.Cut or ClusterFault.Mute or ClusterFault.Deaf => noNetwork,
        ClusterFault.Delay or ClusterFault.Loss => network?.WhyNoWeather ?? noNetwork,
        ClusterFault.FullDisk when _bed.Disks.Count < All.Length => "no permission to mount a file system",
        _ => "",
    };

    // The primary is the first victim in two of three faults. One in four storage faults has a second victim, and one server always stays intact.
    private ClusterIncident Plan(ClusterFault fault, int primary)
    {
        if (fault == ClusterFault.KillAll)
        {
            return new(fault, All, primary, KillsAll: true);
        }

        if (Asked is null)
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
        _clients.BeginTrouble(affected);
        await injector.RunAsync(incident);
        await _clients.WaitForWritesAsync();
        await CompareAsync(isOver: false);
        _clients.EndTrouble(affected);
        (incident.Pause, incident.LongestResponse) = (_clients.LongestPause, _clients.Longest);
        _incidents.Add(incident);
        incident.StrayPaths.ForEach(path => Log($"created while the data directory was away: {path}"));
        Log($"writes paused {Seconds([incident.Pause])}; so far {_clients.Errors.Count} errors, {_readers.Violations.Count} incomplete responses");
    }

    // First waits until all 3 nodes are in sync, so that the cluster can tolerate the next fault.
    private async Task CompareAsync(bool isOver)
    {
        await _bed.WaitUntilInSyncAsync();
        foreach ((int number, ServerProcess server) in _bed.Servers)
        {
            string wrong = "";
            await Eventually.HoldsAsync(
                async () => (wrong = await FindWrongAsync(server, isOver)).Length == 0,
                TimeSpan.FromMinutes(1),
                () => $"Server {number} {wrong}.\n{_bed.Describe()}");
        }
    }

    private async Task<string> FindWrongAsync(ServerProcess server, bool isOver)
    {
        try
        {
            return await _ledger.CompareAsync(server, isOver);
        }
        catch (HttpRequestException failure)
        {
            return $"does not respond: {failure.Message}"; // during a full resync
        }
    }

    private void Report()
    {
        foreach (IGrouping<string, ClusterIncident> kind in _incidents.GroupBy(one => $"{one.Fault}, {one.Scope}").OrderBy(kind => kind.Key))
        {
            TestContext.Out.WriteLine($"{kind.Key}, {kind.Count()} times: writes paused {Seconds(kind.Select(one => one.Pause))}");
        }

        TestContext.Out.WriteLine($"Corrupt blocks were repaired {Seconds(_incidents.SelectMany(one => one.Repairs))} after their first read");
        TestContext.Out.WriteLine($"{_ledger.SampleCount} samples and {_ledger.DeletionCount} deletions acknowledged, {_clients.Errors.Count} errors");
        TestContext.Out.WriteLine($"{_readers.Checks} reads, {_readers.Violations.Count} incomplete without a warning");
        TestContext.Out.WriteLine(string.Join('\n', _clients.Errors.Concat(_readers.Violations)));
    }

    private void CheckLongForm()
    {
        TestContext.Out.WriteLine(_bed.Describe());
        Assert.Multiple(() =>
        {
            Assert.That(_ledger.DeletionCount, Is.Positive);
            Assert.That(_clients.Errors, Is.Empty, "errors from unaffected servers");
            Assert.That(_incidents.SelectMany(one => one.StrayPaths), Is.Empty, "created while the data directory was away");
            Assert.That(ShareWithin(ClusterFault.Kill, 4, one => one.LongestResponse), Is.GreaterThanOrEqualTo(0.99), "kills");
            Assert.That(ShareWithin(ClusterFault.Cut, 8, one => one.LongestResponse), Is.GreaterThanOrEqualTo(0.99), "cuts");
            Assert.That(ShareWithin(ClusterFault.FullDisk, 10, one => one.Pause), Is.EqualTo(1), "full disks");
            Assert.That(ShareWithin(ClusterFault.MovedDirectory, 10, one => one.Pause), Is.EqualTo(1), "moved directories");
            Assert.That(_incidents.SelectMany(one => one.Repairs), Is.All.LessThanOrEqualTo(TimeSpan.FromSeconds(30)), "block repairs");
        });
    }

    private double ShareWithin(ClusterFault kind, int seconds, Func<ClusterIncident, TimeSpan> time) =>
        _incidents.Where(one => one.Fault == kind && one.LeavesQuorum).Select(one => time(one).TotalSeconds <= seconds ? 1.0 : 0.0).DefaultIfEmpty(1).Average();

    private static string Seconds(IEnumerable<TimeSpan> times) =>
        $"{string.Join(' ', times.Order().Select(time => time.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture)).DefaultIfEmpty("-"))} s";

    private static void Log(string text) =>
        TestContext.Progress.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{TimeProvider.System.GetUtcNow():HH:mm:ss.f} {text}"));
}
