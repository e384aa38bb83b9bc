using System.Net.Sockets;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Errors;

public sealed class ClientResetTests
{
    [Test]
    public async Task Write_ClientResetsWhileItsBodyIsRead_IsNotAServerError()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        for (int i = 0; i < 40; i++)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { LingerState = new LingerOption(enable: true, seconds: 0) };
            await socket.ConnectAsync(server.Client.BaseAddress!.Host, server.Client.BaseAddress.Port);
            await socket.SendAsync("POST /write HTTP/1.1\r\nHost: a\r\nContent-Length: 1000\r\nExpect: 100-continue\r\n\r\n"u8.ToArray());
            await socket.ReceiveAsync(new byte[100]); // the server is reading the body
            socket.Close(timeout: 0);
        }

        string metrics = "";
        await Eventually.HoldsAsync(
            async () => (metrics = (await server.GetAsync("/metrics")).Text).Contains("status_code=\"499\"", StringComparison.Ordinal),
            Eventually.MaxWait,
            () => metrics);
        Assert.That(metrics, Does.Not.Contain("status_code=\"500\""));
    }
}
