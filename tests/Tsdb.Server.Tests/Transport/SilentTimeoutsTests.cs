using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Tsdb.Server.Tests.Transport;

public sealed class SilentTimeoutsTests
{
    [Test]
    public async Task Request_HeadersTimeOut_IsClosedWithoutResponse()
    {
        await using RunningServer server = await RunningServer.StartAsync(services =>
            services.Configure<KestrelServerOptions>(kestrel => kestrel.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(1)));
        using var client = new TcpClient();
        await client.ConnectAsync(server.Client.BaseAddress!.Host, server.Client.BaseAddress.Port);
        await client.GetStream().WriteAsync("POST /write HTTP/1.1\r\nHost: "u8.ToArray());

        Assert.That(await ReadAsync(client.GetStream()), Is.Zero);
    }

    private static async Task<int> ReadAsync(NetworkStream stream)
    {
        try
        {
            return await stream.ReadAsync(new byte[100]);
        }
        catch (IOException)
        {
            return 0; // a reset also closes the connection
        }
    }
}
