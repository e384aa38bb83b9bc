using System.Net.Sockets;

namespace Tsdb.Testing.Processes;

/// <summary>Where a server runs, and how tests reach it there: over a Unix socket, whatever network it is in.</summary>
/// <param name="Command">Runs the command that follows it there, as the same process; empty for the machine's own network.</param>
/// <param name="SocketPath">The Unix socket on which the server listens to tests, too.</param>
public sealed record ServerPlace(IReadOnlyList<string> Command, string SocketPath)
{
    /// <summary>The directory of another build of the server; null for the build under test.</summary>
    public string? ProgramDirectory { get; init; }

    /// <summary>What connects to the server there.</summary>
    public SocketsHttpHandler CreateHandler() => new()
    {
        ConnectCallback = async (_, cancellationToken) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath), cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        },
    };
}
