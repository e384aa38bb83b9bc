using System.Diagnostics;
using System.IO.Compression;
using System.Net.Http.Headers;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Memory;

/// <summary>Sends mutated writes of every format, up to 30 MiB decoded and 4 at a time, to a server with a 512 MiB heap.</summary>
[Platform(Exclude = "Win")]
public sealed class ReaderFuzzTests
{
    private const int Senders = 4;
    private const int LargeBytes = 30 << 20;

    private static readonly TimeSpan HangTimeout = TimeSpan.FromMinutes(2);

    private static int Requests => TestSize.Of(quick: 180, full: 10_000, "TSDB_FUZZ_REQUESTS");

    private static int Seed => TestSize.Seed;

    [Test]
    public async Task Write_MutatedBodies_CauseNoInternalErrorOutOfMemoryOrHang()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await SmallHeapServer.StartAsync(directory, mebibytes: 512);
        foreach (ValidRequest valid in ValidRequest.All)
        {
            (int status, string text) = await SendAsync(server, valid, valid.Body);
            Assert.That(status, Is.AnyOf(200, 204), $"{valid.Path}: {text}");
        }

        var results = new (int Status, TimeSpan Time)[Requests];
        await Parallel.ForAsync(0, Requests, new ParallelOptions { MaxDegreeOfParallelism = Senders }, async (i, _) =>
        {
            ValidRequest valid = ValidRequest.All[i % ValidRequest.All.Count];
            byte[] body = Mutate(valid, new Random((Seed * 1_000_003) + i));
            long started = Stopwatch.GetTimestamp();
            Task<(int, string)> sending = SendAsync(server, valid, body);
            (int status, string text) = await Task.WhenAny(sending, Task.Delay(HangTimeout, CancellationToken.None)) == sending
                ? await sending
                : (0, "no response");
            results[i] = (status, Stopwatch.GetElapsedTime(started));
            Assert.That(status, Is.AnyOf(200, 204, 400, 413, 422, 429, 503), $"seed {Seed}, request {i}, {body.Length} bytes to {valid.Path}: {text}");
        });

        await TestContext.Out.WriteLineAsync(
            $"{string.Join(", ", results.CountBy(result => result.Status).OrderBy(count => count.Key))}; slowest: " +
            $"{string.Join(", ", results.Index().OrderByDescending(result => result.Item.Time).Take(5))}; peak {server.PeakMemoryBytes >> 20} MiB");
        Assert.That(await server.WriteAsync("afterwards value=1"), Is.EqualTo(204));
        Assert.That(server.Output, Does.Not.Contain(nameof(OutOfMemoryException)).And.Not.Contain(" fail: "));
    }

    private static byte[] Mutate(ValidRequest valid, Random random)
    {
        int bytes = random.Next(20) == 0 ? LargeBytes : 1 << random.Next(4, 20);
        byte[] body = valid.Fields.Length > 0 && random.Next(5) > 0
            ? ProtoField.Mutate(valid.Fields, random, bytes)
            : TextMutation.Mutate(valid.Body, random, bytes);
        return random.Next(4) == 0 ? TextMutation.Mutate(body, random, bytes: 100) : body;
    }

    private static async Task<(int Status, string Text)> SendAsync(ServerProcess server, ValidRequest valid, byte[] body)
    {
        bool isSnappy = valid.Path == "/api/v1/write";
        using var content = new ByteArrayContent(isSnappy ? Snappier.Snappy.CompressToArray(body) : Gzip(body))
        {
            Headers = { ContentType = MediaTypeHeaderValue.Parse(valid.ContentType), ContentEncoding = { isSnappy ? "snappy" : "gzip" } },
        };
        using HttpResponseMessage response = await server.Client.PostAsync(valid.Path, content);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private static byte[] Gzip(byte[] body)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(body);
        }

        return packed.ToArray();
    }
}
