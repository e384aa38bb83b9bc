using System.Net;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Snappier;
using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Server.Tests.Endpoints.Influx3;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteRead;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Queries;

/// <summary>Clients that stop reading. They use HTTP/2, where a response waits after 64 KiB, whatever the sockets buffer.</summary>
public sealed class StalledReaderTests
{
    private const string Export = "/api/v1/export?match[]=m";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await StartFilledAsync(("Query:MaxTotalBytes", "32MiB"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/api/v1/query?query=m")]
    [TestCase("/query?db=d&q=SELECT * FROM m")]
    [TestCase("/query?db=d&q=SELECT * FROM m&chunked=true")]
    [TestCase("/api/v3/query_sql?db=d&q=SELECT * FROM m&format=csv")]
    [TestCase("/federate?match[]=m")]
    [TestCase(Export)]
    [TestCase("flight")]
    [TestCase("samples")]
    [TestCase("chunks")]
    public async Task Readers_MoreThanFit_AreRejected_AndOthersAreServed(string route)
    {
        var responses = new List<HttpResponseMessage>();
        while (responses is [] || (responses.Count < 30 && RejectionOf(responses[^1]) is null))
        {
            responses.Add(await OpenAsync(_server, route));
        }

        string reason = RejectionOf(responses[^1]) + await responses[^1].Content.ReadAsStringAsync();
        int written = (await _server.WriteAsync("/write?db=d", "small value=7")).Status;
        Response small = await _server.GetAsync("/api/v1/query?query=small");
        byte[] resumed = await responses[0].Content.ReadAsByteArrayAsync();
        responses.ForEach(response => response.Dispose());
        await AllEndedAsync(_server);
        using HttpResponseMessage later = await OpenAsync(_server, route);

        Assert.That(await later.Content.ReadAsByteArrayAsync(), Has.Length.EqualTo(resumed.Length).Within(2).Percent); // some have the time of the query
        Assert.That(reason[..Math.Min(reason.Length, 500)], Does.Contain("Too many large responses").And.Contain("Query:MaxTotalBytes"));
        Assert.That((written, small.Status), Is.EqualTo((204, 200)));
        Assert.That(responses, Has.Count.GreaterThan(2));
    }

    [Test]
    public async Task Panel_WhileStalledExportsFillTheirShare_IsServed()
    {
        var responses = new List<HttpResponseMessage>();
        while (responses is [] || (responses.Count < 30 && RejectionOf(responses[^1]) is null))
        {
            responses.Add(await OpenAsync(_server, Export));
        }

        using HttpResponseMessage first = await OpenAsync(_server, "/api/v1/query?query=m{k=~\"[01].*\"}");
        using HttpResponseMessage second = await OpenAsync(_server, "/api/v1/query?query=m{k=~\"[23].*\"}");
        string[] panels = [await first.Content.ReadAsStringAsync(), await second.Content.ReadAsStringAsync()];
        responses.ForEach(response => response.Dispose());
        await AllEndedAsync(_server);

        Assert.That(responses[^1].StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(panels, Has.All.Length.GreaterThan(64_000));
    }

    [Test]
    public async Task Export_WhileOthersArePaused_IsServed()
    {
        await using RunningServer server = await StartFilledAsync();
        var paused = new List<HttpResponseMessage>();
        for (int i = 0; i < Math.Max(2, Environment.ProcessorCount); i++)
        {
            paused.Add(await OpenAsync(server, Export));
        }

        Assert.That((await server.GetAsync(Export)).Text.Count('\n'), Is.EqualTo(2000));
        paused.ForEach(response => response.Dispose());
    }

    [TestCase(Export)]
    [TestCase("/api/v3/query_sql?db=d&q=SELECT * FROM m&format=csv")]
    public async Task Response_NotRead_EndsIncomplete(string route)
    {
        await using RunningServer server = await StartFilledAsync(("Stream:SendTimeout", "1s"), ("Query:Timeout", "1h"));
        using HttpResponseMessage response = await OpenAsync(server, route);

        await AllEndedAsync(server);

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
        Assert.That(() => response.Content.ReadAsStringAsync(), Throws.InstanceOf<HttpRequestException>().Or.InstanceOf<IOException>());
    }

    [Test]
    public async Task RuleAndSmallQuery_OtherQueriesHoldAllMemory_Run()
    {
        await AllEndedAsync(_server);
        QueryMemory memory = _server.Services.GetRequiredService<QueryMemory>();
        using MemoryAccount others = memory.Open(long.MaxValue);
        others.Take(memory.MaxBytes);

        await TakeAsRuleAsync(memory.MaxBytes / 8);

        Assert.That(() => TakeAsRuleAsync(memory.MaxBytes / 4), Throws.TypeOf<UnavailableException>().With.Message.Contains("(setting Query:MaxTotalBytes)"));
        Assert.That((await _server.GetAsync("/api/v1/query?query=m")).Status, Is.EqualTo(503));
        Assert.That((await _server.GetAsync("/api/v1/query?query=vector(1)")).Status, Is.EqualTo(200));
        await AllEndedAsync(_server);
        Assert.That(memory.HeldBytes, Is.EqualTo(memory.MaxBytes));

        Task TakeAsRuleAsync(long bytes) => _server.Services.GetRequiredService<QueryGate>().RunAsync(
            new QueryDescription("rule") { Priority = QueryPriority.Rule },
            running =>
            {
                using MemoryAccount account = running.Adapt(QueryParameters.Default).Memory!.Open(long.MaxValue);
                account.Take(bytes);
                return 0;
            },
            (_, _) => Task.CompletedTask,
            timeout: null,
            CancellationToken.None);
    }

    private static async Task<RunningServer> StartFilledAsync(params (string Key, string Value)[] settings)
    {
        RunningServer server = await RunningServer.StartAsync([("Query:LookbackDelta", "1h"), .. settings]);
        var random = new Random(1); // labels that Snappy cannot shrink
        string lines = string.Concat(Enumerable.Range(0, 2000).Select(_ => $"m,k={random.GetHexString(300)} value=1\n"));
        Assert.That((await server.WriteAsync("/write?db=d", lines)).Status, Is.EqualTo(204));
        return server;
    }

    private static Task AllEndedAsync(RunningServer server) => Eventually.HoldsAsync(
        () => Task.FromResult(server.Services.GetRequiredService<ActiveQueries>().List().Count == 0), TimeSpan.FromMinutes(1), () => "A query is active.");

    private static string? RejectionOf(HttpResponseMessage response) =>
        response.Headers.TryGetValues("grpc-message", out IEnumerable<string>? message) ? Uri.UnescapeDataString(message.Single())
        : response.IsSuccessStatusCode ? null : "";

    private static async Task<HttpResponseMessage> OpenAsync(RunningServer server, string route)
    {
        using HttpRequestMessage request = route switch
        {
            "flight" => FlightCall.RequestOf(FlightCall.Framed(FlightCall.TicketOf("SELECT * FROM m"))),
            "samples" => RemoteRead(ReadRequest.Types.ResponseType.Samples),
            "chunks" => RemoteRead(ReadRequest.Types.ResponseType.StreamedXorChunks),
            _ => new HttpRequestMessage(HttpMethod.Get, route),
        };
        (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        return await server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    private static HttpRequestMessage RemoteRead(ReadRequest.Types.ResponseType type)
    {
        var query = new ReadQuery { EndTimestampMs = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds() };
        query.Matchers.Add(new LabelMatcher { Name = "__name__", Value = "m" });
        var request = new ReadRequest { Queries = { query }, AcceptedResponseTypes = { type } };
        return new HttpRequestMessage(HttpMethod.Post, "/api/v1/read")
        {
            Content = new ByteArrayContent(Snappy.CompressToArray(request.ToByteArray()))
            {
                Headers = { ContentType = new("application/x-protobuf"), ContentEncoding = { "snappy" } },
            },
        };
    }
}
