using System.IO.Compression;
using Parquet.Serialization;
using Tsdb.Embedded;
using Tsdb.Import;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Matching;
using Tsdb.Testing.Files;
using Tsdb.Tool.Sending;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tool.Tests.Sending;

public sealed class DuplicateImportTests
{
    private const string Padding = "{padding}"; // placeholder for blank lines that push the rest of the file into another request

    private static readonly (string Text, string? Columns, string Kept)[] Files =
    [
        ("m value=1 5\nm value=2 5\r\nm,a=b x=0 5\nm value=3 6\nm value=4,s=\"a\nb 7\" 5", null, "5=1 6=2 7=3 8=4"),
        ("m value=1 5\nm value=1 5\nm value=4 5\r\nm value=4 5", null, "5=1 6=1 7=4 8=4"),
        ("t,m\n5,1\n5,2\n" + Padding + "6,3\n5,4\n", "t:time,m:metric", "5=1 6=3 7=2 8=4"),
        ("m|measurement,value|double,at|dateTime\nm,1,5\nm,2,5\n" + Padding + "m,4,5\n", null, "5=1 6=2 7=4"),
        ("m 4 5\nm 2 5\n" + Padding + "m 4 5\n", null, "5=4 6=2 7=4"),
        ("""{"metric":{"__name__":"m"},"values":[1,2,4],"timestamps":[5,5,5]}""", null, "5=1 6=2 7=4"),
    ];

    [TestCaseSource(nameof(Files))]
    public async Task ReadAsync_Keep_MovesRowsAcrossRequests((string Text, string? Columns, string Kept) file) =>
        Assert.That((await ImportAsync(Bytes(file.Text), "keep", file.Columns)).Samples, Is.EqualTo(file.Kept));

    [TestCaseSource(nameof(Files))]
    public async Task ReadAsync_ByDefault_Overwrites((string Text, string? Columns, string Kept) file) =>
        Assert.That((await ImportAsync(Bytes(file.Text), "", file.Columns)).Samples, Does.StartWith("5=4"));

    [TestCaseSource(nameof(Files))]
    public async Task ReadAsync_Reject_KeepsTheFirstAndNamesTheOthers((string Text, string? Columns, string Kept) file)
    {
        (string samples, _, SendStats stats) = await ImportAsync(Bytes(file.Text), "reject", file.Columns);

        Assert.That(samples, Does.StartWith(file.Kept[..3]));
        Assert.That(stats.Errors, Is.Not.Empty.And.All.Contains("has a different value; add a tag that tells them apart, or use --duplicates keep"));
    }

    [Test]
    public async Task ReadAsync_LargeAnnotatedFileInATableThatKeeps_StoresIdenticalRows()
    {
        using var directory = new TemporaryDirectory();
        await using (TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory.Path))
        {
            await new ImportedTable(database.Open, database: null, policy: null, "m").SaveRuleAsync(TsdbDuplicates.Keep, CancellationToken.None);
        }

        string others = string.Concat(Enumerable.Range(0, 5000).Select(time => $"{new string('x', 250)},1,{time}\n")); // more than the writer buffers
        byte[] file = Bytes($"m|measurement,value|double,at|dateTime\nm,1,5\n{others}m,1,5\n{Padding}m,1,5\n");
        await SendAsync(directory.Path, new MemoryStream(file), [], LineProtocolPrecision.Nanoseconds);
        await SendAsync(directory.Path, new MemoryStream(file), [], LineProtocolPrecision.Nanoseconds);

        Assert.That(await StoredAsync(directory.Path), Is.EqualTo("5=1 6=1 7=1"));
    }

    [Test]
    public async Task ReadAsync_DumpWithALinePerFieldAndPolicy_HasNoDuplicates([Values("", "keep")] string duplicates)
    {
        byte[] dump = Bytes("m value=1 5\nm other=1 5\n# CONTEXT-RETENTION-POLICY:year\nm other=2 5\n");

        (string samples, List<string> notes, _) = await ImportAsync(dump, duplicates);

        Assert.That((samples, notes.Count), Is.EqualTo(("5=1", 0)));
    }

    [TestCase("m value=1 5\nm value=2 5\nm value=x 5\n", null, "f, line 3")]
    [TestCase("t,m\n5,1\n5,2\n5,x\n", "t:time,m:metric", "f, line 4")]
    public async Task ReadAsync_KeepWithABadRow_ReportsItsLine(string text, string? columns, string error)
    {
        (string samples, _, SendStats stats) = await ImportAsync(Bytes(text), "keep", columns);

        Assert.That(samples, Is.EqualTo("5=1 6=2"));
        Assert.That(stats.Errors, Has.One.StartsWith(error));
    }

    [Test]
    public async Task ReadAsync_KeepInParquet_MovesTheSamplesOfEachMetric()
    {
        DateTime time = DateTime.UnixEpoch.AddSeconds(1);
        using var file = new MemoryStream();
        await ParquetSerializer.SerializeAsync([new Trade(time, 1, 1), new Trade(time, 2, null), new Trade(time, 3, 3)], file);

        Assert.That((await ImportAsync(file.ToArray(), "keep", "Time:time,Price:metric:p,Size:metric:m")).Samples, Is.EqualTo("1000000000=1 1000000001=3"));
    }

    [Test]
    public async Task ReadAsync_KeepFromAPipeInSeconds_MovesByNanoseconds()
    {
        using var directory = new TemporaryDirectory();
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            await gzip.WriteAsync(Bytes("m value=1 5\nm value=2 5\nm value=3 99999999999\n"));
        }

        await using var pipe = new GZipStream(new MemoryStream(packed.ToArray()), CompressionMode.Decompress);
        (_, SendStats stats) = await SendAsync(directory.Path, pipe, new() { [ImportParameters.Duplicates] = "keep" }, LineProtocolPrecision.Seconds);

        Assert.That(await StoredAsync(directory.Path), Is.EqualTo("5000000000=1 5000000001=2"));
        Assert.That(stats.Errors, Has.One.StartsWith("f, line 3: the timestamp"));
    }

    [TestCase("http://h/write?db=d&precision=s&duplicates=keep", "http://h/write?db=d&precision=ns&duplicates=files")]
    [TestCase("http://h/x/api/v1/import/csv?precision=s&extra_label=a=b", "http://h/x/write?extra_label=a=b&precision=ns&duplicates=files")]
    public void For_LinesOfATable_IgnoresTheFormatInTheAddress(string address, string expected)
    {
        var origin = new ChunkOrigin("f", 0, LineProtocolPrecision.Nanoseconds, null) { SourceLines = [], Rules = new(RowSource.Files) };

        Assert.That(new WriteAddress(new Uri(address)).For(origin).ToString(), Is.EqualTo(expected));
    }

    private static byte[] Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(
        text.Replace(Padding, string.Concat(Enumerable.Repeat(new string(' ', 1023) + "\n", 4200)), StringComparison.Ordinal));

    // Imports the file twice, which must not change the result.
    private static async Task<(string Samples, List<string> Notes, SendStats Stats)> ImportAsync(byte[] file, string duplicates, string? columns = null)
    {
        using var directory = new TemporaryDirectory();
        Dictionary<string, string> parameters = new() { [ImportParameters.Duplicates] = duplicates, [ImportParameters.Precision] = "ns" };
        if (columns is not null)
        {
            parameters[ImportParameters.Columns] = columns;
        }

        await SendAsync(directory.Path, new MemoryStream(file), parameters, LineProtocolPrecision.Nanoseconds);
        (List<string> notes, SendStats stats) = await SendAsync(directory.Path, new MemoryStream(file), parameters, LineProtocolPrecision.Nanoseconds);
        return (await StoredAsync(directory.Path), notes, stats);
    }

    private static async Task<(List<string> Notes, SendStats Stats)> SendAsync(
        string directory, Stream file, Dictionary<string, string> parameters, LineProtocolPrecision unit)
    {
        (List<string> notes, SendStats stats) = ([], new SendStats());
        TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory, new() { ThrowOnRejectedLines = false });
        await using var target = new DirectoryLineTarget(database, stats, TimeProvider.System);
        var import = new LineImport(target, unit, linesPerRequest: 1, notes.Add) { Parameters = parameters };
        await import.ReadAsync(file, "f", null, CancellationToken.None);
        await import.CompleteAsync();
        notes.RemoveAll(note => note.Contains("--precision", StringComparison.Ordinal));
        return (notes, stats);
    }

    private static async Task<string> StoredAsync(string directory)
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory);
        List<Series> found = await database
            .SelectAsync([new LabelMatcher(MatchType.Equal, "__name__", "m")], DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1)).ToListAsync();
        return string.Join(' ', found.SelectMany(series => series.Samples).Select(sample => $"{sample.TimestampNs}={sample.Value}"));
    }

    public sealed record Trade(DateTime Time, double Price, double? Size);
}
