using System.IO.Compression;
using System.Text.RegularExpressions;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace Tsdb.Server.Tests.Transport.Requests;

/// <summary>Bodies that fail after more lines than one append takes.</summary>
public sealed class DamagedBodyTests
{
    private const int LineCount = 150_000;
    private const string Annotations = "#datatype measurement,double,dateTime:number\nm,value,at\n";

    // With the small budget, the body is decoded twice, and gzip waits in a file.
    [Test]
    public async Task Post_DamagedCompression_StoresNothing([Values("gzip", "zstd")] string encoding, [Values("16MiB", "1GiB")] string budget)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:MaxTotalRequestBytes", budget));
        byte[] intact = Compress(Lines("", "m value=1 "), encoding);
        byte[] next = Compress("m value=1 1\n"u8.ToArray(), encoding);
        byte[][] damaged = [intact[..^1], intact[..(intact.Length / 2)], [.. intact[..^1], (byte)~intact[^1]], [.. intact, .. next[1..]], [.. intact, next[0]]];
        foreach (byte[] body in damaged)
        {
            Response response = await server.WriteAsync("/write?precision=ms", body, encoding);

            Assert.That(response.Text, Does.Contain($"The {encoding} body is corrupt").And.Not.Contain("compression method"));
            Assert.That((response.Status, await CountAsync(server)), Is.EqualTo((400, "0")));
        }

        Assert.That((await server.WriteAsync("/write?precision=ms", [.. intact, .. next], encoding)).Status, Is.EqualTo(204));
        Assert.That(await CountAsync(server), Is.EqualTo($"{LineCount + 1}"));
    }

    [TestCase('\n', 1)]
    [TestCase('\0', 20_000)]
    public async Task Post_GzipWithPadding_IsRejected(char padding, int count)
    {
        await using RunningServer server = await RunningServer.StartAsync();
        byte[] body = [.. Compress("m value=1 1\n"u8.ToArray(), "gzip"), .. Enumerable.Repeat((byte)padding, count)];

        Response response = await server.WriteAsync("/write?precision=s", body, "gzip");

        Assert.That(response.Text, Does.Contain("followed by bytes that are not gzip"));
        Assert.That((response.Status, await CountAsync(server)), Is.EqualTo((400, "0")));
    }

    [TestCase("/write?precision=ms", "", "m value=1 ")]
    [TestCase("/api/v1/import/prometheus", "", "m 1.00000 ")]
    [TestCase("/api/v1/import/csv?precision=ms", Annotations, "m,1.00000,")]
    public async Task Post_LimitReachedAfterAnAppend_SaysWhatWasWritten(string path, string header, string line)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Write:MaxLineProtocolBytes", "3400KiB"));
        server.Client.DefaultRequestHeaders.TransferEncodingChunked = true;

        Response response = await server.WriteAsync(path, Lines(header, line), encoding: null);
        server.Client.DefaultRequestHeaders.TransferEncodingChunked = false;

        Assert.That(response.Status, Is.EqualTo(413));
        Assert.That(Regex.Count(response.Text, $"Before this error, {await CountAsync(server)} values"), Is.EqualTo(1), response.Text);
    }

    /// <summary>Encodes a body: gzip in stored blocks, and zstd with a checksum.</summary>
    internal static byte[] Compress(byte[] body, string encoding)
    {
        if (encoding == "gzip")
        {
            using var encoded = new MemoryStream();
            using (var gzip = new GZipStream(encoded, CompressionLevel.NoCompression))
            {
                gzip.Write(body);
            }

            return encoded.ToArray();
        }

        if (encoding == "zstd")
        {
            using var zstd = new Compressor();
            zstd.SetParameter(ZSTD_cParameter.ZSTD_c_checksumFlag, 1);
            return zstd.Wrap(body).ToArray();
        }

        return encoding == "snappy" ? Snappier.Snappy.CompressToArray(body) : body;
    }

    private static byte[] Lines(string header, string start) =>
        System.Text.Encoding.UTF8.GetBytes(header + string.Concat(Enumerable.Range(0, LineCount).Select(i => $"{start}{1_700_000_000_000 + i}\n")));

    private static async Task<string?> CountAsync(RunningServer server) =>
        (await server.GetAsync("/api/v1/query?query=sum(count_over_time(m[60y])) or vector(0)&time=1800000000"))
            .Data.GetProperty("result")[0].GetProperty("value")[1].GetString();
}
