using System.Net;
using System.Net.Http.Headers;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>SQL with damaged responses in the client, and at the limits of time and memory.</summary>
public sealed class SqlFailureTests
{
    private const string Header = """{"columns":[{"name":"n","type":"integer"}]}""" + "\n";
    private const string End = """{"warnings":[]}""" + "\n";

    [Test]
    public async Task Response_CutAtAnyByte_IsAnError()
    {
        const string Whole = $"{Header}[12]\n[34]\n{End}";
        Assert.That(await ReadAsync(Whole), Is.EqualTo([12, 34]));
        for (int length = 0; length < Whole.Length; length++)
        {
            await Assert.ThatAsync(() => ReadAsync(Whole[..length]), Throws.TypeOf<UnavailableException>());
        }
    }

    [TestCase("[1,2]", typeof(UnavailableException))]
    [TestCase("[1.5]", typeof(UnavailableException))]
    [TestCase("{}", typeof(UnavailableException))]
    [TestCase("<html>", typeof(UnavailableException))]
    [TestCase("""{"error":"down","status":503,"errorType":"unavailable"}""", typeof(UnavailableException))]
    [TestCase("""{"error":"slow","status":503,"errorType":"timeout"}""", typeof(TsdbSqlException))]
    [TestCase("""{"warnings":["damaged"]}""", typeof(TsdbRecordException))]
    public Task Response_WithABadLine_IsAnError(string line, Type expected) =>
        Assert.ThatAsync(() => ReadAsync($"{Header}[1]\n{line}\n{End}"), Throws.TypeOf(expected));

    [Test]
    public async Task Library_ResultBeyondTheMemory_FailsAsATableButStreams()
    {
        const string Query = "SELECT a.value FROM m a, m b";
        var memory = new QueryMemory(8 << 20);
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenTemporaryAsync(new() { Query = new() { Memory = memory } });
        for (int i = 0; i < 500; i++)
        {
            db.Write("m", i);
        }

        await Assert.ThatAsync(() => db.QuerySqlAsync(Query), Throws.InstanceOf<TsdbException>().With.Message.Contain("memory"));
        Assert.That(await db.QuerySqlAsync<double>(Query).Take(200_000).CountAsync(), Is.EqualTo(200_000));
        Assert.That(memory.HeldBytes, Is.Zero);
    }

    [Test]
    public async Task Query_BeyondTheTimeout_ThrowsSqlException([Values] bool isRemote)
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess? server = isRemote ? await ServerProcess.StartAsync(directory["data"], "--query-timeout", "100ms") : null;
        await using ITsdb db = server is not null
            ? new TsdbClient(server.Client.BaseAddress!)
            : await TimeSeriesDatabase.OpenTemporaryAsync(new() { Query = new() { Timeout = TimeSpan.FromMilliseconds(100) } });
        await db.WriteRecordsAsync(Enumerable.Range(0, 1000).Select(n => new { n }), new() { Measurement = "m" });

        await Assert.ThatAsync(
            () => db.QuerySqlAsync<long>("SELECT sum(a.n + b.n + c.n + d.n) FROM m a, m b, m c, m d").SingleAsync().AsTask(),
            Throws.TypeOf<TsdbSqlException>().With.Message.Contain("Timeout"));
    }

    private static async Task<List<int>> ReadAsync(string response)
    {
        using var handler = new FixedResponse(response);
        await using var client = new TsdbClient(new TsdbClientOptions { Endpoints = [new(SharedServer.Address)], Handler = handler });
        return await client.QuerySqlAsync<int>("SELECT n FROM m").ToListAsync();
    }

    private sealed class FixedResponse(string body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(body, new MediaTypeHeaderValue("application/jsonl")) });
    }
}
