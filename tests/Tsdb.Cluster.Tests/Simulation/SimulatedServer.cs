using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Embedded;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>
/// A machine: its disk, and the server that runs on it, without its front for clients. The server can crash before any call that changes the disk.
/// </summary>
#pragma warning disable CA1001 // whoever runs the server disposes of it
internal sealed class SimulatedServer
#pragma warning restore CA1001
{
    /// <summary>The data directory of every server.</summary>
    public const string DataFolder = "/data";

    private readonly SimulatedCluster _cluster;
    private readonly int _number;
    private readonly bool _isClone;
    private volatile Port _port;
    private volatile RunningServer? _running;
    private int _isOn;           // of two crashes at once the first counts
    private volatile bool _isOff = true; // once what is left on disk is known

    /// <summary>Makes the machine, whose server belongs to the cluster and does not run yet.</summary>
    public SimulatedServer(SimulatedCluster cluster, int number, ClusterAuthority authority)
    {
        _cluster = cluster;
        _number = number;
        Address = $"127.0.0.{number}:1000"; // nobody ever connects to it
        DateTimeOffset now = cluster.Time.GetUtcNow();
        using ECDsa key = Certificates.CreateKey();
        using X509Certificate2 certificate = authority.Sign(Certificates.Request(NodeId.Create().ToString(), key), now);
        NodeIdentity.Store(
            new ClusterDirectory(Disk, DataFolder),
            ClusterAuthority.FromPem(authority.ToPem()),
            Certificates.WithKey(certificate, key),
            cluster.Time,
            NullLogger.Instance).Dispose();
        _port = cluster.Network.Open(Address);
        _port.Kill(isSilent: false);
        Log = cluster.Log.CreateFactory(Address);
    }

    /// <summary>Makes another machine with a copy of a server's disk.</summary>
    public SimulatedServer(SimulatedServer original, string address)
    {
        (_cluster, _number, Address, _isClone) = (original._cluster, original._number, address, true);
        Disk = original.Disk.Crash(CrashSurvivors.Everything);
        _port = _cluster.Network.Open(Address);
        _port.Kill(isSilent: false);
        Log = _cluster.Log.CreateFactory(Address);
    }

    /// <summary>Where others find it.</summary>
    public string Address { get; }

    /// <summary>Its disk, which may be replaced while the server does not run.</summary>
    public InMemoryFileSystem Disk { get; set; } = new();

    /// <summary>The server; null while it does not run, or still starts.</summary>
    public RunningServer? Running => _running is { Port.IsDead: false } running ? running : null;

    /// <summary>Where it logs.</summary>
    public ILoggerFactory Log { get; }

    /// <summary>Completes when every process that there was has let go of all it had.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Starts the server, if it does not run.</summary>
    public void Start()
    {
        if (_isOff)
        {
            _isOff = false;
            Port port = _port = _cluster.Network.Open(Address);
            InMemoryFileSystem disk = Disk;
            _isOn = 1;
            Ended = Task.WhenAll(Ended, Task.Run(() => RunAsync(port, disk)));
        }
    }

    /// <summary>Lets the server crash before a call that changes the disk.</summary>
    /// <param name="calls">How many of them from now on; 1 is the next.</param>
    /// <param name="survivors">What the disk keeps. Everything means that only the process dies, and anything less that the machine loses its power.</param>
    /// <param name="seed">Decides the chances of what is kept.</param>
    public void CrashBefore(int calls, CrashSurvivors survivors, int seed) => Disk.BeforeCall = (_, _) =>
    {
        if (Interlocked.Decrement(ref calls) == 0)
        {
            Crash(survivors, seed);
        }
    };

    /// <summary>Lets the server crash at this moment, if it runs.</summary>
    public void Crash(CrashSurvivors survivors, int seed)
    {
        if (Interlocked.Exchange(ref _isOn, 0) == 1)
        {
            _port.Kill(isSilent: survivors != CrashSurvivors.Everything);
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
        catch (ClusterException refusal) when (_isClone && refusal.Message.Contains("clone", StringComparison.Ordinal))
        {
            _cluster.Log.Add($"{Address} is rejected");
        }
        catch (Exception failure)
        {
            // What is left of a dead process may fail in any way.
            if (!port.IsDead)
            {
                _cluster.Fail(new InvalidOperationException($"The server at {Address} exited unexpectedly: {failure.Message}", failure));
            }
        }
    }

    private async Task ServeAsync(Port port, InMemoryFileSystem disk)
    {
        Uri? join = _number == 1 ? null : new Uri($"https://{_cluster.Servers[0].Address}");
        var endpoint = new IPEndPoint(IPAddress.Loopback, 0);
        var options = new ClusterOptions { DataDirectory = DataFolder, Listen = endpoint, Follow = join, Version = "1.2.3", Network = port };
        ClusterNode node = await ClusterNode.OpenAsync(options, disk, _cluster.Time, Log);
        var member = new ClusterMember(
            node,
            new MemberOptions
            {
                DataDirectory = DataFolder,
                Join = join,
                Version = "1.2.3",
                Random = new Random(_cluster.Seed + _number),
                StartVoter = (options, latest, files, _) => Task.FromResult(_cluster.Votes.Start(options, latest, files)),
            },
            disk,
            _cluster.Time,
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
            await ServeAsync(port, disk); // as the server does: it opens the folder anew, to copy another's data
        }
    }

    private Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem disk) => TimeSeriesDatabase.OpenAsync(DataFolder, new TimeSeriesDatabaseOptions
    {
        FileSystem = disk,
        TimeProvider = _cluster.Time,
        RandomSeed = _cluster.Seed,
        LoggerFactory = Log,
        Storage = new StorageOptions { ShardCount = 1 + (_number % 3), MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20 },
    });
}
