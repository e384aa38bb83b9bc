using System.Net;
using System.Net.Sockets;

namespace Tsdb.Testing.Processes;

/// <summary>Allocates TCP ports that stay free until their server binds them, and while it restarts. Thread-safe.</summary>
/// <remarks>
/// A port found by binding port 0 may be assigned to another socket once it is released. These ports are below the ephemeral range of every OS, and each test
/// process claims a block of them by listening on the block's first port.
/// </remarks>
internal static class ReservedPorts
{
    private const int FirstPort = 10_000;
    private const int BlockLength = 500;
    private const int BlockCount = 40;
    private const int PairCount = (BlockLength - 1) / 2;

    private static readonly Lock Gate = new();
    private static readonly TcpListener Claim = Enumerable.Range(0, BlockCount)
        .Select(block => TryListen(FirstPort + (block * BlockLength)))
        .First(listener => listener is not null)!;

    private static int _taken; // guarded by Gate

    /// <summary>Returns the first of two consecutive ports that are free now.</summary>
    public static int TakePair()
    {
        lock (Gate)
        {
            int first = ((IPEndPoint)Claim.LocalEndpoint).Port + 1;
            for (int attempt = 0; attempt < PairCount; attempt++)
            {
                int port = first + (2 * (_taken++ % PairCount));
                if (IsFree(port) && IsFree(port + 1))
                {
                    return port;
                }
            }

            throw new InvalidOperationException($"The {BlockLength} ports from {first} on are in use.");
        }
    }

    private static bool IsFree(int port)
    {
        using TcpListener? listener = TryListen(port);
        return listener is not null;
    }

    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
