using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Embedded;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>A simulated machine: a disk and a server without the client API. The server can crash before any mutating file system call.</summary>
#pragma warning disable CA1001 // the task that runs the server disposes of it
internal sealed class SimulatedServer
#pragma warning restore CA1001
{
    /// <summary>The data directory of every server.</summary>
    public const string DataPath = "/data";

    private readonly SimulatedCluster _cluster;
    private readonly int _number;
    private readonly bool _isClone;
    private volatile Port _port;
    private volatile RunningServer? _running;
    private int _isOn;           // only the first of two concurrent crashes takes effect
    private volatile bool _isOff = true; // set once the post-crash disk state is available

    /// <summary>Creates a machine with a cluster identity, without starting its server.</summary>
    public SimulatedServer(SimulatedCluster cluster, int number, ClusterAuthority authority)
    {
        _cluster = cluster;
        _number = number;
        Address = $"127.0.0.{number}:1000"; // never used for a real connection
        Group = cluster.IsSharded && number > ShardGroup.MaxMembers ? $"{1 + ((number - 1) / ShardGroup.MaxMembers)}" : null;
        DateTimeOffset now = cluster.Time.GetUtcNow();
        using ECDsa key = Certificates.CreateKey();
        using X509Certificate2 certificate = authority.Sign(Certificates.Request(NodeId.Create().ToString(), key), now);
        NodeIdentity.Store(
            new ClusterDirectory(Disk, DataPath),
            ClusterAuthority.FromPem(authority.ToPem()),
            Certificates.WithKey(certificate, key),
            cluster.Time,
            NullLogger.Instance).Dispose();
        _port = cluster.Network.Open(Address);
        _port.Kill(isPowerLoss: false);
        Log = cluster.Log.CreateFactory(Address);
    }

    /// <summary>Creates a clone with a copy of another server's disk.</summary>
    public SimulatedServer(SimulatedServer original, string address)
    {
        (_cluster, _number, Address, _isClone) = (original._cluster, original._number, address, true);
        Disk = original.Disk.Crash(CrashSurvivors.Everything);
        _port = _cluster.Network.Open(Address);
        _port.Kill(isPowerLoss: false);
        Log = _cluster.Log.CreateFactory(Address);
    }

    /// <summary>The address, which may be changed while the server is down.</summary>
    public string Address { get; set; }

    public string Zone { get; set; } = "";

    /// <summary>The release that it reports from its next start on, which limits the cluster's format.</summary>
    public string Version { get; set; } = "1.2.3";

    /// <summary>The shard group that it joins; null for the first.</summary>
    public string? Group { get; set; }

    /// <summary>True to start without a seed once it has a member number, as in the Helm chart.</summary>
    public bool DropsJoinFlag { get; set; }

    public int InitialNodes { get; set; } = 1;

    /// <summary>True if its last start ended because it was removed from the cluster.</summary>
    public bool HasExitedAsRemoved { get; private set; }

    /// <summary>True unless it is starting or running.</summary>
    public bool IsOff => _isOff;

    /// <summary>The disk, which may be replaced while the server is down.</summary>
    public InMemoryFileSystem Disk { get; set; } = new();

    /// <summary>The running server; null while it is down or starting.</summary>
    public RunningServer? Running => _running is { Port.IsDead: false } running ? running : null;

    public ILoggerFactory Log { get; }

    /// <summary>Completes when all processes started on this machine have released their resources.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    private TimeProvider Time =>
        field ??= new SkewedTime(_cluster.Time, TimeSpan.FromSeconds(_cluster.HasSkewedClocks ? new Random(_cluster.Seed * _number).Next(-7200, 7200) : 0));

    /// <summary>Starts the server unless it is running.</summary>
    public void Start()
    {
        if (_isOff)
        {
            (_isOff, HasExitedAsRemoved) = (false, false);
            Port port = _port = _cluster.Network.Open(Address);
            port.Time = Time;
            InMemoryFileSystem disk = Disk;
            _isOn = 1;
            Ended = Task.WhenAll(Ended, Task.Run(() => RunAsync(port, disk)));
        }
    }

    /// <summary>Schedules a crash before a mutating file system call.</summary>
    /// <param name="calls">The number of the call, counted from now; 1 is the next.</param>
    /// <param name="survivors">What remains on disk. Everything simulates a process crash; any other value simulates a power loss.</param>
    /// <param name="seed">Seeds the choice of surviving data.</param>
    public void CrashBefore(int calls, CrashSurvivors survivors, int seed) => Disk.BeforeCall = (_, _) =>
    {
        if (Interlocked.Decrement(ref calls) == 0)
        {
            Crash(survivors, seed);
        }
    };

    /// <summary>Crashes the server immediately if it is running.</summary>
    public void Crash(CrashSurvivors survivors, int seed)
    {
        if (Interlocked.Exchange(ref _isOn, 0) == 1)
        {
            _port.Kill(isPowerLoss: survivors != CrashSurvivors.Everything);
            Disk.BeforeCall = null;
            Disk = Disk.Crash(survivors, seed);
            _isOff = true;
        }
    }

    private async Task RunAsync(Port port, InMemoryFileSystem disk)
    {
        try
        {
            await ServeAsync(port, disk);
        }
        catch (ClusterException rejection) when (_isClone && rejection.Message.Contains("clone", StringComparison.Ordinal))
        {
            _cluster.Log.Add($"{Address} is rejected");
        }
        catch (ClusterException rejection) when (rejection.Message == Removal.Reason)
        {
            HasExitedAsRemoved = true;
        }
        catch (Exception failure)
        {
            // Ignore failures in the remaining tasks of a killed process.
            if (!port.IsDead)
            {
                _cluster.Fail(new InvalidOperationException($"The server at {Address} exited unexpectedly: {failure.Message}", failure));
            }
        }
    }

    private async Task ServeAsync(Port port, InMemoryFileSystem disk)
    {
        Uri? join = _number == 1 || (DropsJoinFlag && disk.FileExists($"{DataPath}/cluster/member")) ? null : new Uri($"https://{_cluster.Servers[0].Address}");
        var endpoint = new IPEndPoint(IPAddress.Loopback, 0);
        var options = new ClusterOptions { DataDirectory = DataPath, Listen = endpoint, Follow = join, Version = Version, Network = port };
        ClusterNode node = await ClusterNode.OpenAsync(options, disk, Time, Log);
        var member = new ClusterMember(
            node,
            new MemberOptions
            {
                DataDirectory = DataPath,
                Join = join,
                Group = Group,
                Zone = Zone,
                InitialNodes = InitialNodes,
                Settings = [new("Simulated", ["true"])],
                StartupSettings = new HashSet<string> { "Simulated" },
                Version = Version,
                Random = new Random(_cluster.Seed + _number),
                StartVoter = (options, latest, files, _) => Task.FromResult(_cluster.Raft.Start(options, latest, files)),
            },
            disk,
            Time,
            Log);
        RunningServer? running = null;
        try
        {
            await node.StartAsync();
            TimeSeriesDatabase? database = null;
            if (await member.PrepareAsync(port.Ended))
            {
                database = await OpenAsync(disk);
                member.Start(database);
            }

            running = _running = new RunningServer(port, member, database);
            await Task.WhenAny(member.WhenRestartNeeded, Task.Delay(Timeout.Infinite, port.Ended));
        }
        finally
        {
            _running = _running == running ? null : _running;
            port.Close();
            await member.DisposeAsync();
            await (running?.DisposeAsync() ?? ValueTask.CompletedTask);
            await node.DisposeAsync();
        }

        if (!port.IsDead)
        {
            await ServeAsync(port, disk); // like the real server, reopen the data directory for a full resync
        }
    }

    private Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem disk) => TimeSeriesDatabase.OpenAsync(DataPath, new TimeSeriesDatabaseOptions
    {
        FileSystem = disk,
        MaintainOnClose = false,
        TimeProvider = Time,
        RandomSeed = _cluster.Seed,
        LoggerFactory = Log,
        Storage = _cluster.Storage with { ShardCount = 1 + (_number % 3), MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20 },
    });
}
