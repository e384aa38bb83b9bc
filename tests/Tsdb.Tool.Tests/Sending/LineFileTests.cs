using System.IO.Compression;
using Tsdb.Import.Lines;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

/// <summary>The timestamp unit and database detected in a file apply to its following chunks.</summary>
public sealed class LineFileTests
{
    private const string Milliseconds = "a v=1\na v=2 1700000000000\na v=3 5\n";

    private const string Dump = """
        # INFLUXDB EXPORT: 1677-09-21T00:12:43Z - 2262-04-11T23:47:16Z
        # DDL
        CREATE DATABASE one WITH NAME autogen
        # DML
        # CONTEXT-DATABASE:one
        # CONTEXT-RETENTION-POLICY:autogen
        m v=1 1700000000000
        # CONTEXT-DATABASE:two
        m v=2 1700000000000

        """;

    [Test]
    public async Task ReadAsync_NoPrecision_UsesUnitOfFirstTimestamp()
    {
        ChunkOrigin[] origins = await ReadAsync(Bytes(Milliseconds));

        Assert.That(origins.Select(origin => origin.Unit).Skip(1), Is.All.EqualTo(LineProtocolPrecision.Milliseconds));
        Assert.That(origins.Select(origin => origin.LinesBefore), Is.EqualTo(new[] { 0, 1, 2 }));
    }

    [Test]
    public async Task ReadAsync_ExplicitPrecision_OverridesDetection() => Assert.That(
        (await ReadAsync(Bytes(Milliseconds), LineProtocolPrecision.Nanoseconds)).Select(origin => origin.Unit),
        Is.All.EqualTo(LineProtocolPrecision.Nanoseconds));

    [Test]
    public async Task ReadAsync_InfluxDump_UsesNanosecondsAndContextDatabase([Values(1, 1000)] int linesPerChunk)
    {
        ChunkOrigin[] origins = await ReadAsync(Bytes(Dump), linesPerChunk: linesPerChunk);

        Assert.That(origins.Select(origin => origin.Unit), Is.All.EqualTo(LineProtocolPrecision.Nanoseconds));
        Assert.That(origins.Select(origin => origin.Database).Distinct(), Is.EqualTo(new[] { null, "one", "two" }));
        Assert.That(origins[^1].LinesBefore, Is.EqualTo(linesPerChunk == 1 ? 8 : 7));
    }

    [Test]
    public async Task ReadAsync_DumpWithPolicies_StartsEachChunkWithItsPolicy()
    {
        const string Year = "# CONTEXT-RETENTION-POLICY:year\n";
        const string Multiline = "m s=\"a\n# CONTEXT-DATABASE:no\n\" 1\n";
        var chunks = new List<(string Text, string? Database, long LinesBefore, int Lines)>();
        byte[] dump = Bytes($"CREATE DATABASE d\n# CONTEXT-DATABASE:d\n{Year}{Multiline}m v=2 2\nm v=3 3\nm v=4 4\n# CONTEXT-DATABASE:e\nm v=5 5\nm v=6 6");

        await foreach (TextChunk chunk in new LineFile("file", null, TimeProvider.System).ReadAsync(new MemoryStream(dump), 3, CancellationToken.None))
        {
            using (chunk)
            {
                string text = System.Text.Encoding.UTF8.GetString(chunk.Text.Span);
                chunks.Add((text, chunk.Origin!.Database, chunk.Origin.LinesBefore, chunk.LineCount));
            }
        }

        Assert.That(chunks, Is.EqualTo(new (string, string?, long, int)[]
        {
            ("CREATE DATABASE d\n", null, 0, 1),
            ($"# CONTEXT-DATABASE:d\n{Year}", "d", 1, 2),
            ($"{Year}{Multiline}m v=2 2\nm v=3 3\n", "d", 2, 3),
            ($"{Year}m v=4 4\n", "d", 7, 1),
            ("# CONTEXT-DATABASE:e\nm v=5 5\n", "e", 9, 2),
            ("m v=6 6", "e", 11, 1),
        }));
    }

    [TestCaseSource(nameof(EncodedFiles))]
    public async Task OpenAsync_AnyEncodingOrCompression_ReturnsPlainText(string description, byte[] bytes)
    {
        await using ImportText text = await PlainText.OpenAsync(new MemoryStream(bytes), null, CancellationToken.None);
        using var reader = new StreamReader(text.Reader.AsStream(), new System.Text.UTF8Encoding(false), detectEncodingFromByteOrderMarks: false);

        Assert.That(await reader.ReadToEndAsync(), Is.EqualTo(Milliseconds));
        Assert.That(text.SourceEncoding is System.Text.UnicodeEncoding, Is.EqualTo(description.Contains("UTF-16", StringComparison.Ordinal)));
    }

    [Test]
    public void OpenAsync_Zip_SuggestsUnpacking() => Assert.That(
        async () => await PlainText.OpenAsync(new MemoryStream("PK\u0003\u0004"u8.ToArray()), null, CancellationToken.None),
        Throws.TypeOf<InvalidDataException>().With.Message.Contains("unpack it first"));

    private static IEnumerable<TestCaseData> EncodedFiles()
    {
        byte[] plain = Bytes(Milliseconds);
        byte[] withBom = [0xEF, 0xBB, 0xBF, .. plain];
        byte[] utf16 = System.Text.Encoding.Unicode.GetBytes(Milliseconds);
        return
        [
            Named("plain", plain), Named("byte order mark", withBom), Named("gzip", Compress(plain)), Named("gzip of a byte order mark", Compress(withBom)),
            Named("two gzip members", [.. Compress(plain[..10]), .. Compress(plain[10..])]),
            Named("UTF-16 with a BOM", [0xFF, 0xFE, .. utf16]),
            Named("UTF-16 BE with a BOM", [0xFE, 0xFF, .. System.Text.Encoding.BigEndianUnicode.GetBytes(Milliseconds)]),
            Named("carriage returns", Bytes(Milliseconds).Select(one => one == '\n' ? (byte)'\r' : one).ToArray()),
            Named("gzip of UTF-16", Compress([0xFF, 0xFE, .. utf16])),
        ];

        static TestCaseData Named(string description, byte[] bytes) => new TestCaseData(description, bytes).SetArgDisplayNames(description);
    }

    private static byte[] Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n"));

    private static byte[] Compress(byte[] bytes)
    {
        using var file = new MemoryStream();
        using (var gzip = new GZipStream(file, CompressionLevel.Fastest))
        {
            gzip.Write(bytes);
        }

        return file.ToArray();
    }

    private static async Task<ChunkOrigin[]> ReadAsync(byte[] bytes, LineProtocolPrecision? unit = null, int linesPerChunk = 1)
    {
        var origins = new List<ChunkOrigin>();
        var file = new LineFile("file", unit, TimeProvider.System);
        await foreach (TextChunk chunk in file.ReadAsync(new MemoryStream(bytes), linesPerChunk, CancellationToken.None))
        {
            using (chunk)
            {
                origins.Add(chunk.Origin!);
            }
        }

        return [.. origins];
    }
}
