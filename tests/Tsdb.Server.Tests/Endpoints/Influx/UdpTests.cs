using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Endpoints.Influx;
using Tsdb.Server.Tests.Clustering;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Line protocol over UDP.</summary>
public sealed class UdpTests
{
    private static readonly (string, string) Listen = ("Write:UdpListen", "127.0.0.1:0");

    [Test]
    public async Task Datagrams_AreWrittenSeparatelyAndBadLinesCounted()
    {
        using var logging = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(logging, Listen, ("Write:UdpDatabase", "pve 1"), ("Write:UdpPrecision", "s"));

        await SendAsync(server, "bad s=\"open", "", "vm cpu=1,status=\"up\" 5\nbad\nworse\n", "vm cpu=2 6");

        await UntilAsync(server, "/api/v1/query?query=sum_over_time(vm_cpu[1m])&time=6", """{"db":"pve 1"},"value":\[6,"3"]""");
        await UntilAsync(server, "/metrics", @"udp_lines_rejected_total\S* 3\b");
        Assert.That(logging.Logger.Messages.Where(entry => entry.Message.Contains("Rejected lines of a UDP datagram from 127.0.0.1")), Has.Exactly(1).Items);
    }

    [Test]
    public async Task Datagrams_WithoutTimestampsInABurst_AreAllKept()
    {
        await using RunningServer server = await RunningServer.StartAsync(Listen);

        await SendAsync(server, [.. Enumerable.Repeat("click value=1", 100)]);

        await UntilAsync(server, "/api/v1/export?lossless=true&match[]=click", @"""values"":\[1(,1){99}\]");
    }

    [Test]
    public async Task Datagram_OnceTokensExist_NeedsTheConfiguredToken()
    {
        using var directory = new TemporaryDirectory();
        using var logging = new ListLoggerFactory();
        (string, string) data = ("DataDirectory", directory["data"]);
        string secret;
        await using (RunningServer anonymous = await RunningServer.StartLoggedAsync(logging, Listen, data))
        {
            anonymous.AllowFirstToken();
            secret = (await anonymous.PostFormAsync("/api/v1/admin/tokens?name=root&allow=read,write,admin")).Data.GetProperty("secret").GetString()!;
            anonymous.Client.DefaultRequestHeaders.Authorization = new("Bearer", secret);
            await SendAsync(anonymous, "m value=1 1", "m value=2 2");
            await UntilAsync(anonymous, "/metrics", @"udp_datagrams_dropped_total\S* 2\b");
        }

        await using RunningServer server = await RunningServer.StartAsync(Listen, data, ("Write:UdpToken", secret));
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", secret);
        await SendAsync(server, "m value=4 3");

        await UntilAsync(server, "/api/v1/query?query=sum_over_time(m[1m])&time=1", """{"db":"udp"},"value":\[1,"4"]""");
        Assert.That(logging.Logger.Messages.Where(entry => entry.Message.Contains("Write:UdpToken must be a token that may write")), Has.Exactly(1).Items);
    }

    [Test]
    public async Task Datagram_AtAGatewayDuringAFailover_ReachesThePrimary()
    {
        await using ScriptedNode primary = await ScriptedNode.StartAsync();
        await using ScriptedNode gateway = await primary.AddAsync(hasSamples: false, Listen);
        Func<Uri?> self = primary.Role.FindPrimary;
        primary.Role.FindPrimary = ScriptedRole.NoPrimary;

        await SendAsync(gateway.Server, "m value=7 1");
        await primary.AwaitRetriesAsync();
        primary.Role.FindPrimary = self;

        await UntilAsync(primary.Server, "/api/v1/query?query=m&time=1", "\"7\"");
    }

    [Test]
    public async Task Datagrams_BeyondTheQueueWhileTheDatabaseOpens_AreDroppedAndCounted()
    {
        await using RunningServer server = await RunningServer.StartUnopenedAsync(Listen);
        string[] megabyte = [.. Enumerable.Repeat("#" + new string('x', 8 << 10), 128)];

        // The system may discard part of a burst, so the test sends until the listener drops.
        for (int i = 0; !(await server.GetAsync("/metrics")).Text.Contains("udp_datagrams_dropped_total", StringComparison.Ordinal); i++)
        {
            Assert.That(i, Is.LessThan(100), "nothing is dropped");
            await SendAsync(server, [.. megabyte, .. megabyte, .. megabyte, .. megabyte]);
        }

        string[] metrics = (await server.GetAsync("/metrics")).Text.Split('\n');
        string received = metrics.First(line => line.StartsWith("udp_datagrams_received_total", StringComparison.Ordinal));
        Assert.That(long.Parse(received.Split(' ')[1], null), Is.GreaterThan(UdpListener.MaxQueuedBytes / (9 << 10)));
    }

    [Test]
    public void Start_PortInUse_FailsAndNamesTheOption()
    {
        using var other = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));

        Assert.That(
            () => RunningServer.StartAsync(("Write:UdpListen", $"{other.Client.LocalEndPoint}")),
            Throws.TypeOf<SettingException>().With.Message.Contains("--write-udp-listen"));
    }

    [Test]
    public void Read_NonLoopbackAddress_NeedsAccessControl()
    {
        (string, string) open = ("Write:UdpListen", "0.0.0.0:8089");

        Assert.That(SettingTests.Read().Udp, Is.Null);
        Assert.That(() => SettingTests.Read(open), Throws.TypeOf<SettingException>().With.Message.Contains("not a loopback address"));
        Assert.That(SettingTests.Read(open, ("AllowAnonymous", "true")).Udp?.Listen, Is.EqualTo(new IPEndPoint(IPAddress.Any, 8089)));
    }

    private static async Task SendAsync(RunningServer server, params string[] datagrams)
    {
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        foreach (string datagram in datagrams)
        {
            await client.SendAsync(System.Text.Encoding.UTF8.GetBytes(datagram), server.Services.GetRequiredService<UdpListener>().Address);
        }
    }

    private static Task UntilAsync(RunningServer server, string path, string pattern)
    {
        string text = "";
        return Eventually.HoldsAsync(
            async () => System.Text.RegularExpressions.Regex.IsMatch(text = (await server.GetAsync(path)).Text, pattern), Eventually.MaxWait, () => text);
    }
}
