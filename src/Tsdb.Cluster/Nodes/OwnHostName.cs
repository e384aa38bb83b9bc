using System.Net;
using System.Net.Sockets;

namespace Tsdb.Cluster.Nodes;

/// <summary>Chooses the name that a node advertises if it listens on all addresses and has no advertise address.</summary>
internal static class OwnHostName
{
    /// <summary>Returns the machine's full host name if that resolves, otherwise its first label.</summary>
    /// <param name="hostName">The machine's host name.</param>
    /// <param name="registered">The name that the cluster knows, or null. It is kept if it is one of the two, because Raft identifies voters by it.</param>
    /// <param name="resolves">Returns true if a name resolves.</param>
    public static string Choose(string hostName, string? registered, Func<string, bool> resolves)
    {
        string label = hostName.Split('.')[0];
        return Array.Find([hostName, label], name => name.Equals(registered, StringComparison.OrdinalIgnoreCase))
            ?? (hostName != label && resolves(hostName) ? hostName : label);
    }

    /// <summary>Chooses for this machine. Releases up to 0.4.0 registered the machine name, which Windows truncates.</summary>
    public static string Choose(string? registered) => Environment.MachineName.Equals(registered, StringComparison.OrdinalIgnoreCase)
        ? Environment.MachineName
        : Choose(Dns.GetHostName(), registered, Resolves);

    private static bool Resolves(string name)
    {
        try
        {
            return Dns.GetHostAddresses(name).Length > 0;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
