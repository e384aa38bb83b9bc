using System.Buffers;
using System.Net.Sockets;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>Polls a starting server so that it can be queried as soon as it is ready.</summary>
/// <param name="server">The server.</param>
/// <param name="readyPath">The path that returns 200 once the server is ready.</param>
internal sealed class ReadinessProbe(Uri server, string readyPath)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Waits until the server is ready.</summary>
    /// <param name="timeout">The maximum time to wait.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="IOException">The server was not ready in time.</exception>
    public async Task WaitAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        WarmUpResponseReader();
        long start = TimeProvider.System.GetTimestamp();
        while (!IsReady())
        {
            if (TimeProvider.System.GetElapsedTime(start) > timeout)
            {
                throw new IOException($"The server was not ready within {timeout.TotalSeconds} s.");
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    // Warms up the client, so that JIT compilation is not measured. The readiness probe covers the query path, except for chunked responses.
    private static void WarmUpResponseReader()
    {
        using var response = new MemoryStream([.. "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"u8]);
        new ResponseReader(response.Read) { Body = new ArrayBufferWriter<byte>() }.ReadStatus();
    }

    private bool IsReady()
    {
        try
        {
            using var client = new QueryClient(server);
            client.Get(readyPath);
            return true;
        }
        catch (Exception notYet) when (notYet is SocketException or IOException)
        {
            return false;
        }
    }
}
