using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Tests.Transport;

public sealed class CleartextHttp2Tests
{
    [Test]
    public async Task Listener_BothVersions_ShareThePort()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        foreach (Version version in new[] { HttpVersion.Version20, HttpVersion.Version11 })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "/ping") { Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
            using HttpResponseMessage response = await server.Client.SendAsync(request);
            Assert.That((response.StatusCode, response.Version), Is.EqualTo((HttpStatusCode.NoContent, version)));
        }
    }

    [TestCase("PRI * HTTP/2.0", true)]
    [TestCase("PROPFIND / HTTP/1.1", false)]
    [TestCase("POST / HTTP/1.1", false)]
    [TestCase("PR", false)]
    [TestCase("", false)]
    public async Task Serve_BytesArriveSinglyAndThenStop_DecidesAndConsumesNothing(string start, bool isHttp2)
    {
        var time = new FakeTimeProvider();
        var input = new Pipe(new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false));
        await using var connection = new DefaultConnectionContext { Transport = new Duplex(input.Reader, new Pipe().Writer) };
        Task serving = CleartextHttp2.Serve(_ => Task.CompletedTask, time)(connection);
        foreach (char character in start)
        {
            await input.Writer.WriteAsync(new[] { (byte)character });
        }

        time.Advance(CleartextHttp2.PrefaceTimeout);
        await serving;
        await input.Writer.CompleteAsync();

        Assert.That(connection.Features.Get<ITlsApplicationProtocolFeature>() is not null, Is.EqualTo(isHttp2));
        Assert.That((await input.Reader.ReadAsync()).Buffer.Length, Is.EqualTo(start.Length));
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
