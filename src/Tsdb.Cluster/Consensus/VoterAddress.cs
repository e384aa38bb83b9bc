using System.Net;

namespace Tsdb.Cluster.Consensus;

/// <summary>Derives a member's Raft endpoint, which is on the port after its cluster port.</summary>
internal static class VoterAddress
{
    /// <summary>Returns the Raft endpoint for a member's address.</summary>
    /// <param name="memberAddress"><c>host:port</c>; an IPv6 address in brackets.</param>
    /// <exception cref="FormatException">The address is not of that form.</exception>
    public static EndPoint Of(string memberAddress)
    {
        int colon = memberAddress.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(memberAddress.AsSpan(colon + 1), out ushort port) || port is 0 or ushort.MaxValue)
        {
            throw new FormatException($"\"{memberAddress}\" is not a valid member address: expected host:port, with a port below {ushort.MaxValue}.");
        }

        string host = memberAddress[..colon];
        return IPAddress.TryParse(host, out IPAddress? address) ? new IPEndPoint(address, port + 1) : new DnsEndPoint(host, port + 1);
    }
}
