using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Three servers behave as one while anything happens to any of them, or to all: a ledger outside knows what was acknowledged.</summary>
/// <remarks>
/// By default the faults of the short form happen once each. TSDB_CLUSTER_FAULTS sets a number of faults, of every kind in turn, for an otherwise idle
/// machine: then the test also checks how long clients waited, and that no unaffected server failed a request.
/// </remarks>
[Platform("Linux")]
public sealed class ClusterFaultTests
{
    private const int ServerCount = 3;

    private static readonly ClusterFault[] ShortForm = [ClusterFault.Kill, ClusterFault.Stop, ClusterFault.KillAll, ClusterFault.Cut, ClusterFault.FullDisk];
    private static readonly string? Asked = Environment.GetEnvironmentVariable("TSDB_CLUSTER_FAULTS");

    private readonly List<(ClusterFault Fault, TimeSpan Longest)> _faults = [];
    private readonly BallastWriter _ballast = new();
    private readonly ClusterLedger _ledger = new();
    private readonly Random _random = new();
    private PrivateNetwork? _network;
    private ClusterBed _bed = null!;
    private ClusterClients _clients = null!;

    [Test]
    public async Task AnyFault_NothingAcknowledgedIsLost_AndWritesGoOn()
    {
        using PrivateNetwork? network = _network = PrivateNetwork.TryCreate(ServerCount, out string noNetwork);
        await using ClusterBed bed = _bed = new ClusterBed(network);
        bed.MountDisk();
        ClusterFault[] kinds = [.. Faults(noNetwork).Where(kind => kind.Missing.Length == 0).Select(kind => kind.Fault)];
        await bed.StartAsync(Enumerable.Range(1, ServerCount), "--storage-wal-segment-bytes", "1MiB"); // so that a full disk is noticed soon
        _clients = new ClusterClients(bed, _ledger);
        using var stop = new CancellationTokenSource();
        Task writing = _clients.RunAsync(stop.Token);
        int count = Asked is null ? kinds.Length : int.Parse(Asked, CultureInfo.InvariantCulture);
        for (int i = 0; i < count; i++)
        {
            await HappenAsync(kinds[i % kinds.Length]);
        }

        await stop.CancelAsync();
        await writing;
        await AreWholeAsync(isOver: true);
        Report();
        SkipIfIncomplete(noNetwork);
    }

    // The faults of this run, each with what it needs and this machine lacks; empty if nothing.
    private IEnumerable<(ClusterFault Fault, string Missing)> Faults(string noNetwork)
    {
        (string Missing, ClusterFault[] Faults)[] kinds =
        [
            ("", [ClusterFault.Kill, ClusterFault.Stop, ClusterFault.KillAll]),
            (noNetwork, [ClusterFault.Cut, ClusterFault.Mute, ClusterFault.Deaf]),
            (_network is null ? noNetwork : _network.WhyNoWeather ?? "", [ClusterFault.Delay, ClusterFault.Loss]),
            (_bed.Disk is null ? "this user may not mount a file system" : "", [ClusterFault.FullDisk]),
        ];
        return kinds.SelectMany(kind => kind.Faults.Where(fault => Asked is not null || ShortForm.Contains(fault)).Select(fault => (fault, kind.Missing)));
    }

    private void SkipIfIncomplete(string noNetwork)
    {
        if (Faults(noNetwork).Where(kind => kind.Missing.Length > 0).ToArray() is [_, ..] untested)
        {
            throw new IgnoreException($"The other faults passed, but these were not tested: {string.Join(", ", untested)}.");
        }
    }

    private async Task HappenAsync(ClusterFault fault)
    {
        // The one that takes writes is hit as often as the two others together.
        int server = fault == ClusterFault.FullDisk ? 1 : _random.Next(2) == 0 ? await FindWriterAsync() : _random.Next(1, ServerCount + 1);
        int[] hit = fault switch
        {
            ClusterFault.KillAll => [1, 2, 3],
            ClusterFault.Delay or ClusterFault.Loss => [],
            _ => [server],
        };
        DateTimeOffset begun = TimeProvider.System.GetUtcNow();
        _clients.BeginTrouble(hit);
        await HappenAsync(fault, server, hit);
        await AreWholeAsync(isOver: false);
        _clients.EndTrouble(hit);
        _faults.Add((fault, _clients.Longest));
        TestContext.Progress.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{begun:HH:mm:ss.f} {fault} {server}: longest answer {_clients.Longest.TotalSeconds:0.0} s, {_clients.Errors.Count} errors so far"));
    }

    private async Task HappenAsync(ClusterFault fault, int server, int[] hit)
    {
        TimeSpan time = TimeSpan.FromSeconds(1 + (8 * _random.NextDouble()));
        int[] others = [.. Enumerable.Range(1, ServerCount).Where(other => other != server)];
        switch (fault)
        {
            case ClusterFault.Kill or ClusterFault.KillAll:
                await Task.WhenAll(hit.Select(_bed.KillAsync));
                await Task.Delay(time / 3);
                await Task.WhenAll(hit.Select(one => _bed.StartAsync(one)));
                break;
            case ClusterFault.Stop:
                await _bed.SignalAsync("STOP", server);
                await Task.Delay(time);
                await _bed.SignalAsync("CONT", server);
                break;
            case ClusterFault.Cut or ClusterFault.Mute or ClusterFault.Deaf:
                Cut(isCut: true);
                await Task.Delay(time);
                Cut(isCut: false);
                break;
            case ClusterFault.Delay or ClusterFault.Loss:
                _network!.SetWeather(fault == ClusterFault.Delay ? ["delay", "50ms"] : ["loss", "1%"]);
                await Task.Delay(time);
                _network.SetWeather();
                break;
            case ClusterFault.FullDisk:
                _bed.Disk!.Fill();
                Task writing = _ballast.WriteAsync(_bed.Servers[others[0]], requests: 60); // more than the room that the log has made in advance
                await Task.Delay(time);
                _bed.Disk.Free();
                await writing;
                break;
        }

        void Cut(bool isCut)
        {
            foreach (int other in others)
            {
                if (fault != ClusterFault.Deaf)
                {
                    _network!.Cut(server, other, isCut);
                }

                if (fault != ClusterFault.Mute)
                {
                    _network!.Cut(other, server, isCut);
                }
            }
        }
    }

    private async Task<int> FindWriterAsync()
    {
        foreach (int server in _bed.Servers.Keys)
        {
            if (!(await _bed.StatusAsync(server)).TryGetProperty("follows", out _))
            {
                return server;
            }
        }

        return 1;
    }

    // Also waits until all three keep up, so that the next fault hits a cluster that can bear it.
    private async Task AreWholeAsync(bool isOver)
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        foreach ((int number, ServerProcess server) in _bed.Servers)
        {
            string wrong = "";
            await Eventually.HoldsAsync(
                async () => (wrong = await FindWrongAsync(number, server, now, isOver)).Length == 0,
                TimeSpan.FromMinutes(2),
                () => $"Server {number} {wrong}.\n{_bed.Describe()}");
        }
    }

    private async Task<string> FindWrongAsync(int number, ServerProcess server, DateTimeOffset since, bool isOver)
    {
        try
        {
            JsonElement status = await _bed.StatusAsync(number);
            using HttpResponseMessage ready = await server.Client.GetAsync("/-/ready");
            bool keepsUp = !status.TryGetProperty("follows", out _)
                || (status.TryGetProperty("completeThrough", out JsonElement time) && time.GetDouble() > since.ToUnixTimeSeconds());
            return keepsUp && ready.IsSuccessStatusCode ? await _ledger.CompareAsync(server, isOver) : "does not keep up";
        }
        catch (HttpRequestException failure)
        {
            return $"does not answer: {failure.Message}"; // it may copy another one's data, for which it starts anew
        }
    }

    private void Report()
    {
        foreach (IGrouping<ClusterFault, TimeSpan> kind in _faults.GroupBy(fault => fault.Fault, fault => fault.Longest))
        {
            string times = string.Join(' ', kind.Order().Select(time => time.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture)));
            TestContext.Out.WriteLine($"{kind.Key}, {kind.Count()} times: the longest answers took {times} s");
        }

        TestContext.Out.WriteLine($"{_ledger.SampleCount} samples and {_ledger.DeletionCount} deletions acknowledged, {_clients.Errors.Count} errors");
        TestContext.Out.WriteLine(string.Join('\n', _clients.Errors));
        Assert.That(_ledger.SampleCount, Is.Positive);
        Assert.That(_ledger.DeletionCount, Is.Positive);
        if (Asked is not null)
        {
            TestContext.Out.WriteLine(_bed.Describe());
            Assert.Multiple(() =>
            {
                Assert.That(_clients.Errors, Is.Empty, "servers to which nothing was done");
                Assert.That(ShareWithin(ClusterFault.Kill, TimeSpan.FromSeconds(4)), Is.GreaterThanOrEqualTo(0.99));
                Assert.That(ShareWithin(ClusterFault.Cut, TimeSpan.FromSeconds(8)), Is.GreaterThanOrEqualTo(0.99));
            });
        }
    }

    private double ShareWithin(ClusterFault kind, TimeSpan limit) =>
        _faults.Where(fault => fault.Fault == kind).Select(fault => fault.Longest <= limit ? 1.0 : 0.0).DefaultIfEmpty(1).Average();
}
