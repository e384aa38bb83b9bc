using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class HttpTargetTests
{
    [Test]
    public async Task SendAsync_ManyChunks_DeliversAllToWriteEndpoint()
    {
        var server = new FakeServer(_ => new HttpResponseMessage(HttpStatusCode.NoContent));
        var stats = new SendStats();
        await using (HttpTarget target = Connect(server, stats))
        {
            for (int i = 0; i < 20; i++)
            {
                await target.SendAsync(Chunk($"m v={i}\n"), CancellationToken.None);
            }

            await target.CompleteAsync();
        }

        Assert.That(server.Bodies, Is.EquivalentTo(Enumerable.Range(0, 20).Select(i => $"m v={i}\n")));
        Assert.That(server.Uris.Distinct().Single(), Is.EqualTo("http://server/api/v2/write?precision=ns"));
        Assert.That((stats.Lines, stats.Samples), Is.EqualTo((20L, 40L)));
    }

    [Test]
    public async Task SendAsync_ServerBusy_Retries()
    {
        var server = new FakeServer(attempt => attempt > 2 ? new HttpResponseMessage(HttpStatusCode.NoContent) : Busy());
        var stats = new SendStats();
        await using HttpTarget target = Connect(server, stats);

        await target.SendAsync(Chunk("m v=1\n"), CancellationToken.None);
        await target.CompleteAsync();

        Assert.That(server.Bodies, Is.EqualTo(Enumerable.Repeat("m v=1\n", 3)));
        Assert.That((stats.Retries, stats.Lines), Is.EqualTo((2L, 1L)));
    }

    [Test]
    public async Task SendAsync_LinesRejected_ReportsErrors()
    {
        const string Body = """{"code":"invalid","message":"partial write: …","errors":[{"line":3,"text":"bad","reason":"a field must follow"}]}""";
        var server = new FakeServer(_ => new(HttpStatusCode.BadRequest) { Content = new StringContent(Body, new MediaTypeHeaderValue("application/json")) });
        var stats = new SendStats();
        await using HttpTarget target = Connect(server, stats);

        await target.SendAsync(Chunk("bad\n"), CancellationToken.None);
        await target.CompleteAsync();

        Assert.That(stats.PartialRequests, Is.EqualTo(1));
        Assert.That(stats.Errors, Is.EqualTo(new[] { "line 3 of the request: a field must follow: bad" }));

        TextChunk fileChunk = Chunk("bad\n");
        fileChunk.Origin = new ChunkOrigin("some.txt", LinesBefore: 5000, default, Database: null);
        Assert.That(WriteErrors.Describe(Body, fileChunk.Origin), Is.EqualTo(new[] { "some.txt, line 5003: a field must follow: bad" }));
    }

    [Test]
    public async Task CompleteAsync_ServerFails_ThrowsWithResponse()
    {
        var server = new FakeServer(_ => new HttpResponseMessage(HttpStatusCode.RequestEntityTooLarge) { Content = new StringContent("too large") });
        await using HttpTarget target = Connect(server, new SendStats());

        await target.SendAsync(Chunk("m v=1\n"), CancellationToken.None);

        Assert.That(target.CompleteAsync, Throws.TypeOf<HttpRequestException>().With.Message.Contains("413").And.Message.Contains("too large"));
    }

    [TestCase("unable to parse", "unable to parse")]
    [TestCase("{\"message\":\"x\"}", "{\"message\":\"x\"}")]
    [TestCase("[1]", "[1]")]
    public void Describe_UnknownResponseFormat_ReturnsBody(string body, string expected) =>
        Assert.That(WriteErrors.Describe(body, origin: null), Is.EqualTo(new[] { expected }));

    [Test]
    public void Describe_RefusedRequest_NamesTheOptionOfTheTool() =>
        Assert.That(WriteErrors.Describe("""{"error":"specify decimal=point"}""", origin: null), Is.EqualTo(["specify --decimal point"]));

    private static HttpTarget Connect(FakeServer server, SendStats stats) =>
        new(new HttpClient(server), new Uri("http://server"), connections: 3, stats);

    private static TextChunk Chunk(string text) => TextChunk.Copy(System.Text.Encoding.UTF8.GetBytes(text), lineCount: 1, sampleCount: 2);

    private static HttpResponseMessage Busy()
    {
        var response = new HttpResponseMessage(HttpStatusCode.ServiceUnavailable);
        response.Headers.RetryAfter = new RetryConditionHeaderValue(TimeSpan.Zero);
        return response;
    }

    private sealed class FakeServer(Func<int, HttpResponseMessage> respond) : HttpMessageHandler
    {
        private int _attempts;

        public ConcurrentQueue<string> Bodies { get; } = [];

        public ConcurrentQueue<string> Uris { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Bodies.Enqueue(await request.Content!.ReadAsStringAsync(cancellationToken));
            Uris.Enqueue(request.RequestUri!.ToString());
            return respond(Interlocked.Increment(ref _attempts));
        }
    }
}
