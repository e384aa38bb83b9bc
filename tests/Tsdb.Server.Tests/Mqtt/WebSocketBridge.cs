using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>Serves a broker's port as a WebSocket at <c>/mqtt</c>, since not every build of Mosquitto can.</summary>
internal static class WebSocketBridge
{
    public static async Task<WebApplication> StartAsync(int brokerPort, X509Certificate2? certificate)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener => _ = certificate is null ? listener : listener.UseHttps(certificate)));
        WebApplication bridge = builder.Build();
        bridge.UseWebSockets();
        bridge.Map("/mqtt", (RequestDelegate)(context => RelayAsync(context, brokerPort)));
        await bridge.StartAsync();
        return bridge;
    }

    private static async Task RelayAsync(HttpContext context, int brokerPort)
    {
        using WebSocket accepted = await context.WebSockets.AcceptWebSocketAsync(context.WebSockets.WebSocketRequestedProtocols.Single(name => name == "mqtt"));
        await using var client = WebSocketStream.Create(accepted, WebSocketMessageType.Binary);
        using var broker = new TcpClient();
        await broker.ConnectAsync(IPAddress.Loopback, brokerPort);
        await Task.WhenAny(client.CopyToAsync(broker.GetStream()), broker.GetStream().CopyToAsync(client));
    }
}
