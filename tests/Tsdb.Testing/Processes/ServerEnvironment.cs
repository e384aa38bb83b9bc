using System.Net.Sockets;

namespace Tsdb.Testing.Processes;

/// <summary>The environment that a server runs in. Tests connect over a Unix socket, which works across network namespaces.</summary>
/// <param name="Command">A command prefix that execs the server, such as <c>ip netns exec</c> or <c>env</c>; may be empty.</param>
/// <param name="SocketPath">The Unix socket on which the server also listens.</param>
public sealed record ServerEnvironment(IReadOnlyList<string> Command, string SocketPath)
{
    /// <summary>The directory of another build of the server; null for the build under test.</summary>
    public string? ProgramDirectory { get; init; }

    /// <summary>Creates an HTTP handler that connects to the Unix socket.</summary>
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
