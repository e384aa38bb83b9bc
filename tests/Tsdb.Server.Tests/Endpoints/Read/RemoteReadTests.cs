using System.Buffers.Binary;
using System.Net.Http.Headers;
using Google.Protobuf;
using Snappier;
using Tsdb.Model.Files;
using Tsdb.Testing.RemoteRead;
using Tsdb.Testing.RemoteWrite.V1;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints.Read;

public sealed class RemoteReadTests
{
    private const string MessageType = "application/x-protobuf";
    private const ReadRequest.Types.ResponseType Chunks = ReadRequest.Types.ResponseType.StreamedXorChunks;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Query:MaxSamples", "1000"));
        await _server.WriteAsync(
            "/write", string.Concat(Enumerable.Range(0, 300).Select(i => $"cpu,host=b value={i}.5 {i}000000000\ncpu,host=a value={i} {i}000000000\n")));
        await _server.WriteAsync("/write", "fine value=1 1000000\nfine value=2 1000001\nfine value=3 2000000\n");
        await _server.WriteAsync("/write", string.Concat(Enumerable.Range(0, 1100).Select(i => $"many value={i} {i}000000\n")));
        await PostAsync("/api/v1/write", Histograms());
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Read_Samples_ReturnsSortedSeriesPerQuery()
    {
        ReadRequest request = Request(("__name__", "cpu"), 10_000, 11_000);
        request.Queries.Add(new ReadQuery { StartTimestampMs = 0, EndTimestampMs = 1 });
        ReadResponse response = ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(await ReadAsync(request, MessageType, "snappy")));
        Assert.That(response.Results[0].Timeseries.Select(Describe), Is.EqualTo(new[]
        {
            "__name__=cpu,host=a: 10000=10 11000=11",
            "__name__=cpu,host=b: 10000=10.5 11000=11.5",
        }));
        Assert.That(response.Results[1].Timeseries.Select(Describe), Is.EqualTo(new[]
        {
            "__name__=cpu,host=a: 0=0", "__name__=cpu,host=b: 0=0.5", "__name__=fine: 1=2", "__name__=many: 0=0 1=1",
        }));
    }

    [Test]
    public async Task Read_SeveralSamplesInOneMillisecond_ReturnsLast()
    {
        ReadResponse response = ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(
            await ReadAsync(Request(("__name__", "fine"), 0, 5), MessageType, "snappy")));
        Assert.That(response.Results[0].Timeseries.Select(Describe), Is.EqualTo(new[] { "__name__=fine: 1=2 2=3" }));
    }

    [Test]
    public async Task Read_Histograms_RoundTrip()
    {
        ReadResponse response = ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(
            await ReadAsync(Request(("__name__", "latency"), 0, 10_000), MessageType, "snappy")));
        Assert.That(response.Results[0].Timeseries.Single().Histograms, Is.EqualTo(Histograms().Timeseries[0].Histograms));
        Assert.That(response.Results[0].Timeseries.Single().Samples, Is.EqualTo(Histograms().Timeseries[0].Samples));
    }

    [Test]
    public async Task Read_Chunks_StreamsFramesOfSortedSeries()
    {
        ReadRequest request = Request(("__name__", "cpu"), 0, 299_000);
        request.AcceptedResponseTypes.Add(Chunks);
        List<ChunkedReadResponse> frames = Frames(
            await ReadAsync(request, "application/x-streamed-protobuf; proto=prometheus.ChunkedReadResponse", null));
        Assert.That(
            frames.Select(frame => (frame.QueryIndex, string.Join(',', frame.ChunkedSeries[0].Labels.Select(label => label.Value)))),
            Is.EqualTo(new[] { (0L, "cpu,a"), (0L, "cpu,b") }));
        Assert.That(
            frames[0].ChunkedSeries[0].Chunks.Select(
                chunk => (chunk.MinTimeMs, chunk.MaxTimeMs, chunk.Type, BinaryPrimitives.ReadUInt16BigEndian(chunk.Data.Span))),
            Is.EqualTo(new[]
            {
                (0L, 119_000L, Chunk.Types.Encoding.Xor, (ushort)120), (120_000L, 239_000L, Chunk.Types.Encoding.Xor, (ushort)120),
                (240_000L, 299_000L, Chunk.Types.Encoding.Xor, (ushort)60),
            }));
    }

    [Test]
    public async Task Read_ChunksOfFloatsAndHistograms_AreInTimeOrder()
    {
        ReadRequest request = Request(("__name__", "latency"), 0, 10_000);
        request.AcceptedResponseTypes.Add(Chunks);
        List<ChunkedReadResponse> frames = Frames(
            await ReadAsync(request, "application/x-streamed-protobuf; proto=prometheus.ChunkedReadResponse", null));
        Assert.That(frames.Single().ChunkedSeries[0].Chunks.Select(chunk => (chunk.MinTimeMs, chunk.Type)), Is.EqualTo(new[]
        {
            (1_000L, Chunk.Types.Encoding.Xor), (2_000L, Chunk.Types.Encoding.Histogram), (3_000L, Chunk.Types.Encoding.FloatHistogram),
            (4_000L, Chunk.Types.Encoding.Xor),
        }));
    }

    [Test]
    public async Task Read_SampleLimitExceeded_Returns422NamingSetting()
    {
        using HttpResponseMessage response = await PostAsync("/api/v1/read", Request(("__name__", "many"), 0, 10_000));
        Assert.That((int)response.StatusCode, Is.EqualTo(422));
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("limit of 1000 (setting Query:MaxSamples)"));
    }

    [TestCase("no snappy")]
    [TestCase("")]
    public async Task Read_BadBody_Returns400(string body)
    {
        using var content = new ByteArrayContent(System.Text.Encoding.Latin1.GetBytes(body));
        using HttpResponseMessage response = await _server.Client.PostAsync("/api/v1/read", content);
        Assert.That((int)response.StatusCode, Is.EqualTo(400));
    }

    private static WriteRequest Histograms()
    {
        var series = new TimeSeries { Labels = { new Label { Name = "__name__", Value = "latency" } } };
        series.Samples.Add(new Sample { Timestamp = 1_000, Value = 1 });
        series.Samples.Add(new Sample { Timestamp = 4_000, Value = 4 });
        series.Histograms.Add(new Histogram
        {
            CountInt = 7,
            Sum = 12.5,
            Schema = 2,
            ZeroThreshold = 0.001,
            ZeroCountInt = 1,
            Timestamp = 2_000,
            ResetHint = Histogram.Types.ResetHint.No,
            PositiveSpans = { Span(-2, 2), Span(3, 1) },
            PositiveDeltas = { 1, 1, -1 },
            NegativeSpans = { Span(0, 1) },
            NegativeDeltas = { 2 },
        });
        series.Histograms.Add(new Histogram
        {
            CountFloat = 3.5,
            Sum = -1,
            Schema = -53,
            ZeroCountFloat = 0,
            Timestamp = 3_000,
            CustomValues = { 1, 2.5 },
            PositiveSpans = { Span(0, 2) },
            PositiveCounts = { 1.5, 2 },
        });
        return new WriteRequest { Timeseries = { series } };
    }

    private static BucketSpan Span(int offset, uint length) => new() { Offset = offset, Length = length };

    private static ReadRequest Request((string Name, string Value) matcher, long startMs, long endMs)
    {
        var query = new ReadQuery { StartTimestampMs = startMs, EndTimestampMs = endMs };
        query.Matchers.Add(new LabelMatcher { Name = matcher.Name, Value = matcher.Value });
        return new ReadRequest { Queries = { query } };
    }

    private static string Describe(TimeSeries series) =>
        string.Join(',', series.Labels.Select(label => $"{label.Name}={label.Value}")) + ":"
        + string.Concat(series.Samples.Select(sample => FormattableString.Invariant($" {sample.Timestamp}={sample.Value}")));

    // Each frame: varint length, CRC, message.
    private static List<ChunkedReadResponse> Frames(byte[] stream)
    {
        var frames = new List<ChunkedReadResponse>();
        for (int position = 0; position < stream.Length;)
        {
            int length = 0;
            for (int shift = 0; ; shift += 7)
            {
                byte part = stream[position++];
                length |= (part & 0x7F) << shift;
                if (part < 0x80)
                {
                    break;
                }
            }

            uint crc = BinaryPrimitives.ReadUInt32BigEndian(stream.AsSpan(position));
            ReadOnlySpan<byte> message = stream.AsSpan(position + sizeof(uint), length);
            Assert.That(Castagnoli.Compute(message), Is.EqualTo(crc));
            frames.Add(ChunkedReadResponse.Parser.ParseFrom(message));
            position += sizeof(uint) + length;
        }

        return frames;
    }

    private async Task<byte[]> ReadAsync(ReadRequest request, string contentType, string? encoding)
    {
        using HttpResponseMessage response = await PostAsync("/api/v1/read", request);
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        Assert.That((int)response.StatusCode, Is.EqualTo(200), System.Text.Encoding.UTF8.GetString(body));
        Assert.That(response.Content.Headers.ContentType?.ToString(), Is.EqualTo(contentType));
        Assert.That(response.Content.Headers.ContentEncoding.SingleOrDefault(), Is.EqualTo(encoding));
        return body;
    }

    private async Task<HttpResponseMessage> PostAsync(string path, IMessage message)
    {
        using var content = new ByteArrayContent(Snappy.CompressToArray(message.ToByteArray()));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse(MessageType);
        content.Headers.ContentEncoding.Add("snappy");
        return await _server.Client.PostAsync(path, content);
    }
}
