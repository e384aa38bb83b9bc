using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// An isolated network for a few servers, numbered from 1: each has its own network namespace, and all share one bridge. The host network is not modified, and
/// <see cref="Dispose"/> removes everything.
/// </summary>
/// <remarks>
/// ARP is not used: each namespace has static neighbor entries. A partition replaces one entry with an unused MAC address, so that packets are dropped without
/// an error on either side.
/// </remarks>
internal sealed class PrivateNetwork : IDisposable
{
    private const string Link = "lan";
    private const string UnusedAddress = "02:00:00:00:00:ff";

    private static int _created;

    private readonly string _prefix = string.Create(CultureInfo.InvariantCulture, $"tsdb-test-{Environment.ProcessId}-{Interlocked.Increment(ref _created)}");
    private readonly int _count;
    private readonly List<string> _namespaces = [];

    private PrivateNetwork(int count) => _count = count;

    /// <summary>The reason why netem cannot delay or drop packets; null if it can.</summary>
    public string? NetemError { get; private set; }

    private string Bridge => $"{_prefix}-bridge";

    /// <summary>Creates a network; returns null and the reason if that is not possible.</summary>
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

    /// <summary>Returns a server's IP address.</summary>
    public static string AddressOf(int server) => string.Create(CultureInfo.InvariantCulture, $"10.92.0.{server}");

    /// <summary>Returns the prefix that runs a command in a server's namespace.</summary>
    public string[] CommandOf(int server) => ["ip", "netns", "exec", NameOf(server)];

    /// <summary>Starts or stops dropping the packets from one server to another.</summary>
    public void Cut(int from, int to, bool isCut)
    {
        string hardwareAddress = isCut ? UnusedAddress : HardwareAddressOf(to);
        Run("ip", "-n", NameOf(from), "neighbour", "replace", AddressOf(to), "lladdr", hardwareAddress, "dev", Link, "nud", "permanent");
    }

    /// <summary>Delays or drops packets, with the arguments of tc-netem(8); no arguments restore normal delivery.</summary>
    public void SetNetem(params string[] netem)
    {
        // Apply it on the bridge side: on the sending interface, the kernel would report the drop to the sender.
        for (int server = 1; server <= _count; server++)
        {
            Run("tc", ["-n", Bridge, "qdisc", "replace", "dev", PortOf(server), "root", .. netem.Length > 0 ? ["netem", .. netem] : (string[])["pfifo"]]);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // Deleting a namespace also deletes its veth pairs.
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
            SetNetem("delay", "0ms");
            SetNetem();
        }
        catch (Exception error) when (error is Win32Exception or InvalidOperationException)
        {
            NetemError = error.Message;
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
