using System.Buffers.Binary;
using Google.Protobuf;
using Snappier;
using Tsdb.Model.Time;
using Tsdb.Testing.RemoteRead;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>Reads return the intact samples, and report corrupt ones as a warning if the protocol supports it.</summary>
public sealed class CorruptSamplesTests
{
    private const string Missing = "samples are missing: up to 1 samples of kept{i=\"é2\"} from ";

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

    [Test]
    public async Task Query_CorruptChunk_WarnsInResponse()
    {
        Response response = await _server.GetAsync("/api/v1/query?query=kept");

        Assert.That(response.Data.GetProperty("result").GetArrayLength(), Is.EqualTo(2));
        Assert.That(response.Json.GetProperty("warnings")[0].GetString(), Does.StartWith(Missing));
    }

    [Test]
    public async Task Federate_CorruptChunk_WarnsInHeader()
    {
        Response response = await _server.GetAsync("/federate?match[]=kept");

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
        using HttpResponseMessage response = await _server.Client.PostAsync("/api/v1/read", content);
        byte[] body = await response.Content.ReadAsByteArrayAsync();

        Assert.That((int)response.StatusCode, Is.EqualTo(200));
        if (!isStreamed)
        {
            Assert.That(ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(body)).Results[0].Timeseries, Has.Count.EqualTo(2));
        }

        AssertWarningHeader(response.Headers.GetValues("Warning").Single());
    }

    private static void AssertWarningHeader(string? warning) =>
        Assert.That(warning, Does.StartWith("299 - \"samples are missing: up to 1 samples of kept{i=\\\"%C3%A92\\\"} from ").And.EndWith("is corrupt\""));

    // Modifies the file in place, because the server has it memory-mapped. The footer locates the end of the chunks, which is the last chunk's checksum
    // (docs/formats.md).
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
