using System.Net;
using System.Net.Sockets;
using Tsdb.Tool.Http;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Http;

public sealed class ServerConnectionTests
{
    private TcpListener _listener = null!;

    private Uri Server => new($"http://{_listener.LocalEndpoint}");

    [SetUp]
    public void SetUp() => (_listener = new TcpListener(IPAddress.Loopback, 0)).Start();

    [TearDown]
    public void TearDown() => _listener.Dispose();

    [Test]
    public async Task Write_ConnectionBreaks_IsRepeated()
    {
        Task serving = ServeAsync("20", "204 No Content\r\nConnection: close\r\n\r\n");
        var stats = new SendStats();
        await using var target = new HttpMessageTarget(ServerConnection.Open(Server, ServerConnection.DefaultTimeout), Server, stats);

        await target.WriteAsync(new byte[1], CancellationToken.None);

        await serving;
        Assert.That(stats.Retries, Is.EqualTo(1));
    }

    [TestCase("20", "sending the request")]
    [TestCase("502 Bad Gateway\r\n\r\n<html>down", "/path returned 502 Bad Gateway: <html>down")]
    [TestCase("503 Busy\r\n\r\n{\"error\":\"no quorum\"}", "^no quorum$")]
    public async Task Command_Fails_IsReportedAndNotRepeated(string response, string pattern)
    {
        Task serving = ServeAsync(response);

        await Assert.ThatAsync(
            () => ServerConnection.SendAsync(Server, HttpMethod.Post, "path?p=secret", CancellationToken.None),
            Throws.TypeOf<HttpRequestException>().With.Message.Matches(pattern));
        await serving;
    }

    private async Task ServeAsync(params string[] responses)
    {
        foreach (string response in responses)
        {
            using Socket socket = await _listener.AcceptSocketAsync();
            await using var stream = new NetworkStream(socket);
            await stream.ReadExactlyAsync(new byte[1]);
            await stream.WriteAsync(System.Text.Encoding.UTF8.GetBytes($"HTTP/1.0 {response}"));
            socket.Shutdown(SocketShutdown.Send);
            await stream.CopyToAsync(Stream.Null);
        }
    }
}
