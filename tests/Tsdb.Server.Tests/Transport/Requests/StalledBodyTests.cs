using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Transport.Requests;

/// <summary>A sender that stalls holds only what it has sent, and not for long.</summary>
public sealed class StalledBodyTests
{
    private const int SentBytes = 40_000; // Kestrel's minimum rate allows minutes for these

    private RunningServer _server = null!;

    private RequestBudget Budget => _server.Services.GetRequiredService<RequestBudget>();

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Http:MaxTotalRequestBytes", "4MiB"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/write", "text/plain")]
    [TestCase("/api/v1/write", "application/x-protobuf")]
    [TestCase("/v1/metrics", "application/json")]
    [TestCase("/api/v1/query", "application/x-www-form-urlencoded")]
    [TestCase("/api/v2/buckets", "application/json")]
    public async Task Post_SenderStalls_HoldsWhatArrivedUntilOthersNeedIt(string path, string type)
    {
        Budget.PauseSecond = TimeSpan.FromMilliseconds(150);
        using TcpClient sender = await StartSendingAsync(path, type, 1_000_000, new string(' ', SentBytes));
        await UsedBytesAreAsync(bytes => bytes > 0);
        Assert.That(Budget.UsedBytes, Is.LessThan(3 * SentBytes));

        Assert.That(Budget.TryReserve(Budget.LimitBytes * 3 / 4), Is.True);
        string? status = await StatusOfAsync(sender, 50 * Budget.PauseSecond);
        Budget.Release(Budget.LimitBytes * 3 / 4);

        Assert.That(status, Does.StartWith("HTTP/1.1 503"));
        await UsedBytesAreAsync(bytes => bytes == 0);
    }

    [TestCase("", "")]
    [TestCase("\r\nContent-Encoding: gzip", "\u001f\u008b\b\b\0\0\0\0\0\0")] // a header whose file name goes on
    public async Task Post_SenderStallsAfterABurst_Returns503(string header, string start)
    {
        Budget.PauseSecond = TimeSpan.FromMilliseconds(5);
        using TcpClient sender = await StartSendingAsync("/write", "text/plain" + header, 1_000_000, start + new string(' ', SentBytes));

        Assert.That(await StatusOfAsync(sender, Eventually.MaxWait), Does.StartWith("HTTP/1.1 503"));
    }

    [Test]
    public async Task Post_SlowSender_IsServedBeyondThePauseLimit()
    {
        const string line = "slow value=1\n";
        Budget.PauseSecond = TimeSpan.FromMilliseconds(25);
        using TcpClient sender = await StartSendingAsync("/write", "text/plain", SentBytes + (20 * line.Length), new string('\n', SentBytes));
        for (int i = 0; i < 20; i++)
        {
            await Task.Delay(4 * Budget.PauseSecond);
            await sender.GetStream().WriteAsync(System.Text.Encoding.Latin1.GetBytes(line));
        }

        Assert.That(await StatusOfAsync(sender, Eventually.MaxWait), Does.StartWith("HTTP/1.1 204"));
    }

    private static async Task<string?> StatusOfAsync(TcpClient sender, TimeSpan maxWait)
    {
        using var response = new StreamReader(sender.GetStream());
        return await response.ReadLineAsync().WaitAsync(maxWait);
    }

    private Task UsedBytesAreAsync(Predicate<long> condition) =>
        Eventually.HoldsAsync(() => Task.FromResult(condition(Budget.UsedBytes)), Eventually.MaxWait, () => $"{Budget.UsedBytes} bytes are held");

    private async Task<TcpClient> StartSendingAsync(string path, string type, int declaredBytes, string start)
    {
        Uri address = _server.Client.BaseAddress!;
        var sender = new TcpClient();
        await sender.ConnectAsync(address.Host, address.Port);
        await sender.GetStream().WriteAsync(System.Text.Encoding.Latin1.GetBytes(
            $"POST {path} HTTP/1.1\r\nHost: {address.Authority}\r\nContent-Type: {type}\r\nContent-Length: {declaredBytes}\r\n\r\n{start}"));
        return sender;
    }
}
