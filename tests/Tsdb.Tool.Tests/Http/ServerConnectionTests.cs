using System.Net;
using System.Net.Sockets;
using Tsdb.Import.Tables.Mapping;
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
    [TestCase("302 Found\r\nLocation: /login?state=1\r\n\r\n", "the redirect to /login is not followed")]
    [TestCase("200 OK\r\nContent-Type: text/html\r\n\r\n<title>Sign in", "200 OK: a web page")]
    [TestCase("200 OK\r\n\r\n{}", "not the answer of a TsdbServer")]
    public async Task Command_Fails_IsReportedAndNotRepeated(string response, string pattern)
    {
        Task serving = ServeAsync(response);

        await Assert.ThatAsync(
            () => ServerConnection.SendAsync(Server, HttpMethod.Post, "path?p=secret", CancellationToken.None),
            Throws.TypeOf<HttpRequestException>().With.Message.Matches(pattern));
        await serving;
    }

    [Test]
    public async Task ReadColumns_RedirectToASignIn_Fails()
    {
        Task serving = ServeAsync("302 Found\r\nLocation: /login\r\n\r\n");
        using HttpClient client = ServerConnection.Open(Server, ServerConnection.DefaultTimeout);
        var table = new RemoteTable(client, new WriteAddress(Server), TableRequest.Read(_ => null, "m", 0), _ => { });

        await Assert.ThatAsync(
            () => table.ReadColumnsAsync(CancellationToken.None), Throws.TypeOf<HttpRequestException>().With.Message.Contains("redirect to /login"));
        await serving;
    }

    [Test]
    public async Task Write_AnswerOfAnotherProgram_IsNoAcknowledgment(
        [Values("200 OK\r\n\r\nOK", "301 Moved\r\nLocation: /tsdb/\r\n\r\n", "400 Bad Request\r\nContent-Type: text/html\r\n\r\n")] string response)
    {
        Task serving = ServeAsync(response);
        var stats = new SendStats();
        await using var target = new HttpTarget(ServerConnection.Open(Server, ServerConnection.DefaultTimeout), Server, connections: 1, stats);

        await target.SendAsync(TextChunk.Copy("m v=1\n"u8, lineCount: 1, sampleCount: 1), CancellationToken.None);

        await Assert.ThatAsync(target.CompleteAsync, Throws.TypeOf<HttpRequestException>().With.Message.Contains("check the URL"));
        Assert.That(stats.Lines, Is.Zero);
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
