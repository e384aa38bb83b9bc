using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// A network for a few servers, numbered from 1: each has a network namespace of its own, and all are on one bridge that leads nowhere else. Nothing of the
/// machine's own network is touched, and <see cref="Dispose"/> leaves nothing behind.
/// </summary>
/// <remarks>
/// Nobody asks who has an address: each namespace is told the others' hardware addresses. A cut replaces one of them by an address that nobody has, so packets
/// vanish on their way without a word to either side.
/// </remarks>
internal sealed class PrivateNetwork : IDisposable
{
    private const string Link = "lan";
    private const string NobodysAddress = "02:00:00:00:00:ff";

    private static int _created;

    private readonly string _prefix = string.Create(CultureInfo.InvariantCulture, $"tsdb-test-{Environment.ProcessId}-{Interlocked.Increment(ref _created)}");
    private readonly int _count;
    private readonly List<string> _namespaces = [];

    private PrivateNetwork(int count) => _count = count;

    /// <summary>Why packets cannot be delayed and lost here; null where they can.</summary>
    public string? WhyNoWeather { get; private set; }

    private string Bridge => $"{_prefix}-bridge";

    /// <summary>Makes one; null where that is not possible, and then the reason says what is missing.</summary>
    public static PrivateNetwork? TryCreate(int count, out string reason)
    {
        var network = new PrivateNetwork(count);
        try
        {
            network.Create();
            reason = "";
            return network;
        }
        catch (Exception error) when (error is Win32Exception or InvalidOperationException)
        {
            network.Dispose();
            reason = error.Message;
            return null;
        }
    }

    /// <summary>A server's address.</summary>
    public static string AddressOf(int server) => string.Create(CultureInfo.InvariantCulture, $"10.92.0.{server}");

    /// <summary>What runs a command where a server lives.</summary>
    public string[] CommandOf(int server) => ["ip", "netns", "exec", NameOf(server)];

    /// <summary>Lets packets from one server to another vanish, or arrive again.</summary>
    public void Cut(int from, int to, bool isCut)
    {
        string hardwareAddress = isCut ? NobodysAddress : HardwareAddressOf(to);
        Run("ip", "-n", NameOf(from), "neighbour", "replace", AddressOf(to), "lladdr", hardwareAddress, "dev", Link, "nud", "permanent");
    }

    /// <summary>Delays or loses packets, as tc-netem(8) says it; calm again without arguments.</summary>
    public void SetWeather(params string[] netem)
    {
        // On the bridge's side: where a packet is sent, the sender would be told of its loss.
        for (int server = 1; server <= _count; server++)
        {
            Run("tc", ["-n", Bridge, "qdisc", "replace", "dev", PortOf(server), "root", .. netem.Length > 0 ? ["netem", .. netem] : (string[])["pfifo"]]);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // With a namespace go its links, and their other ends.
        foreach (string name in _namespaces)
        {
            Run("ip", "netns", "delete", name);
        }
    }

    private static string HardwareAddressOf(int server) => string.Create(CultureInfo.InvariantCulture, $"02:00:00:00:00:{server:x2}");

    private static string PortOf(int server) => string.Create(CultureInfo.InvariantCulture, $"port{server}");

    private string NameOf(int server) => string.Create(CultureInfo.InvariantCulture, $"{_prefix}-{server}");

    private void Create()
    {
        AddNamespace(Bridge);
        Run("ip", "-n", Bridge, "link", "add", "bridge", "type", "bridge");
        Run("ip", "-n", Bridge, "link", "set", "bridge", "up");
        for (int server = 1; server <= _count; server++)
        {
            AddNamespace(NameOf(server));
            Run("ip", "-n", Bridge, "link", "add", PortOf(server), "type", "veth", "peer", "name", Link, "netns", NameOf(server));
            Run("ip", "-n", Bridge, "link", "set", PortOf(server), "master", "bridge", "up");
            Run("ip", "-n", NameOf(server), "link", "set", "lo", "up");
            Run("ip", "-n", NameOf(server), "link", "set", Link, "address", HardwareAddressOf(server), "up");
            Run("ip", "-n", NameOf(server), "address", "add", $"{AddressOf(server)}/24", "dev", Link);
            foreach (int other in Enumerable.Range(1, _count).Where(other => other != server))
            {
                Cut(server, other, isCut: false);
            }
        }

        try
        {
            SetWeather("delay", "0ms");
            SetWeather();
        }
        catch (Exception error) when (error is Win32Exception or InvalidOperationException)
        {
            WhyNoWeather = error.Message;
        }
    }

    private void AddNamespace(string name)
    {
        Run("ip", "netns", "add", name);
        _namespaces.Add(name);
    }

    private static void Run(string command, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(command, arguments) { RedirectStandardError = true })!;
        string errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{command} {string.Join(' ', arguments)}: {errors.Trim()}");
        }
    }
}
