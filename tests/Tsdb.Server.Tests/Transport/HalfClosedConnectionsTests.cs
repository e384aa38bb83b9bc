using System.Net.Sockets;

namespace Tsdb.Server.Tests.Transport;

/// <summary>A client that half-closes the connection after sending its request, as <c>nc -N</c> does, still gets the response.</summary>
public sealed class HalfClosedConnectionsTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("AllowAnonymous", "true")); // or HTTP/1.0 would mean a proxy

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("POST /write HTTP/1.1\r\nHost: tsdb\r\nContent-Length: 22\r\n\r\nhalf value=1 100000000", "HTTP/1.1 204 ")]
    [TestCase("POST /api/v1/import/table?measurement=door HTTP/1.1\r\nHost: tsdb\r\nContent-Length: 7\r\n\r\n{\"v\":1}", "HTTP/1.1 200 ")]
    [TestCase("GET /api/v1/query?query=vector(1) HTTP/1.1\r\nHost: tsdb\r\n\r\n", "\"result\":[{\"metric\":{}")]
    [TestCase("GET /api/v1/query?query=vector(1) HTTP/1.0\r\n\r\n", "\"result\":[{\"metric\":{}")]
    [TestCase("POST /api/v1/admin/tsdb/compact HTTP/1.1\r\nHost: tsdb\r\nContent-Length: 0\r\n\r\n", "HTTP/1.1 204 ")]
    public async Task Request_ClientHalfCloses_GetsResponse(string request, string expected)
    {
        for (int i = 0; i < 20; i++) // repeated, because the FIN usually but not always arrives before the response is sent
        {
            using var client = new TcpClient();
            await client.ConnectAsync(_server.Client.BaseAddress!.Host, _server.Client.BaseAddress.Port);
            NetworkStream stream = client.GetStream();
            await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(request));
            client.Client.Shutdown(SocketShutdown.Send);

            using var reader = new StreamReader(stream);
            Assert.That(await reader.ReadToEndAsync(), Does.Contain(expected));
        }
    }

    [Test]
    public async Task LargeTable_ClientClosesOnceItIsSent_IsNotImported()
    {
        const int rows = 500_000;
        string table = "time,v\n" + string.Concat(Enumerable.Range(0, rows).Select(i => $"{1_700_000_000 + i},{i}\n"));
        string head = $"POST /api/v1/import/table?db=home&measurement=large HTTP/1.1\r\nHost: tsdb\r\nContent-Length: {table.Length}\r\n\r\n";
        using var client = new TcpClient();
        await client.ConnectAsync(_server.Client.BaseAddress!.Host, _server.Client.BaseAddress.Port);
        NetworkStream stream = client.GetStream();
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(head + table));

        client.Client.Shutdown(SocketShutdown.Send);

        await Assert.ThatAsync(() => stream.ReadExactlyAsync(new byte[1]).AsTask(), Throws.InstanceOf<IOException>());
        Assert.That(await _server.Client.GetStringAsync("/query?db=home&q=SELECT count(v) FROM large"), Does.Not.Contain($",{rows}]"));
    }
}
