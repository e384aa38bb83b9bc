using Google.Protobuf;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteWrite;
using Tsdb.Tool.Http;
using Tsdb.Tool.Sending;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Sending;

/// <summary>Imports into a server below a path prefix that takes only small requests.</summary>
[NonParallelizable] // the progress display is exclusive
public sealed class TooLargeImportTests
{
    private const int Rows = 1000;

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    private Uri Address => new(_server.Client.BaseAddress!, "/tsdb");

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(
            _directory["data"], "--http-path-prefix", "/tsdb", "--write-max-line-protocol-bytes", "4KiB", "--write-max-remote-write-bytes", "4KiB");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [TestCase("a.lp", "", "a v=1,note=\"two\nlines\" {0}000000000\n", "a_v", "")]
    [TestCase("b.csv", "time,v\n", "{0},1\n", "b_v", "")]
    [TestCase("c.csv", "time,c_v\n", "{0},1\n", "c_v", "--columns time:time,c_v:metric")]
    [TestCase("d.prom", "# TYPE d_v gauge\n", "d_v 1 {0}000\n", "d_v", "")]
    [TestCase("e.jsonl", "", "{{\"metric\":{{\"__name__\":\"e_v\"}},\"values\":[1],\"timestamps\":[{0}000]}}\n", "e_v", "")]
    public async Task Import_Status413_SendsSmallerRequests(string name, string header, string row, string metric, string options)
    {
        await File.WriteAllTextAsync(
            _directory[name], header + string.Concat(Enumerable.Range(1713009601, Rows).Select(time => string.Format(provider: null, row, time))));

        int exitCode = await ImportVerb.Create().Parse([_directory[name], "--to", $"{Address}", .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)])
            .InvokeAsync(new() { EnableDefaultExceptionHandler = false });

        Assert.That(exitCode, Is.Zero);
        Assert.That(await _server.Client.GetStringAsync($"/tsdb/api/v1/query?query=sum_over_time({metric}[1d])&time=1713019600"), Does.Contain($"\"{Rows}\""));
    }

    [Test]
    public async Task RemoteWrite_Status413_SendsFewerSeriesAtOnce()
    {
        await using var target = new HttpMessageTarget(ServerConnection.Open(Address, ServerConnection.DefaultTimeout), Address, new SendStats());
        V1Message message = Enumerable.Range(0, Rows)
            .Aggregate(new V1Message(), (series, i) => series.Series([(1_713_009_600_000, 1)], ("__name__", "g_v"), ("i", $"{i}")));

        await target.WriteAsync(message.Request.ToByteArray(), CancellationToken.None);

        Assert.That(await _server.Client.GetStringAsync("/tsdb/api/v1/query?query=sum(g_v)&time=1713009600"), Does.Contain($"\"{Rows}\""));
    }

    [Test]
    public async Task Import_BadLineInALaterPart_HasItsNumberInTheFile()
    {
        var stats = new SendStats();
        await using var target = new HttpTarget(ServerConnection.Open(Address, ServerConnection.DefaultTimeout), Address, connections: 1, stats);
        string text = string.Concat(Enumerable.Range(1, Rows).Select(line => $"f v={(line == 900 ? "" : "1")} {1713009600 + line}000000000\n"));
        var chunk = TextChunk.Copy(System.Text.Encoding.UTF8.GetBytes(text), Rows, Rows);
        chunk.Origin = new ChunkOrigin("f.lp", LinesBefore: 5000, Ingest.LineProtocol.LineProtocolPrecision.Nanoseconds, Database: null);

        await target.SendAsync(chunk, CancellationToken.None);
        await target.CompleteAsync();

        Assert.That(stats.Errors.Single(), Does.StartWith("f.lp, line 5900: "));
    }
}
