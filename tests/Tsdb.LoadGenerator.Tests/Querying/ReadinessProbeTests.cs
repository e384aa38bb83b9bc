using System.Net;
using System.Net.Sockets;
using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Tests.Querying;

public sealed class ReadinessProbeTests
{
    [Test]
    public async Task WaitAsync_ReadyOnThirdProbe_ProbesThreeTimes()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var server = new Uri($"http://{listener.LocalEndpoint}/");
        Task waiting = Task.Run(() => new ReadinessProbe(server, "/ready").WaitAsync(TimeSpan.FromMinutes(1), CancellationToken.None));

        await RespondAsync(listener, "503 Service Unavailable");
        await RespondAsync(listener, "503 Service Unavailable");
        Assert.That(waiting.IsCompleted, Is.False);
        await RespondAsync(listener, "200 OK");

        await waiting;
    }

    [Test]
    public void WaitAsync_NoListener_ThrowsOnTimeout()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var server = new Uri($"http://{listener.LocalEndpoint}/");
        listener.Stop();

        Assert.That(() => new ReadinessProbe(server, "/ready").WaitAsync(TimeSpan.Zero, CancellationToken.None), Throws.TypeOf<IOException>());
    }

    private static async Task RespondAsync(TcpListener listener, string status)
    {
        using TcpClient client = await listener.AcceptTcpClientAsync();
        await using NetworkStream stream = client.GetStream();
        byte[] request = new byte[1024];
        await stream.ReadAtLeastAsync(request, 1);
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n"));
    }
}
