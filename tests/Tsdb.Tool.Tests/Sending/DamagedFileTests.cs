using System.IO.Compression;
using System.IO.Pipelines;
using Tsdb.Embedded;
using Tsdb.Import;
using Tsdb.Model.Matching;
using Tsdb.Testing.Files;
using Tsdb.Tool.Sending;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tool.Tests.Sending;

public sealed class DamagedFileTests
{
    [Test]
    public async Task ReadAsync_DamagedCompression_ImportsNothing([Values] bool isZstd, [Values] bool isPipe)
    {
        using var packed = new MemoryStream();
        await using (Stream encoder = isZstd ? new ZstdSharp.CompressionStream(packed) : new GZipStream(packed, CompressionLevel.Fastest))
        {
            await encoder.WriteAsync(System.Text.Encoding.UTF8.GetBytes("m value=1 1\n" + string.Concat(Enumerable.Repeat("#".PadRight(1 << 19) + "\n", 4))));
        }

        byte[] intact = packed.ToArray();
        foreach (byte[] file in new[] { intact[..^1], [.. intact, .. intact[1..]], intact })
        {
            using var bytes = new MemoryStream(file);
            (string stored, string? error) = await ImportAsync(isPipe ? PipeReader.Create(bytes).AsStream() : bytes, []);

            Assert.That(stored, Is.EqualTo(file == intact ? "m=1@1" : ""));
            Assert.That(error, file == intact ? Is.Null : Does.Contain("the compressed data is corrupt"));
        }
    }

    [TestCase("m value=NaN,s=\"a\n@b\" 1\nm value=1 5\n", "m value=9 1700000000", 1, null)]
    [TestCase("m s=\"a\n@b\" 1\nm value=1 5\n", "m value=9 9", 5000, null)]
    [TestCase("m s=\"unclosed\nm value=NaN,s=\"a\n@b\" 1\nm value=1 5\n", "m value=9 9", 1, null)]
    [TestCase("m,t=a\rb value=1 5\n", "", 0, null)]
    [TestCase("at,m,note\n1,2,\"a\n@b\"\n5,1,c\n", "9,9,x", 5000, "at:time:unix_ns,m:metric")]
    public async Task ReadAsync_LineBreaksInAValue_StartNoLine(string text, string inside, int count, string? columns)
    {
        text = text.Replace("@", string.Concat(Enumerable.Repeat(inside.PadRight(1000) + "\n", count)), StringComparison.Ordinal);
        using var file = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(text));

        (string stored, string? error) = await ImportAsync(file, columns is null ? [] : new() { [ImportParameters.Columns] = columns });

        Assert.That(error ?? stored, Is.EqualTo("m=1@5"));
    }

    private static async Task<(string Stored, string? Error)> ImportAsync(Stream file, Dictionary<string, string> parameters)
    {
        using var directory = new TemporaryDirectory();
        TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory.Path, new() { ThrowOnRejectedLines = false });
        await using var target = new DirectoryLineTarget(database, new SendStats(), TimeProvider.System);
        string? error = null;
        try
        {
            await new LineImport(target, null, linesPerRequest: 1, _ => { }) { Parameters = parameters }.ReadAsync(file, "f", null, CancellationToken.None);
            await target.CompleteAsync();
        }
        catch (IOException failure)
        {
            error = failure.Message;
        }

        List<Series> found = await database
            .SelectAsync([new LabelMatcher(MatchType.Equal, "__name__", "m")], DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99)).ToListAsync();
        return (string.Join(' ', found.SelectMany(series => series.Samples).Select(sample => $"m={sample.Value}@{sample.TimestampNs}")), error);
    }
}
