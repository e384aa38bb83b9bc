using System.Net.Sockets;
using System.Text;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Request bodies that never end: the server aborts them, does not buffer them, and keeps serving other clients.</summary>
public sealed class EndlessBodyTests
{
    private const string Head = "POST /write HTTP/1.1\r\nHost: tsdb\r\nTransfer-Encoding: chunked\r\n\r\n";

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory["data"], "--write-max-line-protocol-bytes", "256MiB");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    // The server responds with 503 instead of 408, because clients drop the batch after a 408.
    [TestCase("/write", true)]
    [TestCase("/api/v2/write", false)]
    [TestCase("/api/v1/write", true)]
    public async Task Post_SenderStalls_Returns503AndOtherWritesSucceed(string path, bool hasRetryAfter)
    {
        using TcpClient sender = await ConnectAsync();
        NetworkStream stream = sender.GetStream();
        string head = Head.Replace("/write", path, StringComparison.Ordinal);
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes($"{head}{Chunk("silent value=1 1000000000\nsilent val")}"));
        Assert.That(await _server.WriteAsync("meanwhile value=1 1000000000"), Is.EqualTo(204));

        string response = await ReadToEndAsync(stream);
        Assert.That(response, Does.StartWith("HTTP/1.1 503 ").And.Contain("did not arrive in time"));
        Assert.That(response.Contains("Retry-After: 1\r\n", StringComparison.Ordinal), Is.EqualTo(hasRetryAfter));
        Assert.That(await _server.QueryNumberAsync("meanwhile", 1), Is.EqualTo(1));
    }

    [TestCase("endless value=1 1000000000\n", TestName = "Post_EndlessLines_AreRejectedAtLimitWithoutBuffering")]
    [TestCase("one line that goes on and on", TestName = "Post_OneEndlessLine_IsRejectedAtLimitWithoutBuffering")]
    public async Task Post_EndlessBody_IsRejectedAtLimitWithoutBuffering(string text)
    {
        Assert.That(await _server.WriteAsync(string.Concat(Enumerable.Repeat("warm value=1 1000000000\n", 10_000))), Is.EqualTo(204));
        long before = _server.PeakMemoryBytes;
        using TcpClient sender = await ConnectAsync();
        NetworkStream stream = sender.GetStream();
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(Head));
        Task<string> response = ReadToEndAsync(stream);
        byte[] chunk = System.Text.Encoding.ASCII.GetBytes(Chunk(string.Concat(Enumerable.Repeat(text, 10_000))));
        try
        {
            while (!response.IsCompleted)
            {
                await stream.WriteAsync(chunk);
            }
        }
        catch (IOException)
        {
            // The server has closed the connection.
        }

        Assert.That(await response, Does.StartWith("HTTP/1.1 413 ").And.Contain("Write:MaxLineProtocolBytes"));
        Assert.That(_server.PeakMemoryBytes - before, Is.LessThan(64 << 20));
        Assert.That(await _server.WriteAsync("after value=1 1000000000"), Is.EqualTo(204));
    }

    private static string Chunk(string text) => $"{text.Length:x}\r\n{text}\r\n";

    private static async Task<string> ReadToEndAsync(NetworkStream stream)
    {
        var response = new StringBuilder();
        byte[] buffer = new byte[4096];
        try
        {
            for (int read; (read = await stream.ReadAsync(buffer)) > 0;)
            {
                response.Append(System.Text.Encoding.ASCII.GetString(buffer, 0, read));
            }
        }
        catch (IOException)
        {
            // The server closed the connection after its response.
        }

        return response.ToString();
    }

    private async Task<TcpClient> ConnectAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync(_server.Client.BaseAddress!.Host, _server.Client.BaseAddress.Port);
        return client;
    }
}
