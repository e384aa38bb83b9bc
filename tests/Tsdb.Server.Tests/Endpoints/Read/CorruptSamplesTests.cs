using System.Buffers.Binary;
using Google.Protobuf;
using Snappier;
using Tsdb.Model.Time;
using Tsdb.Testing.RemoteRead;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>A read that needs a corrupt chunk fails. With <c>partial=allow</c>, it returns the intact samples with a warning.</summary>
public sealed class CorruptSamplesTests
{
    private const string Missing = "The result is incomplete. Some samples are missing: up to 1 samples of kept{i=\"é2\"} from ";
    private const string Refusal = "the query needs corrupt data: samples are missing";

    private RunningServer _server = null!;
    private long _nowMs;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Storage:ShardCount", "1"));
        _nowMs = Timestamps.ToMilliseconds(Timestamps.FromDateTimeOffset(TimeProvider.System.GetUtcNow())) - 1000;
        await _server.WriteAsync("/write?precision=ms", $"kept,i=0 value=10 {_nowMs}\nkept,i=1 value=11 {_nowMs}\nkept,i=é2 value=12 {_nowMs}\n");
        await _server.PostFormAsync("/api/v1/admin/tsdb/compact");
        CorruptLastChunk(Path.Combine(Directory.GetDirectories(Path.Combine(_server.DataDirectory, "blocks")).Single(), "chunks.dat"));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/api/v1/query?query=kept", 422)]
    [TestCase("/api/v1/query?query=kept&partial=deny", 422)]
    [TestCase("/api/v1/explain?query=kept&analyze=true", 422)]
    [TestCase("/federate?match[]=kept", 422)]
    [TestCase("/api/v3/query_sql?db=tsdb&q=SELECT value FROM kept", 422)]
    [TestCase("/api/v3/query_influxql?db=tsdb&q=SELECT value FROM kept", 422)]
    [TestCase("/query?db=tsdb&q=SELECT value FROM kept", 200)] // the error of a statement
    [TestCase("/query?db=tsdb&chunked=true&q=SELECT value FROM kept", 200)]
    [TestCase("/api/v1/stream/poll?query=kept", 200)] // the error of a step
    public async Task Read_CorruptChunk_FailsUnlessPartial(string path, int status)
    {
        Response refused = await _server.GetAsync(path);
        Response partial = await _server.GetAsync($"{path.Replace("&partial=deny", "", StringComparison.Ordinal)}&partial=allow");

        Assert.That((refused.Status, partial.Status), Is.EqualTo((status, 200)), refused.Text);
        Assert.That(refused.Text, Does.Contain(Refusal).And.Contain("partial=allow").And.Not.Contain("\"values\""));
        Assert.That(partial.Text + partial.Header("Warning"), Does.Contain("The result is incomplete.").And.Not.Contain(Refusal));
    }

    [TestCase("/api/v1/query?query=sum(kept{i=\"1\"})")]
    [TestCase("/api/v3/query_sql?db=tsdb&q=SELECT value FROM kept WHERE i = '1'")]
    [TestCase("/query?db=tsdb&q=SELECT value FROM kept WHERE i = '1'")]
    public async Task Read_OtherSeries_Succeeds(string path)
    {
        Response response = await _server.GetAsync(path);

        Assert.That((response.Status, response.Header("Warning")), Is.EqualTo((200, (string?)null)), response.Text);
        Assert.That(response.Text, Does.Contain("11").And.Not.Contain("corrupt"));
    }

    [Test]
    public async Task Query_CorruptChunk_WarnsInResponse()
    {
        Response response = await _server.GetAsync("/api/v1/query?query=kept&partial=allow");

        Assert.That(response.Data.GetProperty("result").GetArrayLength(), Is.EqualTo(2));
        Assert.That(response.Json.GetProperty("warnings")[0].GetString(), Does.StartWith(Missing));
    }

    [Test]
    public async Task Federate_CorruptChunk_WarnsInHeader()
    {
        Response response = await _server.GetAsync("/federate?match[]=kept&partial=allow");

        Assert.That(response.Status, Is.EqualTo(200), response.Text);
        Assert.That(response.Text, Does.Contain("i=\"0\"").And.Contain("i=\"1\"").And.Not.Contain("é2"));
        AssertWarningHeader(response.Header("Warning"));
    }

    [Test]
    public async Task RemoteRead_CorruptChunk_WarnsInHeader([Values] bool isStreamed)
    {
        var query = new ReadQuery { StartTimestampMs = _nowMs, EndTimestampMs = _nowMs };
        query.Matchers.Add(new LabelMatcher { Name = "__name__", Value = "kept" });
        var request = new ReadRequest { Queries = { query } };
        if (isStreamed)
        {
            request.AcceptedResponseTypes.Add(ReadRequest.Types.ResponseType.StreamedXorChunks);
        }

        using var content = new ByteArrayContent(Snappy.CompressToArray(request.ToByteArray()));
        using HttpResponseMessage refused = await _server.Client.PostAsync("/api/v1/read", content);
        using HttpResponseMessage response = await _server.Client.PostAsync("/api/v1/read?partial=allow", content);
        byte[] body = await response.Content.ReadAsByteArrayAsync();

        Assert.That(((int)refused.StatusCode, (int)response.StatusCode), Is.EqualTo((422, 200)));
        if (!isStreamed)
        {
            Assert.That(ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(body)).Results[0].Timeseries, Has.Count.EqualTo(2));
        }

        AssertWarningHeader(response.Headers.GetValues("Warning").Single());
    }

    private static void AssertWarningHeader(string? warning) =>
        Assert.That(warning, Does.StartWith("299 - \"The result is incomplete. Some samples are missing: up to 1 samples of kept{i=\\\"%C3%A92\\\"} from ")
            .And.EndWith("is corrupt\""));

    // Modifies the file in place, because the server has it memory-mapped. The footer locates the end of the chunks, which is the last chunk's checksum
    // (docs/formats/blocks.md).
    private static void CorruptLastChunk(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] footer = new byte[48];
        file.Seek(-footer.Length, SeekOrigin.End);
        file.ReadExactly(footer);
        file.Position = BinaryPrimitives.ReadInt64LittleEndian(footer.AsSpan(8)) + BinaryPrimitives.ReadInt64LittleEndian(footer.AsSpan(16)) - 1;
        int last = file.ReadByte();
        file.Position--;
        file.WriteByte((byte)(last ^ 1));
    }
}
