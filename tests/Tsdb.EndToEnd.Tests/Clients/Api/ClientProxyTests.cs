using System.Net;
using Tsdb.Client;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>The client behind something that is not the server, or that cuts its responses short.</summary>
public sealed class ClientProxyTests
{
    private static readonly DateTimeOffset Time = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [TestCase(404, "text/plain", "")]
    [TestCase(401, "application/json", """{"error":"invalid_token"}""")]
    [TestCase(400, "application/json", """{"status":400,"errors":{}}""")]
    [TestCase(302, "text/html", "")]
    [TestCase(200, "text/html", "<!doctype html><title>Sign in</title>")]
    [TestCase(200, "application/json", "{}")]
    public async Task Calls_ForeignResponse_FailOver(int status, string contentType, string body)
    {
        await using var proxy = new Stub(response =>
        {
            (response.StatusCode, response.ContentType, response.RedirectLocation) = (status, contentType, status == 302 ? "/login" : null);
            response.Close(System.Text.Encoding.UTF8.GetBytes(body), willBlock: true);
        });
        string name = $"proxied_{status}_{body.Length}";

        await UseAsync(async client => client.Write(name, Time, 7));
        await UseAsync(async client => client.WriteRecord(new Level(Time, 8), name));
        await UseAsync(async client => Assert.That((await client.QueryAsync(name, Time)).Series.Single().Value, Is.EqualTo(7)));
        await UseAsync(async client => Assert.That((await client.QueryInfluxQLAsync("SELECT * FROM level", database: name)).Tables, Has.Count.EqualTo(1)));
        await UseAsync(async client => Assert.That(await client.QueryRecordsAsync<Level>("SELECT * FROM level", null, name).CountAsync(), Is.EqualTo(1)));
        await UseAsync(client => client.DeleteAsync(name));
        await UseAsync(async client => Assert.That(await client.LabelNamesAsync(name), Is.Empty));

        async Task UseAsync(Func<TsdbClient, Task> call)
        {
            await using var client = new TsdbClient($"Endpoint={proxy.Address},{SharedServer.Address}"); // a new one starts at the proxy
            await call(client);
        }
    }

    [Test]
    public async Task Write_Status413_SendsSmallerRequests()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory.Path, "--write-max-line-protocol-bytes", "4KiB");
        await using var client = new TsdbClient($"{server.Client.BaseAddress}");
        Remark[] remarks = [.. Enumerable.Range(0, 1000).Select(i => new Remark(Time.AddSeconds(-i), $"two\nlines {i}"))];

        Array.ForEach(remarks, remark => client.Write($"odd_{remark.Time.Second % 2}", remark.Time, 1));
        await client.WriteRecordsAsync(remarks);
        await client.SyncAsync();

        Assert.That((await client.QueryAsync("sum(sum_over_time(odd_0[1d]) + sum_over_time(odd_1[1d]))", Time)).Series.Single().Value, Is.EqualTo(1000));
        Assert.That(await client.QueryRecordsAsync<Remark>("SELECT * FROM remark ORDER BY time DESC").ToArrayAsync(), Is.EqualTo(remarks));
    }

    [Test]
    public async Task Write_OneRecordIsTooLargeForAProxy_IsRejectedInsteadOfRetried()
    {
        await using var proxy = new Stub(response =>
        {
            (response.StatusCode, response.ContentType) = (413, "text/html");
            response.Close("<h1>Too large</h1>"u8.ToArray(), willBlock: true);
        });
        await using var client = new TsdbClient(proxy.Address);

        client.WriteRecord(new Remark(Time, "long"));

        await Assert.ThatAsync(async () => await client.SyncAsync(), Throws.TypeOf<PartialWriteException>().With.Message.Contains("413"));
    }

    [Test]
    public async Task QueryRecords_ResponseBreaksOff_Throws()
    {
        await using var writer = new TsdbClient(SharedServer.Address);
        Array.ForEach([0, 1, 2], i => writer.WriteRecord(new Level(Time.AddSeconds(i), i), "broken"));
        await writer.SyncAsync();
        using var http = new HttpClient { DefaultRequestHeaders = { { "Accept", "application/x-msgpack" } } };
        byte[] whole = await http.GetByteArrayAsync($"{SharedServer.Address}/query?db=broken&epoch=ns&chunked=true&chunk_size=1&q=SELECT+*+FROM+level");
        (int length, bool aborts) = (0, false);
        await using var proxy = new Stub(response =>
        {
            (response.ContentType, response.ContentLength64, response.KeepAlive) = ("application/x-msgpack", aborts ? whole.Length : length, false);
            response.OutputStream.Write(whole, 0, length);
            (aborts ? response.Abort : (Action)response.Close)();
        });
        await using var client = new TsdbClient(proxy.Address);
        IAsyncEnumerable<Level> levels = client.QueryRecordsAsync<Level>("SELECT * FROM level");

        for (; length < whole.Length; length++)
        {
            await Assert.ThatAsync(async () => await levels.CountAsync(), Throws.InstanceOf<UnavailableException>().With.Message.Contains("rows are missing"));
        }

        Assert.That(await levels.CountAsync(), Is.EqualTo(3));
        (length, aborts) = (whole.Length - 1, true);
        await Assert.ThatAsync(async () => await levels.CountAsync(), Throws.InstanceOf<UnavailableException>());
    }

    internal sealed record Level(DateTimeOffset Time, double Value);

    internal sealed record Remark(DateTimeOffset Time, string Text);

    private sealed class Stub : IAsyncDisposable
    {
        private readonly HttpListener _listener = new();
        private readonly Task _serving;

        public Stub(Action<HttpListenerResponse> respond)
        {
            _listener.Prefixes.Add(Address);
            _listener.Start();
            _serving = Task.Run(async () =>
            {
                while (true)
                {
                    HttpListenerContext context = await _listener.GetContextAsync();
                    await context.Request.InputStream.CopyToAsync(Stream.Null);
                    respond(context.Response);
                }
            });
        }

        public string Address { get; } = $"http://127.0.0.1:{PeerProcess.FreePort()}/";

        public async ValueTask DisposeAsync()
        {
            _listener.Close();
            await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
